// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal;

/**
 * Facts about controllers that were removed from the quorum, and can still block a finalization. The observer uses the level to decide
 * whether to read the registrations. The planner's checks and a refused finalization show the remedy.
 *
 * <p>From {@code metadata.version} 3.7-IV0 on, the active controller checks a feature level against every controller that has ever
 * registered. Kafka 4.4 can unregister one (KIP-1312), but only at a level that an older registration blocks. A new registration with the
 * same node id replaces the old one, which is what the remedy does.
 */
public final class FormerControllers {
    /** {@code metadata.version} 3.7-IV0. */
    public static final int FIRST_LEVEL_WITH_REGISTRATIONS = 15;

    public static final String REMEDY = "Kafka keeps the registration of a former controller, and refuses feature"
            + " levels that its last release does not support. From metadata.version 4.4, remove it with"
            + " Reassignments.unregister. Before that, renew it: start a temporary controller with that"
            + " node.id on the target release (at least 3.9), with newly formatted storage. In a static quorum, give"
            + " it the current controller.quorum.voters plus itself; do not change the other nodes. Stop it once it"
            + " has logged its registration.";

    private FormerControllers() {}
}
