// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.internal.text.Reasons;
import io.quorate.observe.ClusterObservationException;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.RunControl;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads that a run cannot continue without. A transient failure is waited out; a denied or unsupported call ends the run at once. */
public final class RequiredReads {
    private final RunContext context;

    public RequiredReads(RunContext context) {
        this.context = context;
    }

    /** A state in which the given sections are complete. */
    public ClusterState state(String what, Function<ClusterState, List<Observed<?>>> sections) {
        return read(what, () -> {
            ClusterState state = context.gateway().observe();
            ClusterIdCheck.haltIfOther(context.plan(), state);
            // A topic that was deleted after it was listed does not matter.
            return Observed.of(
                    state,
                    sections.apply(state).stream()
                            .flatMap(section -> section.gaps().stream())
                            .filter(gap -> gap.kind() != Gap.Kind.VANISHED)
                            .toList());
        });
    }

    public MetadataQuorum quorum() {
        return state("the metadata quorum", state -> List.of(state.quorum()))
                .quorum()
                .value()
                .orElseThrow();
    }

    /** Kafka omits a feature whose level is 0. */
    public int level(String feature) {
        return state("the finalized level of " + feature, state -> List.of(state.features()))
                .features()
                .value()
                .orElseThrow()
                .level(feature)
                .orElse(0);
    }

    public <T> T read(String what, Supplier<Observed<T>> call) {
        Observed<T> last = context.poller()
                .timeout(context.settings().gateTimeout())
                .until(
                        what,
                        () -> poll(what, call),
                        seen -> seen.isComplete()
                                || seen.gaps().stream().anyMatch(gap -> gap.kind() == Gap.Kind.UNSUPPORTED))
                .last();
        if (!last.isComplete()) {
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    Reasons.from(
                            "Could not read " + what + ": " + last.gaps().get(0).describe()
                                    + ". Fix that, then repeat the call to continue.",
                            last.gaps().get(0).cause()));
        }
        return last.value().orElseThrow();
    }

    private <T> Observed<T> poll(String what, Supplier<Observed<T>> call) {
        Observed<T> seen = attempt(call);
        RunStoppedException.ifDenied(seen.gaps());
        if (!seen.isComplete()) {
            context.signals().safePoint(context.tracker());
            context.tracker()
                    .control(
                            RunControl.AT_GATE, what + ": " + seen.gaps().get(0).describe());
        } else if (context.tracker().progress().control() == RunControl.AT_GATE) {
            context.tracker().control(RunControl.RUNNING, "");
        }
        return seen;
    }

    /** Turns the failure of a whole read into a gap. */
    public static <T> Observed<T> attempt(Supplier<Observed<T>> call) {
        try {
            return call.get();
        } catch (ClusterObservationException e) {
            return Observed.unavailable(e.gap());
        }
    }
}
