// SPDX-License-Identifier: Apache-2.0
package io.quorate.group.transaction;

import io.quorate.cluster.Gap;
import io.quorate.internal.admin.PlanOrigin;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.AbstractPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * A plan to abort transactions. Nothing has been changed yet. Consumers with {@code isolation.level=read_committed} never receive the
 * records of an aborted transaction.
 */
public final class TransactionPlan extends AbstractPlan {
    private final List<OpenTransaction> ends;
    private final List<Reason> problems;
    private final List<Gap> unverified;
    private final PlanOrigin origin;
    /** Includes the transactions of unknown state. The ticket also covers the plan that aborts those too. */
    private final List<OpenTransaction> chosen;

    private TransactionPlan(
            List<OpenTransaction> ends,
            List<Reason> problems,
            PlanOrigin origin,
            List<OpenTransaction> chosen,
            List<Gap> unverified) {
        this.unverified = List.copyOf(unverified);
        this.ends = List.copyOf(ends);
        this.problems = List.copyOf(problems);
        this.origin = origin;
        this.chosen = List.copyOf(chosen);
    }

    /** {@return the transactions to abort} */
    public List<OpenTransaction> ends() {
        return ends;
    }

    /** {@return the reasons why the plan cannot be applied; empty if it can be applied} */
    @Override
    public List<Reason> problems() {
        return problems;
    }

    /** {@return why the ids of the cluster and its topics could not be read, so that {@code apply} cannot compare them} */
    @Override
    public List<Gap> unverified() {
        return unverified;
    }

    TransactionPlan withUnverified(List<Gap> gaps) {
        return new TransactionPlan(ends, problems, origin, chosen, gaps);
    }

    private List<String> problemTexts() {
        return problems.stream().map(Reason::message).toList();
    }

    /**
     * Plans to abort the chosen transactions: a hanging one by a marker in its partition, and an ongoing one by fencing its producer. A
     * transaction whose state is unknown, or an empty choice, makes the plan a refused one.
     */
    static TransactionPlan of(List<OpenTransaction> chosen, PlanOrigin origin) {
        List<OpenTransaction> ends = new ArrayList<>();
        List<Reason> problems = new ArrayList<>();
        for (OpenTransaction open : chosen) {
            if (open.standing() == OpenTransaction.Standing.UNKNOWN) {
                problems.add(Reason.of(
                        Problem.Kind.UNREACHABLE,
                        subject(open),
                        subject(open)
                                + ": its coordinator could not be queried, so it may be about to commit; try again when all"
                                + " brokers are online, with DESCRIBE on all transactional ids. If the coordinator is lost for"
                                + " good, use planDespiteUnknown; to end only the others, leave it out"));
            } else {
                ends.add(open);
            }
        }
        if (chosen.isEmpty()) {
            problems.add(Reason.of(Problem.Kind.INVALID, new Subject.Cluster(), "no transaction was selected"));
        }
        return new TransactionPlan(ends, problems, origin, chosen, List.of());
    }

    /** Like {@link #of}, but also aborts the transactions whose state is unknown. */
    static TransactionPlan despiteUnknown(List<OpenTransaction> chosen, PlanOrigin origin) {
        return chosen.isEmpty()
                ? of(chosen, origin)
                : new TransactionPlan(chosen, List.of(), origin, chosen, List.of());
    }

    PlanOrigin origin() {
        return origin;
    }

    static JsonObject json(OpenTransaction open) {
        return JsonParts.partition(open.partition())
                .put("producerId", open.writer().producerId())
                .put("transactionalId", open.writer().transactionalId())
                .put("standing", open.standing().name())
                .put("firstOffset", open.firstOffset())
                .put("since", open.since());
    }

    static Subject subject(OpenTransaction open) {
        return new Subject.Part(
                "transaction of producer " + open.writer().producerId(), "in", new Subject.Partition(open.partition()));
    }

    /** {@return human-readable text with a line for each problem, transaction and warning} */
    @Override
    public String describe() {
        StringBuilder text = new StringBuilder();
        Repeats.similar(problemTexts()).forEach(problem -> text.append(Lines.terminated("refused: " + problem)));
        for (OpenTransaction open : ends) {
            text.append("abort ")
                    .append(Text.printable(subject(open).text()))
                    .append(" from offset ")
                    .append(open.firstOffset())
                    .append(
                            open.standing() == OpenTransaction.Standing.ONGOING
                                    ? ", and fence its producer, which fails if it is still running"
                                    : open.standing() == OpenTransaction.Standing.UNKNOWN
                                            ? ", although it may have been committed in other partitions"
                                            : "")
                    .append('\n');
        }
        warnings().forEach(warning -> text.append(Lines.terminated("warning: " + warning)));
        return String.join(
                "",
                Repeats.same(text.toString().lines().map(line -> line + "\n").toList()));
    }

    @Override
    protected JsonObject addDetails(JsonObject json) {
        return json.put("ends", JsonParts.array(ends, TransactionPlan::json))
                .put("problems", problemTexts())
                .put("text", describe());
    }

    @Override
    public boolean isExecutable() {
        return problems.isEmpty();
    }

    @Override
    public List<Finding> findings() {
        return Stream.<Finding>concat(problems.stream(), Finding.of(List.of(), warnings()).stream())
                .toList();
    }

    private List<String> warnings() {
        return ends.stream()
                .filter(open -> open.standing() != OpenTransaction.Standing.HANGING)
                .map(open -> open.writer()
                        .transactionalId()
                        .map(id -> "transactional id " + Text.printable(id))
                        .orElse("producer " + open.writer().producerId()))
                .distinct()
                .map(
                        writer -> "the transaction of " + writer
                                + " may still be committed; if it is aborted, its records are lost"
                                + " unless the application writes them again, which a job restored from a checkpoint may not do")
                .toList();
    }

    @Override
    protected Approval approval() {
        return new Approval().addPending(despiteUnknown(chosen, origin).facts(), List.of());
    }

    @Override
    public SortedMap<String, String> facts() {
        PlanFacts facts = origin.newPlanFacts("transaction abort");
        ends.forEach(open -> facts.put(
                "transaction of producer " + open.writer().producerId() + " in " + open.partition(),
                open.standing() + " from offset " + open.firstOffset() + ", epoch "
                        + open.writer().epoch()));
        return facts.toMap();
    }
}
