// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.delivery.Footprint.Group;
import io.quorate.testkit.delivery.Footprint.Partition;
import io.quorate.testkit.internal.Texts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Keeps the check from hiding a loss of one application. An item is <em>skipped</em> if it is missing, although a later one of its key has
 * come out. If the application has dropped it, it is lost only once the groups have committed past it. Until then, a kill, a rewind or a
 * rebalance makes the application read it again.
 *
 * <p>So each fault waits until the skipped items have come out or are committed. If neither happens in time and such an item comes out
 * afterwards, the check cannot tell whether the application would have delivered it, and the run is not conclusive.
 */
final class SkippedItems {
    /** Begins to watch the commits. The condition holds once they have passed all that was written before this call. */
    interface CommitWatch {
        Waiter.Condition begin() throws InterruptedException;
    }

    private final Ledger ledger;
    private final Set<Item> awaited = new HashSet<>();
    private final List<Item> uncommitted = new ArrayList<>();

    SkippedItems(Ledger ledger) {
        this.ledger = ledger;
    }

    /** Waits until the items that are skipped now have come out or are committed. No item is waited for twice. */
    void awaitDeliveryOrCommit(Waiter waiter, Duration atMost, CommitWatch commits) throws InterruptedException {
        List<Item> open = new ArrayList<>(ledger.skipped());
        open.removeAll(awaited);
        if (open.isEmpty()) {
            return;
        }
        awaited.addAll(open);
        Waiter.Condition committed = commits.begin();
        if (!waiter.await(atMost, () -> {
            open.removeIf(ledger::wasDelivered);
            return open.isEmpty() || committed.holds();
        })) {
            uncommitted.addAll(open);
        }
    }

    /** At the end of the run, adds a gap if a fault may have replayed skipped items. Those that never came out are reported as lost. */
    void judge(Evidence evidence) {
        List<Integer> replayed =
                uncommitted.stream().filter(ledger::wasDelivered).map(Item::id).toList();
        if (!replayed.isEmpty()) {
            evidence.gaps.add(
                    "the loss of " + Texts.count(replayed.size(), "skipped item") + " (" + Texts.list(replayed)
                            + " came out only after a later fault, which may have replayed what the application had dropped, because"
                            + " no commit came in time; shorten the commit interval, or raise timeout)");
        }
    }

    /**
     * Watches every partition from which a replay could start: those that the run has written, and that a group reads or that belong to an
     * input topic. A partition without a commit is not committed. Output topics are left out, because a replay from them adds no item.
     */
    static Waiter.Condition watchCommits(CheckRun run) throws InterruptedException {
        List<String> inputs = run.inputTopics();
        Set<String> outputs = new HashSet<>();
        run.subjects().forEach(subject -> outputs.addAll(subject.check().outputTopicNames()));
        inputs.forEach(outputs::remove);
        List<TopicPartition> written =
                run.writtenSinceStart().stream().map(Partition::name).toList();
        List<Partition> ends = run.footprint().sample().stream()
                .filter(end -> written.contains(end.name())
                        && !outputs.contains(end.name().topic()))
                .toList();
        Map<String, Set<TopicPartition>> assignments = new HashMap<>();
        for (Group group : run.footprint().describeGroups()) {
            // A consumer that assigns its partitions itself is no member of the group for which it commits.
            if (group.isSimple() || !group.members().isEmpty()) {
                Set<TopicPartition> assigned = new HashSet<>();
                group.members().forEach(member -> assigned.addAll(member.partitions()));
                assignments.put(group.groupId(), assigned);
            }
        }
        return () -> {
            Map<TopicPartition, Long> lowest = new HashMap<>();
            run.groups().commits(assignments.keySet()).forEach((group, offsets) -> {
                offsets.forEach((partition, commit) -> lowest.merge(partition, commit.offset(), Math::min));
                assignments.getOrDefault(group, Set.of()).stream()
                        .filter(partition -> !offsets.containsKey(partition))
                        .forEach(partition -> lowest.put(partition, 0L));
            });
            return ends.stream().allMatch(end -> {
                long withoutReader = inputs.contains(end.name().topic()) ? 0 : Long.MAX_VALUE;
                return lowest.getOrDefault(end.name(), withoutReader) >= end.offsets();
            });
        };
    }
}
