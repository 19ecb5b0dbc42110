// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.upgrade.internal.run.FinalizingWrite;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import java.util.Map;
import java.util.Set;

/**
 * Journals whether the finalization of a ZooKeeper upgrade has removed {@code inter.broker.protocol.version} from a broker's settings.
 * {@link ReleaseUpdate} writes these records, and {@link UpgradeRollback} allows a rollback while every broker still has the setting.
 */
record ProtocolSetting(RunJournal journal) {
    private static final String KEY = "inter.broker.protocol.version";

    boolean mayBeRemovedFromAnyBroker() {
        return journal.nodesWithStopIntent().stream().anyMatch(journal::mayLackProtocolSetting);
    }

    /** Must precede the intent of the broker's update, which would otherwise look like one in a journal without this entry. */
    void recordPresentUnlessRemoved(int broker) {
        if (!journal.mayLackProtocolSetting(broker)) {
            recordPresent(broker);
        }
    }

    /** Runs the write that removes the setting. A failure never takes back the record of an earlier write, whose effect is unknown. */
    void remove(BrokerLifecycle lifecycle, Set<Integer> nodes, int broker, Runnable write) {
        if (journal.mayLackProtocolSetting(broker)) {
            write.run();
            return;
        }
        journal.recordIntent(JournalKey.protocolSetting(broker), Map.of("removed", "true"));
        new FinalizingWrite(lifecycle, nodes, Set.of(KEY)).run(write, () -> recordPresent(broker));
    }

    private void recordPresent(int broker) {
        journal.recordIntent(JournalKey.protocolSetting(broker), Map.of("removed", "false"));
    }
}
