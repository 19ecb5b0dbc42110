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
import io.quorate.upgrade.internal.run.Canary;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.internal.run.VisibilityGuard;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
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

/** Journals a baseline of topics, configs and committed offsets before a run, and compares the cluster with it. */
public final class Verifier {
    private static final String CLUSTER = "cluster";
    private static final String TOPIC = "topic ";
    static final String MIN_ISR = "min.insync.replicas ";
    private static final String OFFSET = "offset ";
    private static final String OUT = "out of sync ";
    private static final String REPORTED = "reported ";
    static final String FEATURE = "feature ";
    private static final int SHOWN = 5;

    private final RunContext context;
    private final Canary canary;

    /** Committed offsets as they were last seen; they only grow. */
    private final Map<String, Long> offsets = new TreeMap<>();

    private final Set<String> noted = new HashSet<>();
    private Map<String, String> baseline = Map.of();

    private boolean isCanaryReady;

    public Verifier(RunContext context, Canary canary) {
        this.context = context;
        this.canary = canary;
    }

    /** Reads the baseline from the journal, or records it. */
    public void prepare() {
        if (!context.journal().isDone(RunJournal.Action.BASELINE, "")) {
            context.journal().writeBaseline(readBaseline());
        }
        baseline = context.journal().baseline();

        baseline.forEach((name, value) -> {
            if (name.startsWith(OFFSET)) {
                offsets.put(name, Long.parseLong(value));
            } else if (name.startsWith(REPORTED)) {
                context.tracker().warn("Reported earlier in this run: " + value);
            }
        });
        // A canary that fails must not keep down a node that an earlier coordinator stopped,
        // nor hold up the repair of one that its followers cannot reach.
        if (context.stoppedNodes().isEmpty()
                && context.journal().interrupted().stream()
                        .noneMatch(node -> new LostFollowers(context, node).isInDoubt())) {
            blockOn(checkCanary());
        }
    }

    private List<String> checkCanary() {
        if (!isCanaryReady) {
            context.await("the canary topic", context.settings().gateTimeout(), canary::createTopic);
            canary.prepare();
            isCanaryReady = true;
        }
        return context.signals().logins().repeat(canary::check, problems -> problems);
    }

    /** Returns whether there is a canary topic. {@link #afterWave} reports its failures. */
    boolean writeCanary() {
        if (canary.equals(Canary.NONE)) {
            return false;
        }
        checkCanary();
        return true;
    }

    Set<String> outOfSyncBefore() {
        return outOfSyncBefore(context);
    }

    static Set<String> outOfSyncBefore(RunContext context) {
        Set<String> out = new HashSet<>();
        context.journal().baseline().keySet().stream()
                .filter(name -> name.startsWith(OUT))
                .forEach(name -> out.add(name.substring(OUT.length())));
        return out;
    }

    private Map<String, String> readBaseline() {
        ClusterState state = new RequiredReads(context)
                .state(
                        "the cluster before the run",
                        seen -> context.plan().era() == Era.KRAFT
                                ? List.of(seen.topics(), seen.topicConfigs(), seen.features())
                                : List.of(seen.topics(), seen.topicConfigs()));
        // A broker that is down is started first; the check before the next stop still applies.
        if (state.onlineBrokers().containsAll(context.plan().brokerIds())) {
            new VisibilityGuard(context).require();
        }
        return describe(state);
    }

