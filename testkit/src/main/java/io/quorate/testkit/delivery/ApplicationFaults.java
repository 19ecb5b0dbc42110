// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.internal.Texts;
import io.quorate.testkit.load.WorkloadException;
import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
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
        whileStopped(() -> {
            Waiter.Condition continues = outputContinues();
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
        return "stopped the application for " + Texts.seconds(run.faultDuration())
                + restartWithBacklog(
                        run,
                        run.timeout(),
                        restartable,
                        subject -> subject.ledger().delivered(),
                        subject -> {
                            subject.check().stopApplication();
                            subject.check().startApplication();
                        });
    }

    /**
     * Restarts each application as soon as it delivers again, which is in the middle of a batch, and returns the end of a sentence that
     * says how often. One that does not deliver in time is left to the check of its recovery.
     */
    static <T> String restartWithBacklog(
            Waiter waiter, Duration timeout, List<T> applications, ToLongFunction<T> delivered, Consumer<T> restart)
            throws InterruptedException {
        long[] before = applications.stream().mapToLong(delivered).toArray();
        int[] restarts = new int[before.length];
        boolean all = waiter.await(timeout, () -> {
            for (int i = 0; i < before.length; i++) {
                T application = applications.get(i);
                if (restarts[i] < RESTARTS_WITH_BACKLOG && delivered.applyAsLong(application) > before[i]) {
                    restart.accept(application);
                    before[i] = delivered.applyAsLong(application);
                    restarts[i]++;
                }
            }
            return Arrays.stream(restarts).allMatch(count -> count == RESTARTS_WITH_BACKLOG);
        });
        if (all) {
            return ", and twice more while it caught up";
        }
        return Arrays.stream(restarts).allMatch(count -> count > 0) ? ", and once more while it caught up" : "";
    }

    /** Holds once items of every key that are put in from now on have been delivered, for example by a second instance. */
    private Waiter.Condition outputContinues() {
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
        Map<String, Map<TopicPartition, OffsetAndMetadata>> last = new HashMap<>();
        whileStopped(() -> {
            // Groups that keep their members belong to something else.
            Waiter.Condition continues = outputContinues();
            run.await(
                    run.timeout(),
                    () -> !run.footprint().activeGroups().keySet().containsAll(before.keySet()) || continues.holds());
            before.keySet().removeAll(run.footprint().activeGroups().keySet());
            for (var group : before.entrySet()) {
                last.put(group.getKey(), committed(group.getKey()));
                Footprint.get(
                        "offset reset of group " + group.getKey(),
                        admin.alterConsumerGroupOffsets(group.getKey(), group.getValue())
                                .all());
            }
        });
        if (before.isEmpty()) {
            throw new NotApplicable("the stop hook left members in every group: " + Texts.list(groups));
        }
        // The replay belongs to this fault, also if the application flushes it late.
        run.awaitOutput();
        return takenBack(before, last);
    }

    /** A group that commits rarely, or reads an idle topic, has the same offsets as before. */
    static String takenBack(
            Map<String, Map<TopicPartition, OffsetAndMetadata>> before,
            Map<String, Map<TopicPartition, OffsetAndMetadata>> last) {
        List<String> rewound = before.entrySet().stream()
                .filter(group -> last.getOrDefault(group.getKey(), Map.of()).entrySet().stream()
                        .anyMatch(now -> {
                            OffsetAndMetadata earlier = group.getValue().get(now.getKey());
                            return earlier != null
                                    && earlier.offset() < now.getValue().offset();
                        }))
                .map(Map.Entry::getKey)
                .toList();
        return rewound.isEmpty()
                ? "restarted the application, but found no new commit of " + Texts.list(before.keySet())
                        + " to take back"
                : "took back the last commits of " + Texts.list(rewound);
    }

    private Map<TopicPartition, OffsetAndMetadata> committed(String group) throws InterruptedException {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        Footprint.get(
                        "offsets of group " + group,
                        admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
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

    private void whileStopped(CheckRun.Step step) throws InterruptedException {
        restartable.forEach(subject -> subject.check().stopApplication());
        try {
            step.run();
        } finally {
            restartable.forEach(subject -> subject.check().startApplication());
        }
    }

    private void requireHooks() {
        if (restartable.isEmpty()) {
            throw new NotApplicable("restartWith(stop, start) is not set");
        }
    }
}
