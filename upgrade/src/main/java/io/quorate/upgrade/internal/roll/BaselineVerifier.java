// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupPartition;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.Canary;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.internal.run.VisibilityGuard;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.state.RunPhase;
import io.quorate.upgrade.version.Era;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Verifies that a run has not damaged the cluster. It journals a <em>baseline</em> of topic ids, {@code min.insync.replicas} and committed
 * offsets before the run, compares the cluster with it, and writes and reads the {@link Canary} topic, if there is one. The other checks
 * look at nodes and ISRs, and would miss offsets that moved backwards or a default that a new release changed.
 *
 * <ul>
 *   <li>{@link #prepareBaselineAndCanary} runs before the work of each call: a roll, a finalization or a rollback.
 *   <li>{@link #verifyAfterWave} runs after each wave, before its restarts are journaled as done.
 *   <li>{@link #verifyAll} runs after that work, and after eligible leader replicas have been enabled.
 * </ul>
 *
 * <p>A difference from the baseline ends the run as {@code BLOCKED} once, and a repeated call accepts it. {@link CanaryTopicCheck} judges a
 * failing canary. The baseline also lists the replicas that were out of sync before the run, so that other checks do not blame a restart for
 * them.
 */
public final class BaselineVerifier {
    // The keys of the baseline, and their prefixes. Journals store these texts.
    private static final String CLUSTER_ID_KEY = "cluster";
    private static final String TOPIC_ID_PREFIX = "topic ";
    static final String MIN_ISR_PREFIX = "min.insync.replicas ";
    private static final String OFFSET_PREFIX = "offset ";
    private static final String OUT_OF_SYNC_PREFIX = "out of sync ";
    private static final String REPORTED_PREFIX = "reported ";
    static final String FEATURE_PREFIX = "feature ";
    private static final int MAX_REPORTED = 5;

    private final RunContext context;
    private final CanaryTopicCheck canary;

    /** The highest committed offset observed so far, by its key in the baseline. */
    private final Map<String, Long> highestOffsets = new TreeMap<>();

    private final Set<String> notedGaps = new HashSet<>();
    private Map<String, String> baseline = Map.of();

    public BaselineVerifier(RunContext context, Canary canary) {
        this.context = context;
        this.canary = new CanaryTopicCheck(context, canary);
    }

    /** Journals the baseline on the run's first call, and loads it. Repeats earlier differences as warnings, and checks the canary. */
    public void prepareBaselineAndCanary() {
        if (!context.journal().hasResult(JournalKey.BASELINE)) {
            context.journal().recordBaseline(observeBaseline());
        }
        baseline = context.journal().baseline();

        baseline.forEach((name, value) -> {
            if (name.startsWith(OFFSET_PREFIX)) {
                highestOffsets.put(name, Long.parseLong(value));
            } else if (name.startsWith(REPORTED_PREFIX)) {
                context.tracker().warn("Reported earlier in this run: " + value);
            }
        });
        // A failing canary must not keep down a node that an earlier call stopped, or hold up the repair of a broker
        // that its followers cannot reach.
        if (context.stoppedNodesOfRun().isEmpty()
                && context.journal().interruptedNodes().stream()
                        .noneMatch(node -> new LostFollowers(context, node).isInDoubt())) {
            canary.requireWorkingUnlessBeingRepaired();
        }
    }

    /**
     * Writes canary records, so that followers have something to fetch. Returns false if there is no canary topic. Problems are left for
     * {@link #verifyAfterWave} to find.
     */
    boolean writeCanary() {
        return canary.write();
    }

    Set<String> replicasOutOfSyncBeforeRun() {
        return replicasOutOfSyncBeforeRun(context);
    }

    /** The replicas that were outside their ISR before the run, named as by {@link ReadinessCriteria#replicaKey}. */
    static Set<String> replicasOutOfSyncBeforeRun(RunContext context) {
        Set<String> replicas = new HashSet<>();
        context.journal().baseline().keySet().stream()
                .filter(name -> name.startsWith(OUT_OF_SYNC_PREFIX))
                .forEach(name -> replicas.add(name.substring(OUT_OF_SYNC_PREFIX.length())));
        return replicas;
    }

    private Map<String, String> observeBaseline() {
        ClusterState state = new RequiredReads(context)
                .readState(
                        "the cluster before the run",
                        observed -> context.plan().era() == Era.KRAFT
                                ? List.of(observed.topics(), observed.topicConfigs(), observed.features())
                                : List.of(observed.topics(), observed.topicConfigs()));
        // Topics that ACLs hide from this client would be missing from the baseline. The check is skipped while a
        // broker is offline, so that it cannot keep that broker down. NodeRoller makes it before any stop anyway.
        if (state.onlineBrokers().containsAll(context.plan().brokerIds())) {
            new VisibilityGuard(context).requireAllTopicsVisible();
        }
        return collectBaselineEntries(state);
    }

    private Map<String, String> collectBaselineEntries(ClusterState state) {
        Map<String, String> entries = new TreeMap<>();
        entries.put(CLUSTER_ID_KEY, state.clusterId());
        state.features()
                .value()
                .ifPresent(features -> features.finalized()
                        .forEach((name, level) -> entries.put(FEATURE_PREFIX + name, String.valueOf(level))));
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            entries.put(TOPIC_ID_PREFIX + topic.name(), topic.id().toString());
            state.minInSyncReplicas(topic.name())
                    .ifPresent(value -> entries.put(MIN_ISR_PREFIX + topic.name(), String.valueOf(value)));
            for (int index = 0; index < topic.partitionCount(); index++) {
                TopicPartition partition = topic.topicPartition(index);
                for (int position = 0; position < topic.replicationFactor(index); position++) {
                    int replica = topic.replica(index, position);
                    if (!topic.isInSync(index, replica)) {
                        entries.put(OUT_OF_SYNC_PREFIX + ReadinessCriteria.replicaKey(partition, replica), "");
                    }
                }
            }
        }
        CommittedOffsets committed = readCommittedOffsets();
        committed.offsets().forEach((name, offset) -> entries.put(name, String.valueOf(offset)));
        warnOfGaps(committed);
        return entries;
    }

    /** Reads the committed offsets of all groups. What this client is too old to read is noted once, and is not a gap. */
    private CommittedOffsets readCommittedOffsets() {
        Observed<Map<String, ConsumerGroup>> groups = context.gateway().groups();
        List<Gap> gaps = new ArrayList<>(groups.gaps());
        Map<String, Long> offsets = new TreeMap<>();
        for (ConsumerGroup group : groups.orElse(Map.of()).values()) {
            // A share group has no commits: the brokers maintain its start offsets. Older clients lack the constant.
            if (group.type().name().equals("SHARE")) {
                continue;
            }
            gaps.addAll(group.partitions().gaps());
            for (Map.Entry<TopicPartition, GroupPartition> entry :
                    group.partitions().orElse(Map.of()).entrySet()) {
                entry.getValue()
                        .commit()
                        .ifPresent(commit -> offsets.put(
                                OFFSET_PREFIX + entry.getKey() + " of group " + group.groupId(), commit.offset()));
            }
        }
        gaps.stream()
                .filter(Gap::needsNewerClient)
                .filter(gap -> notedGaps.add(gap.describe()))
                .map(gap -> RunProblems.unread("Committed offsets are not compared for ", gap))
                .forEach(unread -> {
                    context.tracker().addUnverified(unread);
                    context.tracker().note(unread.message());
                });
        // A group that was deleted after it was listed does not count as a gap.
        return new CommittedOffsets(
                offsets,
                gaps.stream()
                        .filter(gap -> gap.category() != Gap.Category.VANISHED && !gap.needsNewerClient())
                        .map(gap -> RunProblems.unread("", gap))
                        .distinct()
                        .toList());
    }

    /** The committed offsets by their keys in the baseline, and descriptions of what could not be read. */
    private record CommittedOffsets(Map<String, Long> offsets, List<Problem> gaps) {}

    private void warnOfGaps(CommittedOffsets committed) {
        if (!committed.gaps().isEmpty()) {
            context.tracker()
                    .warnOfUnverified(
                            RunProblems.decisive(committed.gaps()),
                            "Committed offsets were not compared where they could not be read: "
                                    + Text.clauses(RunProblems.messages(committed.gaps()), MAX_REPORTED));
        }
    }

    /** Warns of offsets that are unreadable or gone. It is not used between waves, when a group coordinator may still be loading them. */
    private void warnOfMissingOffsets(CommittedOffsets committed) {
        warnOfGaps(committed);
        List<String> missing = highestOffsets.keySet().stream()
                .filter(name -> !committed.offsets().containsKey(name))
                .toList();
        if (!missing.isEmpty() && committed.gaps().isEmpty()) {
            context.tracker()
                    .warn(Text.count(
                                    missing.size(),
                                    "committed offset no longer exists",
                                    "committed offsets no longer exist")
                            + " (expired, or the group was deleted): " + Text.list(missing));
        }
    }

    /** Checks the committed offsets and the canary. That is cheap enough for every wave, and shows which wave caused a problem. */
    void verifyAfterWave() {
        blockOnceOnDifferences(trackOffsetsAndFindRewinds(readCommittedOffsets()));
        canary.requireWorkingUnlessBeingRepaired();
    }

    /** Returns the offsets that are below the highest value observed, except those of recreated topics, and updates the highest values. */
    private List<Difference> trackOffsetsAndFindRewinds(CommittedOffsets committed) {
        Map<String, Difference> rewinds = new TreeMap<>();
        committed.offsets().forEach((name, offset) -> {
            Long before = highestOffsets.get(name);
            if (before != null && offset < before) {
                rewinds.put(
                        name,
                        new Difference(
                                name,
                                String.valueOf(offset),
                                "The committed " + name + " moved backwards from " + before + " to " + offset + "."));
            }
            highestOffsets.merge(name, offset, Math::max);
        });
        if (!rewinds.isEmpty()) {
            ClusterState state =
                    new RequiredReads(context).readState("the topic ids", observed -> List.of(observed.topics()));
            rewinds.keySet().removeIf(name -> isRecreated(state, topicOf(name)));
        }
        return List.copyOf(rewinds.values());
    }

    /** The topic in "offset orders-0 of group g". */
    private static String topicOf(String offsetName) {
        return offsetName.substring(
                OFFSET_PREFIX.length(), offsetName.lastIndexOf('-', offsetName.indexOf(' ', OFFSET_PREFIX.length())));
    }

    /** Compares topic ids, {@code min.insync.replicas} and committed offsets with the baseline, and checks the canary. */
    public void verifyAll() {
        context.tracker().enterPhase(RunPhase.VERIFYING, "");
        ClusterState state = new RequiredReads(context)
                .readState(
                        "the cluster for verification",
                        observed -> List.of(observed.topics(), observed.topicConfigs()));
        // A topic that seems to be deleted may only be hidden from this client, and then nothing has shown that it is
        // in sync.
        if (baseline.keySet().stream()
                .anyMatch(name -> name.startsWith(TOPIC_ID_PREFIX)
                        && state.topic(name.substring(TOPIC_ID_PREFIX.length())).isEmpty())) {
            new VisibilityGuard(context).requireAllTopicsVisible();
        }
        List<Difference> differences = new ArrayList<>();
        baseline.forEach((name, value) -> {
            if (name.startsWith(TOPIC_ID_PREFIX)) {
                compareTopicId(state, name.substring(TOPIC_ID_PREFIX.length()), value, differences);
            } else if (name.startsWith(MIN_ISR_PREFIX)) {
                compareMinIsr(state, name.substring(MIN_ISR_PREFIX.length()), value, differences);
            }
        });
        CommittedOffsets committed = readCommittedOffsets();
        warnOfMissingOffsets(committed);
        differences.addAll(trackOffsetsAndFindRewinds(committed));
        blockOnceOnDifferences(differences);
        canary.requireWorking();
    }

    /** A deleted or recreated topic only causes a warning. A topic that has lost its id is a difference. */
    private void compareTopicId(ClusterState state, String topic, String before, List<Difference> differences) {
        String now = state.topic(topic).map(found -> found.id().toString()).orElse("");
        if (now.isEmpty()) {
            context.tracker().warn("Topic " + topic + " no longer exists.");
        } else if (isRecreated(state, topic)) {
            context.tracker()
                    .warnOfUnverified(
                            Problem.Kind.NOT_FOUND,
                            new Subject.Topic(topic),
                            "Topic " + topic + " was recreated (id " + before + ", now " + now
                                    + "), so its offsets and min.insync.replicas were not compared.");
        } else if (!now.equals(before) && !before.equals(Uuid.ZERO_UUID.toString())) {
            differences.add(new Difference(
                    TOPIC_ID_PREFIX + topic, now, "Topic " + topic + " had id " + before + " and now has none."));
        }
    }

    /** Whether the topic has another id than in the baseline. Both must be known: before Kafka 2.8, topics have no id. */
    private boolean isRecreated(ClusterState state, String topic) {
        String none = Uuid.ZERO_UUID.toString();
        String before = baseline.getOrDefault(TOPIC_ID_PREFIX + topic, none);
        String now = state.topic(topic).map(found -> found.id().toString()).orElse(none);
        return !before.equals(none) && !now.equals(none) && !now.equals(before);
    }

    /**
     * A changed value only causes a warning if it is the topic's own config, or if the plan changes the key. Otherwise it is a difference.
     */
    private void compareMinIsr(ClusterState state, String topic, String before, List<Difference> differences) {
        if (state.topic(topic).isPresent()
                && !isRecreated(state, topic)
                && state.minInSyncReplicas(topic).isPresent()) {
            int now = state.minInSyncReplicas(topic).getAsInt();
            if (now != Integer.parseInt(before)) {
                String text = "The effective min.insync.replicas of topic " + topic + " changed from " + before + " to "
                        + now + ".";
                if (isSetOnTopic(state, topic) || planChangesMinIsr()) {
                    context.tracker().warn(text);
                } else {
                    differences.add(new Difference(MIN_ISR_PREFIX + topic, String.valueOf(now), text));
                }
            }
        }
    }

    /** No restart changes a topic's own config, so such a value is not the run's doing. */
    private static boolean isSetOnTopic(ClusterState state, String topic) {
        return Optional.ofNullable(state.topicConfigs().orElse(Map.of()).get(topic))
                .map(configs -> configs.values().get(MIN_ISR_PREFIX.strip()))
                .filter(value -> value.source() == ConfigValue.Source.DYNAMIC_TOPIC)
                .isPresent();
    }

    private boolean planChangesMinIsr() {
        return context.plan().nodeIds().stream()
                .<ConfigChange>map(context.plan()::change)
                .anyMatch(change -> change.set().containsKey(MIN_ISR_PREFIX.strip())
                        || change.unset().contains(MIN_ISR_PREFIX.strip()));
    }

    /** A value that differs from the baseline: its key there, the value now, and the sentence for the operator. */
    private record Difference(String name, String now, String text) {}

    /**
     * Ends the run, but first writes the new values into the baseline, so that a repeated call accepts them. An operator may have reset a
     * group or changed a default, and the run cannot tell that from damage.
     */
    private void blockOnceOnDifferences(List<Difference> differences) {
        if (differences.isEmpty()) {
            return;
        }
        Map<String, String> accepted = new TreeMap<>();
        differences.forEach(one -> accepted.put(one.name(), one.now()));
        differences.stream().limit(MAX_REPORTED).forEach(one -> accepted.put(REPORTED_PREFIX + one.name(), one.text()));
        context.journal().recordBaseline(accepted);
        List<String> reasons =
                new ArrayList<>(differences.stream().map(Difference::text).toList());
        reasons.add("If that was intended, repeat the call: it accepts the new values and continues."
                + (context.isPlainRestart() ? "" : " Otherwise roll back."));
        throw RunStoppedException.blocked(Problem.Kind.FAILED, reasons);
    }
}
