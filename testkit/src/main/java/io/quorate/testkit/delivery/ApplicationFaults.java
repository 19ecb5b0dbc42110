// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.internal.Texts;
import io.quorate.testkit.load.WorkloadException;
import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** The built-in faults that act on the application or its input. Each returns what it did, and leaves the application running. */
final class ApplicationFaults {
    private static final int RESTARTS_WITH_BACKLOG = 2;

    /** Twice the default of {@code auto.commit.interval.ms}. */
    private static final Duration FIRST_COMMIT = Duration.ofSeconds(10);

    private final CheckRun run;
    private final TestCluster cluster;
    private final Admin admin;
    private final List<CheckRun.Subject> restartable;

    ApplicationFaults(CheckRun run, TestCluster cluster) {
        this.run = run;
        this.cluster = cluster;
        this.admin = cluster.admin();
        this.restartable = run.subjects().stream()
                .filter(subject -> subject.check().canRestart())
                .toList();
    }

    String restart() throws InterruptedException {
        requireHooks();
        Set<String> members = run.footprint().members();
        whileStopped(restartable, () -> {
            CheckRun.Condition continues = outputContinues();
            run.sleep(run.faultDuration());
            // If another instance has taken over, a member has left.
            if (continues.holds()
                    && !members.isEmpty()
                    && run.footprint().members().containsAll(members)) {
                throw new WorkloadException(
                        "The stop hook did not stop the application: items still reach the output, and no consumer has left its group.",
                        null);
            }
        });
        // Each application is stopped as soon as it delivers again, which is in the middle of a batch.
        Map<CheckRun.Subject, Long> delivered = new HashMap<>();
        Map<CheckRun.Subject, Integer> restarts = new HashMap<>();
        restartable.forEach(subject -> delivered.put(subject, subject.ledger().delivered()));
        boolean restarted = run.await(run.timeout(), () -> {
            for (CheckRun.Subject subject : restartable) {
                if (subject.ledger().delivered() > delivered.getOrDefault(subject, Long.MAX_VALUE)) {
                    whileStopped(List.of(subject), () -> {});
                    delivered.put(subject, subject.ledger().delivered());
                    if (restarts.merge(subject, 1, Integer::sum) == RESTARTS_WITH_BACKLOG) {
                        delivered.remove(subject);
                    }
                }
            }
            return delivered.isEmpty();
        });
        return "stopped the application for " + Texts.seconds(run.faultDuration())
                + (restarted ? ", and twice more while it caught up" : "");
    }

    /** Holds once items of every key that are put in from now on have been delivered, for example by a second instance. */
    private CheckRun.Condition outputContinues() {
        long since = Time.system().nanos();
        return () -> restartable.stream()
                .allMatch(subject -> subject.ledger().stalledKeys(since).isEmpty());
    }

    String loseCommits(boolean selected) throws InterruptedException {
        requireHooks();
        if (!selected && !cluster.isOwn()) {
            throw new NotApplicable(
                    "it could rewind the groups of other applications; select it by name if there are none");
        }
        if (!selected && run.footprint().usesTransactions(run.written())) {
            throw new NotApplicable("transactions are in use; select it by name if they do not commit the offsets");
        }
        Set<String> groups = new TreeSet<>(run.footprint().activeGroups().keySet());
        if (groups.isEmpty()) {
            throw new NotApplicable("no consumer group is active");
        }
        Map<String, Map<TopicPartition, OffsetAndMetadata>> before = new TreeMap<>();
        run.await(FIRST_COMMIT, () -> {
            for (String group : groups) {
                before.put(group, committed(group));
            }
            return before.values().stream().noneMatch(Map::isEmpty);
        });
        before.values().removeIf(Map::isEmpty);
        if (before.isEmpty()) {
            throw new NotApplicable("no consumer group has committed offsets");
        }
        run.awaitOutput();
        whileStopped(restartable, () -> {
            // Groups that keep their members belong to something else.
            CheckRun.Condition continues = outputContinues();
            run.await(
                    run.timeout(),
                    () -> !run.footprint().activeGroups().keySet().containsAll(before.keySet()) || continues.holds());
            before.keySet().removeAll(run.footprint().activeGroups().keySet());
            for (var group : before.entrySet()) {
                Footprint.get(admin.alterConsumerGroupOffsets(group.getKey(), group.getValue())
                        .all());
            }
        });
        if (before.isEmpty()) {
            throw new NotApplicable("the stop hook left members in every group: " + Texts.list(groups));
        }
        // The replay belongs to this fault, also if the application flushes it late.
        run.awaitOutput();
        return "took back the last commits of " + Texts.list(before.keySet());
    }

    private Map<TopicPartition, OffsetAndMetadata> committed(String group) throws InterruptedException {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        Footprint.get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
                .forEach((partition, committed) -> {
                    if (committed != null) {
                        offsets.put(partition, committed);
                    }
                });
        return offsets;
    }

    String abortTransactions() throws InterruptedException {
        List<CheckRun.Subject> subjects = run.subjects().stream()
                .filter(subject -> subject.check().aborts())
                .toList();
        subjects.forEach(subject -> subject.traffic().startAborting());
        boolean aborted = run.await(run.timeout(), () -> subjects.stream()
                .allMatch(subject -> subject.ledger().count(Outcome.ABORTED) >= 5));
        subjects.forEach(subject -> subject.traffic().stopAborting());
        if (!aborted) {
            throw new NotApplicable("no transaction could be aborted."
                    + subjects.get(0).traffic().diagnosis());
        }
        return "aborted the transactions of some items";
    }

    private void whileStopped(List<CheckRun.Subject> subjects, CheckRun.Step step) throws InterruptedException {
        subjects.forEach(subject -> subject.check().stopApplication());
        try {
            step.run();
        } finally {
            subjects.forEach(subject -> subject.check().startApplication());
        }
    }

    private void requireHooks() {
        if (restartable.isEmpty()) {
            throw new NotApplicable("restartWith(stop, start) is not set");
        }
    }
}
