// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

/** Pieces of advice that several findings, warnings and refusals of this package share. Most concern a cluster that already runs. */
final class Remedies {
    static final String CHANGE_OVERRIDES_TOO =
            " In a running cluster, topic configs and dynamic defaults override the file, so change those too.";

    static final String REPLACE_FOUNDING_FILES = "If a node still has the format command that founded the cluster,"
            + " and no gate, an empty disk can erase data. Replace it from this change's topology(), and recreate containers one at"
            + " a time (docs/topology.md#after-the-first-start). Replace Compose files too, because their gate lets a controller"
            + " pass that has also lost the volume with its mark. Kubernetes manifests that have the format gate need no"
            + " replacement (docs/topology.md#founding-on-kubernetes).";

    /** The way to add nodes to a cluster whose settings a topology cannot express. */
    static final String COPY_RUNNING_FILE =
            "start new nodes from copies of a running node's file (docs/one-to-three.md#from-copies-of-its-file)";

    private Remedies() {}

    /** Returns the Java call that declares a property. */
    static String propertyCall(String key, String value) {
        return "property(\"" + key + "\", \"" + value.replace("\\", "\\\\").replace("\"", "\\\"") + "\")";
    }

    /**
     * Returns advice to change the controllers, limited to a new cluster. In a running cluster, controllers that start from the files for a
     * new cluster can form a second quorum.
     */
    static String forControllerChange(String advice) {
        return "For a new cluster, " + advice + ". Change a running one only with changeFrom (docs/one-to-three.md).";
    }
}
