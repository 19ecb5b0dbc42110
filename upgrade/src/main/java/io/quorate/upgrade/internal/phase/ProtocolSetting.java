// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.upgrade.internal.run.FinalizingWrite;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.plan.Roll;
import java.util.Map;
import java.util.Set;

/**
 * Journals whether the finalization of a ZooKeeper upgrade has removed {@code inter.broker.protocol.version} from a broker's settings.
 * {@link ReleaseUpdate} writes these records, and {@link UpgradeRollback} allows a rollback while every broker still has the setting.
 */
record ProtocolSetting(RunJournal journal) {
    private static final String KEY = "inter.broker.protocol.version";

    boolean mayBeRemovedFromAnyBroker() {
        return journal.nodesWithStopIntent().stream().anyMatch(this::mayBeRemoved);
    }

    /** Earlier releases write no record of the setting, so without one, any attempt to update the broker counts. */
    private boolean mayBeRemoved(int broker) {
        String restart = RunJournal.restartKey(Roll.Purpose.PROTOCOL.name(), broker);
        return journal.hasResult(Action.SWAP, restart)
                || journal.intent(Action.PROTOCOL_SETTING, String.valueOf(broker))
                        .map(values -> Boolean.parseBoolean(values.get("removed")))
                        .orElseGet(() -> journal.hasIntent(Action.SWAP, restart));
    }

    /** Must precede the intent of the broker's update, which would otherwise look like that of an earlier release. */
    void recordPresentUnlessRemoved(int broker) {
        if (!mayBeRemoved(broker)) {
            recordPresent(broker);
        }
    }

    /** Runs the write that removes the setting. A failure never takes back the record of an earlier write, whose effect is unknown. */
    void remove(RunContext context, int broker, Runnable write) {
        if (mayBeRemoved(broker)) {
            write.run();
            return;
        }
        journal.recordIntent(Action.PROTOCOL_SETTING, String.valueOf(broker), Map.of("removed", "true"));
        new FinalizingWrite(context, context.plan().nodeIds(), Set.of(KEY)).run(write, () -> recordPresent(broker));
    }

    private void recordPresent(int broker) {
        journal.recordIntent(Action.PROTOCOL_SETTING, String.valueOf(broker), Map.of("removed", "false"));
    }
}
