// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.problem.Finding.Level;
import io.quorate.problem.HasProblems;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.upgrade.plan.internal.FindingText;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The result of one preflight check. These checks decide whether a plan, such as an upgrade plan, may be executed. A finding that
 * {@linkplain #blocks() blocks} the plan is one of the plan's problems.
 *
 * @param check the check that produced this finding
 * @param severity the severity of the finding
 * @param observations what the check saw, including the observed values
 * @param remedy how to fix the problem. For a check that passed, this text is either advice or empty
 * @param override the caller's reason for overriding the check, if any; recorded when the plan is executed
 */
public record PreflightFinding(
        PreflightCheck check,
        Severity severity,
        List<Observation> observations,
        String remedy,
        Optional<String> override)
        implements Problem {
    /** The severity of a finding. */
    public enum Severity {
        /**
         * The check found no problem. The finding may carry notes, for example about data that the cluster's Kafka release does not report.
         */
        PASSED,
        /** Should be reviewed, but does not block the plan. */
        WARNING,
        /** Blocks the plan unless overridden. Also used when the required data could not be read. */
        FAILED,
        /** Blocks the plan and cannot be overridden, because the upgrade could not succeed. */
        IMPOSSIBLE
    }

    /** Copies the list. */
    public PreflightFinding {
        observations = List.copyOf(observations);
    }

    /** {@return one sentence for each observation, as the JSON has it} */
    public List<String> saw() {
        return observations.stream().map(Observation::line).toList();
    }

    /**
     * {@return why this finding blocks the plan, or would if it had failed} If the check could not read what it needs, this is the kind
     * of that failure. Otherwise it follows from the check.
     */
    @Override
    public Kind kind() {
        return decisiveReadFailure().map(Problem::kind).orElseGet(() -> switch (check) {
            case DATA_LOSS -> Kind.NEEDS_CONSENT;
            case REASSIGNMENTS -> Kind.CONFLICT;
            case CONFIGS -> Kind.INVALID;
            case PATH, JAVA, HOSTS -> Kind.UNSUPPORTED;
            // A release that rules the plan out is unsupported. One that is unknown, or differs between nodes, is a
            // risk.
            case VERSIONS -> severity == Severity.IMPOSSIBLE ? Kind.UNSUPPORTED : Kind.UNSAFE;
            case NODES,
                    MIGRATION,
                    KNOWN_ISSUES,
                    AVAILABILITY,
                    REDUNDANCY,
                    REPLICATION,
                    QUORUM,
                    ELR,
                    DISK,
                    GROUPS,
                    CLIENTS,
                    UNCLEAN_ELECTION,
                    SHUTDOWN,
                    TRAFFIC,
                    ASSUMPTIONS,
                    CLIENT_BREAK,
                    NEXT_START,
                    ANONYMOUS_ACCESS,
                    CIDR_ACLS -> Kind.UNSAFE;
        });
    }

    /** {@return what could not be read if that fails the check, and otherwise the cluster} */
    @Override
    public Subject subject() {
        return decisiveReadFailure().map(Problem::subject).orElseGet(Subject.Cluster::new);
    }

    @Override
    public Optional<Class<? extends Throwable>> errorType() {
        return decisiveReadFailure().flatMap(Problem::errorType);
    }

    private Optional<Problem> decisiveReadFailure() {
        HasProblems failures = this::readFailures;
        return failsIfUnread() ? failures.decisiveProblem() : Optional.empty();
    }

    /** Returns the failed reads that do not block the plan. */
    List<Reason> unverified() {
        return blocks() && failsIfUnread() ? List.of() : readFailures();
    }

    private List<Reason> readFailures() {
        return observations.stream()
                .flatMap(observation -> observation.readFailure().stream())
                .toList();
    }

    /** These two checks list what they could not read beside their failures, but never fail because of it. */
    private boolean failsIfUnread() {
        return check != PreflightCheck.CONFIGS && check != PreflightCheck.NEXT_START;
    }

    /** {@return whether this finding blocks the plan} A failed check blocks the plan if it was not overridden, or cannot be overridden. */
    public boolean blocks() {
        return severity == Severity.IMPOSSIBLE || (severity == Severity.FAILED && override.isEmpty());
    }

    /** {@return the finding as one or more lines of human-readable text} */
    public String describe() {
        return FindingText.forReader(this);
    }

    /** {@return {@code ERROR} if it blocks the plan, {@code INFO} if the check passed, otherwise {@code WARNING}} */
    @Override
    public Level level() {
        return blocks() ? Level.ERROR : severity == Severity.PASSED ? Level.INFO : Level.WARNING;
    }

    @Override
    public String message() {
        return check.id() + ": "
                + (observations.isEmpty()
                        ? severity.name().toLowerCase(Locale.ROOT)
                        : String.join("; ", FindingText.linesForReader(this)));
    }
}
