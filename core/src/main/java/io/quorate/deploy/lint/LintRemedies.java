// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

/** What remedies add for a cluster that already has data. A semicolon ends a setting, because a period would read as part of its value. */
final class LintRemedies {
    static final String REASSIGN =
            "; existing topics keep their replicas until you reassign them (docs/reassignment.md)";
    static final String STORED_MIN_ISR = "; on an existing cluster, also set it as the cluster default with configs(),"
            + " because a stored default overrides the file";
    static final String KEEP_ID =
            "; an existing node starts only with the cluster.id in its meta.properties, so set that one";
    static final String KEEP_VOTERS =
            "; in an existing one, list its current voters, and add others as in docs/one-to-three.md";
    static final String ADD_LISTENER =
            "; if the listener is in use, add an encrypted one, move the clients, and then remove the old one";
    static final String RECREATE =
            "; an existing StatefulSet rejects this change, so delete it with --cascade=orphan and create it again";

    private LintRemedies() {}

    /** Empty nodes that are listed as static voters can form a majority, and elect a second leader. */
    static String ofQuorum(String fix) {
        return "For a new cluster, " + fix + "; in an existing one, never add or remove voters in " + Voters.KEY
                + ", which can stop every node, but follow docs/one-to-three.md";
    }

    /** Adds the advice to stop an existing node and move its files, for data that survives the stop. */
    static String afterMove(String fix) {
        return "For a new node, " + fix
                + "; an existing node would start empty, so first stop it and move all its files"
                + " to the new place, before any change or command removes its container (docs/topology-changes.md#moving-data)";
    }

    /** Adds the advice to copy an existing node's data while it runs, for data that may be deleted when the node stops. */
    static String afterDrain(String fix) {
        return "For a new node, " + fix
                + "; an existing node would start empty, so copy its data to other nodes while it"
                + " still runs, before any other change (docs/topology-changes.md#moving-data)";
    }

    /** For properties or variables that take effect once they are renamed. */
    static String checkValues(String names) {
        return "Check each value first, because it has had no effect so far"
                + (names.matches("(?is).*(retention|cleanup|log.dir).*")
                        ? ": a new retention or cleanup policy can delete existing records, and a new log dir starts empty"
                        : "")
                + (names.matches("(?is).*(insync|min.isr).*")
                        ? "; a higher min ISR can stop writes to topics with few replicas"
                        : "");
    }
}