    private Map<String, String> describe(ClusterState state) {
        Map<String, String> found = new TreeMap<>();
        found.put(CLUSTER, state.clusterId());
        state.features().value().ifPresent(features -> features.finalized()
                .forEach((name, level) -> found.put(FEATURE + name, String.valueOf(level))));
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            found.put(TOPIC + topic.name(), topic.id().toString());
            state.minInSyncReplicas(topic.name())
                    .ifPresent(value -> found.put(MIN_ISR + topic.name(), String.valueOf(value)));
            for (int index = 0; index < topic.partitionCount(); index++) {
                TopicPartition partition = topic.topicPartition(index);
                for (int position = 0; position < topic.replicationFactor(index); position++) {
                    int replica = topic.replica(index, position);
                    if (!topic.isInSync(index, replica)) {
                        found.put(OUT + ReadinessCriteria.replica(partition, replica), "");
                    }
                }
            }
        }
        Committed committed = committed();
        committed.offsets().forEach((name, offset) -> found.put(name, String.valueOf(offset)));
        warnOfGaps(committed);
        return found;
    }

    private Committed committed() {
        Observed<Map<String, ConsumerGroup>> groups = context.gateway().groups();
        List<Gap> gaps = new ArrayList<>(groups.gaps());
        Map<String, Long> found = new TreeMap<>();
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
                        .ifPresent(commit ->
                                found.put(OFFSET + entry.getKey() + " of group " + group.groupId(), commit.offset()));
            }
        }
        gaps.stream()
                .filter(Gap::needsNewerClient)
                .map(Gap::describe)
                .filter(noted::add)
                .forEach(gap -> context.tracker().note("Committed offsets are not compared for " + gap));
        // A group that was deleted since it was listed is no gap that matters.
        return new Committed(
                found,
                gaps.stream()
                        .filter(gap -> gap.kind() != Gap.Kind.VANISHED && !gap.needsNewerClient())
                        .map(Gap::describe)
                        .distinct()
                        .toList());
    }

    /** What groups committed, as far as that can be read. */
    private record Committed(Map<String, Long> offsets, List<String> gaps) {}

    private void warnOfGaps(Committed committed) {
        if (!committed.gaps().isEmpty()) {
            context.tracker()
                    .warn("Committed offsets were not compared where they could not be read: "
                            + Text.clauses(committed.gaps(), SHOWN));
        }
    }

    /** Between waves a coordinator may still load its offsets; at the end nothing may be missing silently. */
    private void warnOfMissing(Committed committed) {
        warnOfGaps(committed);
        List<String> missing = offsets.keySet().stream()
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

    /** Between waves: cheap enough to do each time, and soon enough to tell which node it was. */
    void afterWave() {
        blockOnce(backwards(committed()));
        blockOn(checkCanary());
    }

    private List<Difference> backwards(Committed committed) {
        Map<String, Difference> problems = new TreeMap<>();
        committed.offsets().forEach((name, offset) -> {
            Long before = offsets.get(name);
            if (before != null && offset < before) {
                problems.put(
                        name,
                        new Difference(
                                name,
                                String.valueOf(offset),
                                "The committed " + name + " moved backwards from " + before + " to " + offset + "."));
            }
            offsets.merge(name, offset, Math::max);
        });
        if (!problems.isEmpty()) {
            ClusterState state = new RequiredReads(context).state("the topic ids", seen -> List.of(seen.topics()));
            problems.keySet().removeIf(name -> isRecreated(state, topicOf(name)));
        }
        return List.copyOf(problems.values());
    }

    /** The topic in "offset orders-0 of group g". */
    private static String topicOf(String offsetName) {
        return offsetName.substring(
                OFFSET.length(), offsetName.lastIndexOf('-', offsetName.indexOf(' ', OFFSET.length())));
    }

    /** Everything, after a roll or a finalization. */
    public void verify() {
        context.tracker().phase(RunPhase.VERIFYING, "");
        ClusterState state = new RequiredReads(context)
                .state("the cluster for verification", seen -> List.of(seen.topics(), seen.topicConfigs()));
        // A topic that seems to be deleted may be hidden, and then nothing has shown that it is in sync.
        if (baseline.keySet().stream()
                .anyMatch(name -> name.startsWith(TOPIC)
                        && state.topic(name.substring(TOPIC.length())).isEmpty())) {
            new VisibilityGuard(context).require();
        }
        List<Difference> problems = new ArrayList<>();
        baseline.forEach((name, value) -> {
            if (name.startsWith(TOPIC)) {
                compareId(state, name.substring(TOPIC.length()), value, problems);
            } else if (name.startsWith(MIN_ISR)) {
                compareMinIsr(state, name.substring(MIN_ISR.length()), value, problems);
            }
        });
        Committed committed = committed();
        warnOfMissing(committed);
        problems.addAll(backwards(committed));
        blockOnce(problems);
        blockOn(checkCanary());
    }

    private void compareId(ClusterState state, String topic, String before, List<Difference> problems) {
        String now = state.topic(topic).map(found -> found.id().toString()).orElse("");
        if (now.isEmpty()) {
            context.tracker().warn("Topic " + topic + " no longer exists.");
        } else if (isRecreated(state, topic)) {
            context.tracker()
                    .warn("Topic " + topic + " was recreated (id " + before + ", now " + now
                            + "), so its offsets and min.insync.replicas were not compared.");
        } else if (!now.equals(before) && !before.equals(Uuid.ZERO_UUID.toString())) {
            problems.add(
                    new Difference(TOPIC + topic, now, "Topic " + topic + " had id " + before + " and now has none."));
        }
    }

    /** Before Kafka 2.8 topics have no id. */
    private boolean isRecreated(ClusterState state, String topic) {
        String none = Uuid.ZERO_UUID.toString();
        String before = baseline.getOrDefault(TOPIC + topic, none);
        String now = state.topic(topic).map(found -> found.id().toString()).orElse(none);
        return !before.equals(none) && !now.equals(none) && !now.equals(before);
    }

    private void compareMinIsr(ClusterState state, String topic, String before, List<Difference> problems) {
        if (state.topic(topic).isPresent()
                && !isRecreated(state, topic)
                && state.minInSyncReplicas(topic).isPresent()) {
            int now = state.minInSyncReplicas(topic).getAsInt();
            if (now != Integer.parseInt(before)) {
                String text = "The effective min.insync.replicas of topic " + topic + " changed from " + before + " to "
                        + now + ".";
                if (isSetOnTopic(state, topic) || changesMinIsr()) {
                    context.tracker().warn(text);
                } else {
                    problems.add(new Difference(MIN_ISR + topic, String.valueOf(now), text));
                }
            }
        }
    }

    /** No restart changes a topic's own config. */
    private static boolean isSetOnTopic(ClusterState state, String topic) {
        return Optional.ofNullable(state.topicConfigs().orElse(Map.of()).get(topic))
                .map(configs -> configs.values().get(MIN_ISR.strip()))
                .filter(value -> value.source() == ConfigValue.Source.DYNAMIC_TOPIC)
                .isPresent();
    }

    private boolean changesMinIsr() {
        return context.plan().nodeIds().stream()
                .<ConfigChange>map(context.plan()::change)
                .anyMatch(change -> change.set().containsKey(MIN_ISR.strip())
                        || change.unset().contains(MIN_ISR.strip()));
    }

    private record Difference(String name, String now, String text) {}

    /** An operator may have reset a group or changed a default, which cannot be told from damage. So it ends the run, but only once. */
    private void blockOnce(List<Difference> differences) {
        if (differences.isEmpty()) {
            return;
        }
        Map<String, String> accepted = new TreeMap<>();
        differences.forEach(one -> accepted.put(one.name(), one.now()));
        differences.stream().limit(SHOWN).forEach(one -> accepted.put(REPORTED + one.name(), one.text()));
        context.journal().writeBaseline(accepted);
        List<String> reasons =
                new ArrayList<>(differences.stream().map(Difference::text).toList());
        reasons.add("If that was intended, repeat the call: it accepts the new values and continues."
                + (context.isPlainRestart() ? "" : " Otherwise roll back."));
        throw new RunStoppedException(Outcome.BLOCKED, reasons);
    }

    private static void blockOn(List<String> problems) {
        if (!problems.isEmpty()) {
            List<String> reasons = new ArrayList<>(problems);
            reasons.add("Find the cause, then repeat the call to continue.");
            throw new RunStoppedException(Outcome.BLOCKED, reasons);
        }
    }
}
