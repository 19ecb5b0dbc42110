// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.internal.remedy.LostNodeRemedies;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.AbstractPlan;
import io.quorate.result.Consent;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * A plan for an unclean leader election. The plan lists the replicas that would become leaders. It also lists the offline brokers that
 * could lead without an unclean election if you started them. Nothing has been changed yet. Immutable.
 *
 * @see Elections#apply
 */
public final class ElectionPlan extends AbstractPlan {
    private final Basis basis;
    private final List<Choice> choices;
    private final List<Gap> leftOut;
    private final List<Gap> problems;

    /** What was read for the plan. */
    record Basis(
            UncleanPlanning planning,
            Set<TopicPartition> notNeeded,
            Observed<Map<String, Map<TopicPartition, Long>>> commits) {}

    /**
     * The replica that would lead an offline partition.
     *
     * @param partition the partition
     * @param leader the id of the broker that would become the leader
     * @param sizes the log size of each online replica in bytes, by broker id. Unknown sizes are omitted. Retention and compaction change
     *     these sizes, so the largest log need not have the newest records
     * @param startFirst the brokers that would lead without an unclean election if they were started. These are the ISR and the eligible
     *     leader replicas, which have every committed record if their disks are intact.
     *     If both sets are empty, the list contains the last known
     *     leader, which may have lost unflushed records
     */
    public record Choice(TopicPartition partition, int leader, Map<Integer, Long> sizes, List<Integer> startFirst) {
        /** Copies the collections. */
        public Choice {
            sizes = Collections.unmodifiableMap(new TreeMap<>(sizes));
            startFirst = List.copyOf(startFirst);
        }
    }

    ElectionPlan(Basis basis, List<Choice> choices, List<Gap> leftOut, List<Gap> problems) {
        this.basis = basis;
        this.choices = List.copyOf(choices);
        this.leftOut = List.copyOf(leftOut);
        this.problems = List.copyOf(problems);
    }

    /** {@return the id of the cluster that the plan is for} */
    public String clusterId() {
        return basis.planning().state().clusterId();
    }

    /** {@return the elections, sorted by partition} */
    public List<Choice> choices() {
        return choices;
    }

    /**
     * {@return the partitions for which no leader can be elected now, with the reasons} If this list is not empty, the other elections
     * still run, but the result is not a success.
     */
    public List<Gap> leftOut() {
        return leftOut;
    }

    /**
     * {@return the mistakes in the request, such as an unknown partition, and then a warning for each partition that is
     * {@linkplain #leftOut() left out}} After a mistake, the plan is not executable, and nothing is elected.
     */
    @Override
    public List<Problem> problems() {
        return Stream.<Problem>concat(problems.stream(), leftOut.stream().map(LeftOut::new))
                .toList();
    }

    /** A partition that is left out. It is only a warning, because the other elections still run. */
    private record LeftOut(Gap gap) implements Problem {
        @Override
        public Kind kind() {
            return gap.kind();
        }

        @Override
        public Subject subject() {
            return gap.subject();
        }

        @Override
        public Optional<Class<? extends Throwable>> errorType() {
            return gap.errorType();
        }

        @Override
        public Level level() {
            return Level.WARNING;
        }

        @Override
        public String message() {
            return gap.describe();
        }

        @Override
        public String toString() {
            return message();
        }
    }

    /** {@return {@link Risk#DATA_LOSS}, or {@link Risk#NONE} if nothing would be elected} */
    public Risk risk() {
        return choices.isEmpty() ? Risk.NONE : Risk.DATA_LOSS;
    }

    /**
     * {@return a human-readable plan} For each partition, the text names the brokers that you could start to avoid the election, the
     * replica that would be elected, and the committed offsets of consumer groups.
     */
    @Override
    public String describe() {
        List<String> lines = new ArrayList<>();
        lines.addAll(Repeats.similar(
                problems,
                gap -> gap.subject().text(),
                gap -> Text.printable("Refused: " + gap.subject() + ": " + gap.cause())));
        lines.addAll(Repeats.same(choices, Choice::partition, choice -> text(choice) + commits(choice)));
        lines.addAll(Repeats.similar(
                leftOut,
                gap -> gap.subject().text(),
                gap -> Text.printable("Skipped: " + gap.subject() + ": " + gap.cause())));
        lines.addAll(
                Repeats.similar(unverified(), gap -> gap.subject().text(), gap -> "Could not read " + gap.describe()));
        if (!basis.notNeeded().isEmpty()) {
            lines.add("Partitions that have a leader and need no election: "
                    + basis.notNeeded().size());
        }
        return lines.isEmpty() ? "No election is needed." : Lines.joinBlocks(lines);
    }

