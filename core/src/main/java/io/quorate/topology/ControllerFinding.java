// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.internal.text.Text;
import java.util.List;

/** A risk in the number or placement of controllers. */
public sealed interface ControllerFinding extends TopologyFinding {
    /**
     * There are fewer than three controllers.
     *
     * @param count the number of controllers
     */
    record TooFewControllers(int count) implements ControllerFinding {
        @Override
        public Severity severity() {
            return count == 2 ? Severity.ERROR : Severity.WARNING;
        }

        @Override
        public String message() {
            return count == 1
                    ? "one controller: no leader elections or metadata changes are possible while it restarts"
                    : count + " controllers: losing either one loses the quorum, so two are worse than one";
        }

        @Override
        public String remedy() {
            return Remedies.forControllerChange("declare three or five controllers");
        }
    }

    /**
     * The number of controllers is even, so one of them adds no fault tolerance.
     *
     * @param count the number of controllers
     */
    record EvenControllers(int count) implements ControllerFinding {
        @Override
        public Severity severity() {
            return Severity.WARNING;
        }

        @Override
        public String message() {
            return count + " controllers survive the loss of " + (count - 1) / 2 + ", the same as " + (count - 1)
                    + " controllers";
        }

        @Override
        public String remedy() {
            return Remedies.forControllerChange("declare an odd number of controllers");
        }
    }

    /**
     * Some nodes run in combined mode, as both broker and controller.
     *
     * @param nodeIds the nodes with both roles
     */
    record CombinedNodes(List<Integer> nodeIds) implements ControllerFinding {
        /** Copies the list. */
        public CombinedNodes {
            nodeIds = List.copyOf(nodeIds);
        }

        @Override
        public Severity severity() {
            return Severity.INFO;
        }

        @Override
        public String message() {
            return "broker and controller roles are combined on " + Text.named("node", nodeIds)
                    + ": a failure affects both roles, and load on one slows"
                    + " the other; Kafka's documentation advises against this in production";
        }

        @Override
        public String remedy() {
            return Remedies.forControllerChange("use dedicated controllers if the load is significant");
        }
    }

    /**
     * There are only two racks, so one rack has at least half of the controllers. The quorum does not survive the loss of that rack.
     *
     * @param racks the racks
     */
    record TwoRacks(List<String> racks) implements ControllerFinding {
        /** Copies the list. */
        public TwoRacks {
            racks = List.copyOf(racks);
        }

        @Override
        public Severity severity() {
            return Severity.WARNING;
        }

        @Override
        public String message() {
            return Text.printable("only two racks (" + Text.and(racks)
                    + "): one of them holds at least half of the controllers, so the quorum does not survive its loss");
        }

        @Override
        public String remedy() {
            return Remedies.forControllerChange("add a third rack, at least for the controllers");
        }
    }

    /**
     * A rack has at least half of the controllers, so the quorum does not survive the loss of that rack.
     *
     * @param rack the rack
     * @param count the number of controllers in that rack
     * @param of the total number of controllers
     */
    record ControllersInOneRack(String rack, int count, int of) implements ControllerFinding {
        @Override
        public Severity severity() {
            return Severity.WARNING;
        }

        @Override
        public String message() {
            return Text.printable(
                    "rack " + rack + " has " + count + " of " + of + " controllers: losing it loses the quorum");
        }

        @Override
        public String remedy() {
            return Remedies.forControllerChange("spread the controllers over three racks");
        }
    }
}
