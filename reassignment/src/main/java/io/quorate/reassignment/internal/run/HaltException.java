// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.error.KafkaOperationException;
import io.quorate.error.RefusedException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Ends a run early. Users never see it: the executors {@linkplain #translate translate} it once the run has ended, because only then is it
 * known whether the cluster is consistent.
 */
public final class HaltException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private static final String CONSISTENT =
            "The cluster is consistent; fix the cause, plan again, and run the new plan.";

    private static final String CONSISTENT_WITHOUT_PLAN =
            "The cluster is consistent; fix the cause, and repeat the call.";

    private final transient List<Problem> problems;

    /** What is wrong with the state in which the cluster is left. */
    private transient List<Problem> warnings = List.of();

    private boolean blind;

    /** Takes the activity that cannot continue. */
    public HaltException(String activity, List<? extends Problem> problems) {
        this(activity, problems, null);
    }

    /** The activity is {@code null} if the whole plan no longer fits the cluster. */
    public HaltException(@Nullable String activity, List<? extends Problem> problems, @Nullable Throwable cause) {
        super(activity, cause);
        this.problems = List.copyOf(problems);
    }

    public static HaltException stalePlan(List<String> changes) {
        return new HaltException(null, problemsOf(Problem.Kind.OUTDATED, changes), null);
    }

    /** Ends a run that could not observe its copies. */
    static HaltException blind(String activity, List<? extends Problem> problems) {
        HaltException halt = new HaltException(activity, problems);
        halt.blind = true;
        return halt;
    }

    /** Returns a problem of the cluster for each sentence. */
    public static List<Problem> problemsOf(Problem.Kind kind, List<String> sentences) {
        return sentences.stream()
                .<Problem>map(sentence -> new Reason(kind, new Subject.Cluster(), sentence, Optional.empty()))
                .toList();
    }

    /** Returns the halt for whatever has ended an activity. One of the public exceptions is returned as it is. */
    public static RuntimeException from(String activity, Throwable error) {
        return switch (error) {
            case HaltException halt -> halt;
            case KafkaOperationException known -> known;
            default ->
                new HaltException(
                        activity, List.of(Reason.causedBy(error, new Subject.Cluster(), describe(error))), error);
        };
    }

    /** Returns a halt that warns of the state of the cluster, instead of calling it consistent. Other failures stay as they are. */
    public static RuntimeException withWarning(RuntimeException failure, String warning) {
        if (!(failure instanceof HaltException halt) || halt.getMessage() == null) {
            return failure;
        }
        HaltException copy = new HaltException(halt.getMessage(), halt.problems, halt.getCause());
        copy.warnings = concat(halt.warnings, problemsOf(Problem.Kind.FAILED, List.of(warning)));
        copy.blind = halt.blind;
        copy.setStackTrace(halt.getStackTrace());
        return copy;
    }

    /** Translates whatever has ended an activity to the exception that users get. */
    public static KafkaOperationException translate(String activity, Throwable error) {
        return switch (error) {
            case HaltException halt -> halt.toPublic(CONSISTENT);
            case KafkaOperationException known -> known;
            default -> translate(activity, from(activity, error));
        };
    }

    /** The same for a call that has no plan. Its reads report gaps, so an error of Kafka is that of a write. */
    public static KafkaOperationException translateWithoutPlan(String activity, RuntimeException error) {
        HaltException halt = error instanceof HaltException own
                ? own
                : new HaltException(
                        activity,
                        List.of(AdminErrors.writeProblem(new Subject.Cluster(), error)
                                .withMessage(describe(error))),
                        error);
        return halt.toPublic(CONSISTENT_WITHOUT_PLAN);
    }

    /** Returns the refusal to start a plan that has problems. */
    public static RefusedException rejectedPlan(List<? extends Problem> problems) {
        return new RefusedException(
                "The plan was rejected, and nothing was changed. "
                        + String.join(
                                " ",
                                Repeats.similar(
                                        problems.stream().map(Problem::message).toList())),
                problems);
    }

    /** Returns the refusal to start a plan that no longer fits the cluster. */
    public static RefusedException refusedStalePlan(List<String> changes) {
        HaltException halt = stalePlan(changes);
        return new RefusedException(halt.describe(CONSISTENT), halt.problems);
    }

    private KafkaOperationException toPublic(String remedy) {
        var translated = new KafkaOperationException(describe(remedy), concat(problems, warnings), getCause());
        translated.setStackTrace(getStackTrace());
        return translated;
    }

    private String describe(String remedy) {
        String reasons = String.join(
                "; ",
                Repeats.similar(problems.stream()
                        .map(Problem::message)
                        .map(Text::withoutPeriod)
                        .toList()));
        if (getMessage() == null) {
            return "Stopped because the plan no longer matches the cluster: " + reasons
                    + ". Plan again and review the new plan.";
        }
        return "Stopped while " + getMessage() + ". " + reasons + ". "
                + (warnings.isEmpty()
                        ? remedy
                        : String.join(
                                        ". ",
                                        warnings.stream().map(Problem::message).toList()) + ".");
    }

    private static String describe(Throwable error) {
        return (error instanceof KafkaException ? "Kafka returned an error: " : "Unexpected error: ") + error;
    }

    private static List<Problem> concat(List<Problem> first, List<Problem> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    boolean isBlind() {
        return blind;
    }

    public List<Problem> problems() {
        return problems;
    }
}
