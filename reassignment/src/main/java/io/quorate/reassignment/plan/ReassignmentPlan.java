// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.text.ReadableTimes;
import io.quorate.problem.Finding;
import io.quorate.problem.HasProblems;
import io.quorate.problem.Problem;
import io.quorate.reassignment.internal.text.ThrottleTexts;
import io.quorate.reassignment.plan.internal.access.PlanAccess;
import io.quorate.reassignment.plan.internal.stored.StoredMoves;
import io.quorate.result.AbstractPlan;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A plan of the replica moves that achieve the goal of a {@link ReassignmentRequest}. The plan includes the reason for each move, and a
 * {@linkplain #bound() lower bound} on the replicas and bytes to move. No plan can move less than this bound while obeying the same
 * constraints and balancing the brokers as evenly. If the goal cannot be reached, the plan lists the problems instead of moves.
 *
 * <p>Immutable. A plan keeps its data in arrays. The lists that it returns create their elements on access.
 *
 * <p>{@link #toJson()} adds {@code clusterId}, {@code moves}, {@code logDirMoves}, {@code bytes}, {@code warnings}, {@code problems} and
 * {@code text}; see {@code docs/json.md}. {@code Reassignments.restorePlan} reads it back.
 */
public final class ReassignmentPlan extends AbstractPlan {
    static {
        PlanAccess.register(new GrantedPlanAccess());
        ThrottleTexts.register(ReassignmentPlan.class, ReassignmentPlan::withThrottleText);
    }

    private final String clusterId;
    private final ReassignmentRequest request;
    private final ReplicaMap before;
    private final ReplicaMap after;
    private final List<PartitionMove> moves;
    private final Explanation explanation;

    /** The partitions of {@link #elections()}, as indexes into {@link #after}. */
    private final int[] partitionsToElect;

    /**
     * The facts of the ticket (the stored JSON) from which this plan was restored; null for a new plan. They keep the approved fingerprint
     * while other topics come and go.
     */
    private final @Nullable SortedMap<String, String> approvedFacts;

    private final Optional<String> throttleText;

    /**
     * The planner's findings that accompany the moves.
     *
     * @param bound what is moved, and the least that could be
     * @param reasons why each of {@link #moves()} is made, in the same order
     * @param logDirMoves replicas that go to a certain log dir; empty if the brokers choose
     * @param warnings what a reader should know
     * @param problems why there is no valid plan; then nothing is moved
     * @param whyEmpty why nothing is to be done; empty if something is, or there are problems
     */
    record Explanation(
            MovementBound bound,
            List<MoveReason> reasons,
            List<LogDirMove> logDirMoves,
            List<PlanWarning> warnings,
            List<PlanProblem> problems,
            Optional<String> whyEmpty) {}

    ReassignmentPlan(
            String clusterId,
            ReassignmentRequest request,
            ReplicaMap before,
            ReplicaMap after,
            Explanation explanation) {
        this.clusterId = Objects.requireNonNull(clusterId, "clusterId");
        this.request = request;
        this.before = before;
        this.after = after;
        this.moves = before.movesTo(after, before.changed(after));
        this.explanation = explanation;
        this.partitionsToElect = new int[0];
        this.approvedFacts = null;
        this.throttleText = Optional.empty();
    }

    private ReassignmentPlan(
            ReassignmentPlan plan,
            Explanation explanation,
            int[] partitionsToElect,
            @Nullable SortedMap<String, String> approvedFacts) {
        this(plan, explanation, partitionsToElect, approvedFacts, plan.throttleText);
    }

    private ReassignmentPlan(
            ReassignmentPlan plan,
            Explanation explanation,
            int[] partitionsToElect,
            @Nullable SortedMap<String, String> approvedFacts,
            Optional<String> throttleText) {
        this.throttleText = throttleText;
        this.approvedFacts = approvedFacts;
        this.clusterId = plan.clusterId;
        this.request = plan.request;
        this.before = plan.before;
        this.after = plan.after;
        this.moves = plan.moves;
        this.explanation = explanation;
        this.partitionsToElect = partitionsToElect;
    }

    /** {@return the id of the plan's cluster; empty if the plan was made from files without a cluster id} */
    public String clusterId() {
        return clusterId;
    }

    /** {@return the request that was planned} */
    public ReassignmentRequest request() {
        return request;
    }

    /**
     * {@return the replica placement that the plan was made from} A rollback uses this placement to restore each partition's replicas and
     * their order.
     */
    public ReplicaMap before() {
        return before;
    }

    /** {@return the placement after the plan has been executed; the same as {@link #before()} if the plan has problems} */
    public ReplicaMap after() {
        return after;
    }

    /**
     * {@return the move of each partition that changes, ordered by topic and partition} The list is a view that creates each move on
     * access. It is empty if there is nothing to do, or if the plan has problems.
     */
    public List<PartitionMove> moves() {
        return moves;
    }

    /** {@return the reason for each move, in the order of {@link #moves()}} */
    public List<MoveReason> reasons() {
        return explanation.reasons();
    }

    /**
     * {@return the replicas to which the plan assigns a log dir} For all other replicas, the broker chooses the log dir that has the fewest
     * partitions. The plan assigns a log dir to a new replica if the broker's own choice could fill a disk.
     */
    public List<LogDirMove> logDirMoves() {
        return explanation.logDirMoves();
    }

    /**
     * Returns the partitions whose preferred leader is expected to be elected, whether or not their replicas change. This map is a
     * forecast: the executor reads the leaders again, and decides then which elections are needed. The map is therefore not part of the
     * plan's {@link #fingerprint()} (a digest of the planned changes), and a leader change does not invalidate a stored plan.
     *
     * @return each partition with the node id of its new leader, ordered by topic and partition; empty if the plan was made from a
     *     {@link ReplicaMap}, which has no current leaders
     */
    public Map<TopicPartition, Integer> elections() {
        Map<TopicPartition, Integer> leaders = new LinkedHashMap<>();
        for (int partition : partitionsToElect) {
            leaders.put(after.name(partition), after.replicas(partition).getFirst());
        }
        return Collections.unmodifiableMap(leaders);
    }

    /** {@return how much the plan copies, the lower bound on that amount, and the proof of that bound} */
    public MovementBound bound() {
        return explanation.bound();
    }

    /** {@return the warnings to review before executing the plan} */
    public List<PlanWarning> warnings() {
        return explanation.warnings();
    }

    /** {@return why there is no valid plan; empty if the plan is valid} */
    @Override
    public List<PlanProblem> problems() {
        return explanation.problems();
    }

    /** {@return the problem to act on} Unread state comes first, because it is the cause: a hidden topic also looks missing. */
    @Override
    public Optional<Problem> decisiveProblem() {
        HasProblems unreadFirst = () -> problems().stream()
                .sorted(Comparator.comparing(problem -> !(problem instanceof PlanProblem.NotSeen)))
                .toList();
        return unreadFirst.decisiveProblem();
    }

    @Override
    public List<Problem> unverified() {
        return warnings().stream()
                .flatMap(warning -> warning.unverified().stream())
                .toList();
    }

    /** {@return whether the plan has no moves and no {@link #elections()}} */
    public boolean isEmpty() {
        return moves.isEmpty() && explanation.logDirMoves().isEmpty() && partitionsToElect.length == 0;
    }

    /** {@return one sentence that explains why there is nothing to do; empty if the plan has moves, elections or problems} */
    public Optional<String> whyEmpty() {
        return explanation.whyEmpty().filter(why -> partitionsToElect.length == 0);
    }

    /**
     * {@return the plan as human-readable text: totals and lower bound, each move with its reason, broker load, warnings and problems} Long
     * lists are cut off after 20 entries; {@code ReassignmentReport} has figures for every broker and an HTML page with charts.
     */
    @Override
    public String describe() {
        return ReadableTimes.addTo(PlanDescription.describe(this));
    }

    @Override
    protected JsonObject addDetails(JsonObject json) {
        return StoredPlan.addHeader(this, json)
                .put("moves", JsonParts.array(moves(), StoredMoves::write))
                .put(
                        "warnings",
                        JsonParts.array(
                                warnings(),
                                warning -> JsonObject.of("kind", warning.kind().name())
                                        .put("text", warning.text())))
                .put("problems", JsonParts.array(problems(), PlanProblem::describe))
                .put("text", PlanDescription.describe(this));
    }

    @Override
    public boolean isExecutable() {
        return problems().isEmpty();
    }

    @Override
    public List<Finding> findings() {
        return Stream.<Finding>concat(problems().stream(), warnings().stream()).toList();
    }

    @Override
    protected List<String> differencesFrom(String approvedJson) {
        return approval().differences(MoveFacts.collect(this), approvedJson);
    }

    @Override
    protected Approval approval() {
        return MoveFacts.approvalOf(this);
    }

    @Override
    public SortedMap<String, String> facts() {
        return approvedFacts == null ? MoveFacts.collect(this) : approvedFacts;
    }

    /**
     * {@return human-readable advice about the data that the plan copies} The advice gives the amount of data, a suggested throttle, and
     * the topics that account for most of the data. The list is empty if the plan copies no data.
     */
    public List<String> copyAdvice() {
        return CopyAdvice.describe(this);
    }

    /**
     * {@return a copy whose {@linkplain #describe() text} names a throttle, if the plan has moves} {@code Reassignments} calls this method
     * through {@link ThrottleTexts}. It throttles nothing, and changes neither the facts nor the fingerprint.
     *
     * @param text the sentence that names the throttle
     */
    ReassignmentPlan withThrottleText(String text) {
        return new ReassignmentPlan(this, explanation, partitionsToElect, approvedFacts, Optional.of(text));
    }

    Optional<String> throttleText() {
        return throttleText;
    }

    ReassignmentPlan withWarningsFirst(List<PlanWarning> first) {
        if (first.isEmpty()) {
            return this;
        }
        var all = Stream.concat(first.stream(), warnings().stream()).toList();
        return new ReassignmentPlan(
                this,
                new Explanation(bound(), reasons(), logDirMoves(), all, problems(), whyEmpty()),
                partitionsToElect,
                approvedFacts);
    }

    ReassignmentPlan withWhyEmpty(String why) {
        return new ReassignmentPlan(
                this,
                new Explanation(bound(), reasons(), logDirMoves(), warnings(), problems(), Optional.of(why)),
                partitionsToElect,
                approvedFacts);
    }

    ReassignmentPlan withElections(int[] partitions) {
        return new ReassignmentPlan(this, explanation, partitions, approvedFacts);
    }

    ReassignmentPlan approvedAs(SortedMap<String, String> facts) {
        return new ReassignmentPlan(this, explanation, partitionsToElect, Collections.unmodifiableSortedMap(facts));
    }
}
