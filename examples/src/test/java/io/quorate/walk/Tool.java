// SPDX-License-Identifier: Apache-2.0
package io.quorate.walk;

import io.quorate.Quorate;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.journal.TopicJournal;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.FileUpgradeJournal;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.nio.file.Path;
import java.time.Duration;

/** A user's program. Its successor shares only the journals with it. */
final class Tool implements AutoCloseable {
    private final TestCluster cluster;
    private final boolean journalInKafka;
    final Progress progress = new Progress();
    Quorate quorate;

    Tool(TestCluster cluster, boolean journalInKafka) {
        this.cluster = cluster;
        this.journalInKafka = journalInKafka;
        quorate = Quorate.connect(cluster.clientConfig());
    }

    Reassignments moves(Step step) {
        Reassignments moves = Reassignments.of(quorate);
        return (step.world.release.isAtLeast(2, 6) ? moves.throttle(DataRate.ofMegabytesPerSecond(1)) : moves)
                .journal(
                        journalInKafka
                                ? TopicJournal.builder(cluster.clientConfig()).build()
                                : FileJournal.in(file("moves")))
                .listener(event -> {
                    progress.on(event);
                    if (!(event instanceof ReassignmentEvent.Advanced)) {
                        step.tell("  " + event.describe());
                    }
                });
    }

    Upgrades upgrades(Step step) {
        return Upgrades.of(quorate, new TestClusterLifecycle(cluster), FileUpgradeJournal.in(file("restarts")))
                .canarySoak(Duration.ZERO)
                .listener(event -> {
                    progress.on(event);
                    step.tell("  " + event.describe());
                });
    }

    Path file(String name) {
        return cluster.directory().resolve(name);
    }

    void replace() {
        close();
        quorate = Quorate.connect(cluster.clientConfig());
    }

    @Override
    public void close() {
        quorate.close();
    }
}
