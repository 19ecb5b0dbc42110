// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.progress;

import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.result.ResultJson;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.result.OperationResult;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The result of an upgrade, a rollback or a finalization (which raises the feature levels or the inter-broker protocol). A run is the
 * execution of an upgrade plan. Every expected outcome is returned as a result; only unexpected failures are thrown.
 *
 * @param outcome how the run ended
 * @param runId the id of the run, unchanged after a resume
 * @param began when the call that produced this result began
 * @param ended when that call ended
 * @param problems why the run stopped, and what to do; empty on success
 * @param changed what this call has changed, whatever earlier calls of the run did. It is {@code NOTHING} if the call has stopped, updated
 *     and started no node, and written nothing to the cluster; its claims, probes and canary topic do not count. It is {@code UNKNOWN} if
 *     the call detached or was fenced during a restart, or if its last change was not confirmed
 * @param caveats what did not stop the run, but needs attention
 * @param timings the duration of each node restart that the call completed, in order
 */
public record UpgradeResult(
        Outcome outcome,
        String runId,
        Instant began,
        Instant ended,
        List<RunProblem> problems,
        OperationResult.Changed changed,
        Caveats caveats,
        List<NodeTiming> timings)
        implements OperationResult {
    /** How a run can end. */
    public enum Outcome {
        /** Every node runs the new release and the cluster was verified. Finalization is a separate call. */
        ROLLED,
        /** Every step of the plan is complete, and the cluster was verified. */
        FINISHED,
        /** Every node runs the previous release and settings again, except for settings that a warning names. The cluster was verified. */
        ROLLED_BACK,
        /**
         * The run could not continue safely. You can repeat the call after fixing the cause, start a plan with corrected settings, or roll
         * back.
         */
        BLOCKED,
        /** The run was aborted, and stopped after completing the restarts in progress. To resume the run, start the same plan again. */
        ABORTED,
        /**
         * This process stopped executing the run without waiting for the restarts in progress. Nodes may be down, so start the same plan
         * again as soon as possible.
         */
        DETACHED,
        /** Another process has taken over the execution of the run. */
        FENCED,
        /**
         * The run was given up with {@code abandon(reason)}, and cannot be resumed. Only the status of a run has this outcome, and never
         * the result of a call.
         */
        ABANDONED
    }

    /**
     * What did not stop a run, but needs attention.
     *
     * @param warnings the sentences for the operator
     * @param unverified the checks that could not be made; most of them are among the warnings too
     */
    public record Caveats(List<String> warnings, List<Problem> unverified) {
        /** No warning, and nothing unverified. */
        public static final Caveats NONE = new Caveats(List.of(), List.of());

        /** Copies the lists. */
        public Caveats {
            warnings = List.copyOf(warnings);
            unverified = List.copyOf(unverified);
        }
    }

    /** Copies the lists. */
    public UpgradeResult {
        problems = List.copyOf(problems);
        timings = List.copyOf(timings);
    }

    /** {@return the duration of the call that produced this result, excluding earlier attempts of the same run} */
    public Duration duration() {
        return Duration.between(began, ended);
    }

    /** {@return whether the outcome is {@code ROLLED}, {@code FINISHED} or {@code ROLLED_BACK}} */
    @Override
    public boolean isSuccess() {
        return outcome == Outcome.ROLLED || outcome == Outcome.FINISHED || outcome == Outcome.ROLLED_BACK;
    }

    /** {@return sentences about troubles that did not stop the run} */
    public List<String> warnings() {
        return caveats.warnings();
    }

    /** {@return what the call could not check, such as the certificate of a controller or the pending edits of a node} */
    @Override
    public List<Problem> unverified() {
        return caveats.unverified();
    }

    @Override
    public String describe() {
        StringBuilder text = new StringBuilder("Run " + runId + ": " + outcome + " after " + Text.elapsed(duration()));
        Repeats.similar(RunProblem.sentencesOf(problems))
                .forEach(reason -> text.append("\n- ").append(Lines.hanging(reason)));
        warnings().forEach(warning -> text.append(Lines.next("warning: " + warning)));
        timings.forEach(timing -> text.append("\n").append(timing.describe()));
        return text.toString();
    }

    /**
     * {@return the result as a JSON object with {@code success}, {@code text}, {@code outcome}, {@code runId}, {@code began},
     * {@code ended}, {@code reasons}, {@code warnings} and {@code timings}} See {@code docs/json.md}.
     */
    @Override
    public String toJson() {
        return JsonWriter.lines(ResultJson.begin(this)
                .put("outcome", outcome.name())
                .put("runId", runId)
                .put("began", began)
                .put("ended", ended)
                .put("reasons", RunProblem.sentencesOf(problems))
                .put("warnings", warnings())
                .put(
                        "timings",
                        JsonParts.array(
                                timings,
                                node -> JsonObject.of("nodeId", node.nodeId())
                                        .put("roll", node.roll())
                                        .put("began", node.began())
                                        .put("stop", node.stop())
                                        .put("rejoin", node.rejoin())
                                        .put("settle", node.settle()))));
    }
}
