// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.observe.ClusterObservationException;
import io.quorate.upgrade.state.RunControl;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Makes the reads that a run cannot continue without, such as the baseline or a feature level. An incomplete read is repeated until the
 * gate timeout, so that one lost response neither ends the run nor lets it decide on partial data. A denied or unsupported read ends the
 * run as {@code BLOCKED} at once, because repeating it cannot help.
 *
 * <p>The run may pause or abort while it waits here, so do not wait between the stop and the start of a node. {@link #tryOnce} never waits.
 */
public final class RequiredReads {
    private final RunContext context;

    public RequiredReads(RunContext context) {
        this.context = context;
    }

    /** Reads the cluster until the given sections of its state are complete. Ends the run if it is not the cluster of the plan. */
    public ClusterState readState(String description, Function<ClusterState, List<Observed<?>>> requiredSections) {
        return read(description, () -> {
            ClusterState state = context.gateway().observe();
            ClusterIdCheck.requireClusterOfPlan(context.plan(), state);
            // A topic that was deleted after it was listed does not matter.
            return Observed.of(
                    state,
                    requiredSections.apply(state).stream()
                            .flatMap(section -> section.gaps().stream())
                            .filter(gap -> gap.category() != Gap.Category.VANISHED)
                            .toList());
        });
    }

    public MetadataQuorum readQuorum() {
        return readState("the metadata quorum", state -> List.of(state.quorum()))
                .quorum()
                .value()
                .orElseThrow();
    }

    /** The finalized level of a feature; 0 if it is not listed, because Kafka omits a feature whose level is 0. */
    public int readFeatureLevel(String feature) {
        return readState("the finalized level of " + feature, state -> List.of(state.features()))
                .features()
                .value()
                .orElseThrow()
                .level(feature)
                .orElse(0);
    }

    /** Repeats a read until it has no gap, and returns its value. The description names the data in messages. */
    public <T> T read(String description, Supplier<Observed<T>> call) {
        Observed<T> last = context.poller()
                .timeout(context.settings().gateTimeout())
                .until(
                        description,
                        () -> pollOnce(description, call),
                        observed -> observed.isComplete()
                                || observed.gaps().stream().anyMatch(gap -> gap.category() == Gap.Category.UNSUPPORTED))
                .last();
        if (!last.isComplete()) {
            throw RunStoppedException.blockedBy(
                            last.gaps().getFirst(),
                            "Could not read " + description + ": "
                                    + last.gaps().getFirst().describe()
                                    + ". Fix that, then repeat the call to continue.")
                    .asFailedRead();
        }
        return last.value().orElseThrow();
    }

    /** Reads once. An incomplete read is a safe point, and is shown as what the run waits for; a complete one clears that again. */
    private <T> Observed<T> pollOnce(String description, Supplier<Observed<T>> call) {
        Observed<T> observed = tryOnce(call);
        RunStoppedException.throwIfDenied(observed.gaps());
        if (!observed.isComplete()) {
            context.signals().pauseOrEndIfRequested(context.tracker());
            context.tracker()
                    .setControl(
                            RunControl.AT_GATE,
                            description + ": " + observed.gaps().getFirst().describe());
        } else if (context.tracker().progress().control() == RunControl.AT_GATE) {
            context.tracker().setControl(RunControl.RUNNING, "");
        }
        return observed;
    }

    /** Reads once, and returns a gap instead of throwing if the cluster cannot be observed at all. */
    public static <T> Observed<T> tryOnce(Supplier<Observed<T>> call) {
        try {
            return call.get();
        } catch (ClusterObservationException e) {
            return Observed.unavailable(e.gap());
        }
    }
}
