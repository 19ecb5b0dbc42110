// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version;

import java.util.List;

/** Describes whether and how a cluster can be upgraded from one release to another. */
public sealed interface UpgradePath {
    /** {@return whether a single plan can reach the target now} This is true if the upgrade is direct, or the release is unchanged. */
    boolean isOpen();

    /** {@return the path as a human-readable sentence, including the workaround if there is one} */
    String describe();

    /**
     * The nodes can be upgraded directly to the target.
     *
     * @param from the oldest release that a node runs
     * @param to the target release
     * @param notes remarks for the operator
     */
    record Direct(ReleaseLine from, KafkaVersion to, List<String> notes) implements UpgradePath {
        /** Copies the notes. */
        public Direct {
            notes = List.copyOf(notes);
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public String describe() {
            return from + " -> " + to + ", direct." + (notes.isEmpty() ? "" : " " + String.join(" ", notes));
        }
    }

    /**
     * The upgrade needs an intermediate step, such as a bridge release, which is planned separately.
     *
     * @param from the oldest release that a node runs
     * @param to the target release
     * @param steps the required steps, in order
     * @param reason why a direct upgrade is not possible
     */
    record Bridge(ReleaseLine from, KafkaVersion to, List<String> steps, String reason) implements UpgradePath {
        /** Copies the steps. */
        public Bridge {
            steps = List.copyOf(steps);
        }

        @Override
        public boolean isOpen() {
            return false;
        }

        @Override
        public String describe() {
            return from + " -> " + to + " needs an intermediate step: " + reason + " Steps: "
                    + String.join("; then ", steps) + ".";
        }
    }

    /**
     * No supported upgrade path is known.
     *
     * @param reason the reason, and the workaround if there is one
     */
    record Forbidden(String reason) implements UpgradePath {
        @Override
        public boolean isOpen() {
            return false;
        }

        @Override
        public String describe() {
            return "Forbidden: " + reason;
        }
    }

    /** The release does not change, as in a rolling restart. */
    record Unchanged() implements UpgradePath {
        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public String describe() {
            return "the release is unchanged.";
        }
    }
}