    @Override
    protected JsonObject addDetails(JsonObject json) {
        return json.put("clusterId", clusterId())
                .put("risk", risk())
                .put(
                        "choices",
                        JsonParts.array(
                                choices,
                                choice -> JsonParts.partition(choice.partition())
                                        .put("leader", choice.leader())
                                        .put("sizes", choice.sizes())
                                        .put("startFirst", choice.startFirst())))
                .put("notNeeded", JsonParts.partitions(basis.notNeeded()))
                .put("leftOut", JsonParts.gaps(leftOut))
                .put("problems", JsonParts.gaps(problems))
                .put("commits", ElectionResult.json(basis.commits()))
                .put("text", describe());
    }

    @Override
    public boolean isExecutable() {
        return problems.isEmpty();
    }

    @Override
    public List<Finding> findings() {
        return List.copyOf(problems());
    }

    /**
     * {@return the committed offsets that could not be read, so that more groups may be affected than the plan shows, and the brokers that
     * may have a cordon that makes an election fail}
     */
    @Override
    public List<Gap> unverified() {
        return Stream.concat(basis.commits().gaps().stream(), basis.planning().cordons().gaps().stream())
                .toList();
    }

    @Override
    public SortedMap<String, String> facts() {
        PlanFacts facts = new PlanFacts("unclean election", clusterId());
        for (Choice choice : choices) {
            TopicPartition name = choice.partition();
            facts.putTopicId(
                            name.topic(),
                            basis.planning()
                                    .state()
                                    .topic(name.topic())
                                    .orElseThrow()
                                    .id())
                    .putChange("leader of " + name, null, choice.leader())
                    .put("replicas of " + name, basis.planning().partition(name).replicas())
                    .put("eligible leaders of " + name, Set.copyOf(choice.startFirst()));
        }
        return facts.toMap();
    }

    Basis basis() {
        return basis;
    }

    /** The reasons to refuse the whole plan: its problems, and the topics that lack a consent to data loss. */
    List<Gap> refusals(Set<? extends Consent> consents) {
        Stream<Gap> missing = findMissingConsents().stream()
                .filter(consent -> !consents.contains(consent))
                .map(consent -> new Gap(
                        Gap.Category.FAILED, Reason.needsConsent(consent.subject(), missingConsent(consent.topic()))));
        return Stream.concat(problems.stream(), missing).toList();
    }

    @Override
    protected List<TopicConsent> findMissingConsents() {
        return choices.stream()
                .map(choice -> new TopicConsent(choice.partition().topic(), Risk.DATA_LOSS))
                .distinct()
                .toList();
    }

    private static String missingConsent(String topic) {
        return "an unclean election loses the records that the new leader lacks; to accept that, pass new TopicConsent(\""
                + topic + "\", Risk.DATA_LOSS)";
    }

    private String text(Choice choice) {
        Partition seen = basis.planning().partition(choice.partition());
        List<String> lines = new ArrayList<>(List.of(choice.partition() + " is offline."));
        if (!choice.startFirst().isEmpty()) {
            lines.add("  First try to start or repair "
                    + (choice.startFirst().size() == 1
                            ? "broker " + choice.startFirst().getFirst()
                            : "one of the brokers " + choice.startFirst())
                    + (seen.isr().isEmpty() && seen.elr().isEmpty()
                            ? ": it was the last leader, and lacks at most what it had not flushed."
                            : ": it has every committed record if its disk is intact."));
            lines.add("  " + LostNodeRemedies.DO_NOT_START_EMPTY);
        }
        lines.add("  Elect broker " + choice.leader() + " [DATA_LOSS]: records that it lacks are permanently lost.");
        lines.add("  " + basis.planning().reason(choice));
        choice.sizes()
                .forEach((broker, bytes) ->
                        lines.add("  The log of broker " + broker + " has " + Text.bytes(bytes) + "."));
        if (choice.sizes().getOrDefault(choice.leader(), -1L) == 0
                && Collections.max(choice.sizes().values()) > 0) {
            lines.add(
                    "  Warning: the chosen log is empty, and another is not. To keep those records, name its broker with planUnclean(Map).");
        }
        ClusterState state = basis.planning().state();
        if (basis.planning().needsReordering(choice)
                && seen.replicas().stream()
                        .anyMatch(broker -> state.broker(broker).isEmpty())) {
            lines.add("  If a replica's broker has been unregistered, that replica is removed.");
        }
        return Lines.join(lines);
    }

    private String commits(Choice choice) {
        List<String> lines = new ArrayList<>();
        basis.commits().orElse(Map.of()).forEach((group, offsets) -> {
            if (offsets.containsKey(choice.partition())) {
                lines.add(Lines.next(
                        "  Group " + group + " has committed offset " + offsets.get(choice.partition()) + "."));
            }
        });
        return String.join("", Repeats.same(lines));
    }
}
