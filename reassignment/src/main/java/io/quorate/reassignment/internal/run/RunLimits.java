// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonTree;
import io.quorate.reassignment.internal.admission.MoveOrder;
import io.quorate.reassignment.internal.admission.Slots;
import java.util.Comparator;
import java.util.Optional;

/**
 * The settings of {@code AdmissionLimits} as the caller chose them. A limit that is empty has its default. The journal keeps them as a part
 * of {@link RunRates}.
 */
public record RunLimits(
        Optional<Integer> replicasIntoBroker,
        Optional<Integer> replicasOutOfBroker,
        Optional<Integer> partitionsInFlight,
        Optional<Long> bytesIntoBroker,
        Optional<Integer> startsPerSecond,
        boolean allReplicasAtOnce,
        boolean largeFirst,
        boolean oneTopicAtATime) {
    public static final RunLimits DEFAULTS = new RunLimits(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false,
            false,
            false);

    static RunLimits read(JsonTree json) {
        return new RunLimits(
                json.optional("replicasIntoBroker", JsonTree::integer),
                json.optional("replicasOutOfBroker", JsonTree::integer),
                json.optional("partitionsInFlight", JsonTree::integer),
                json.optional("bytesIntoBroker", JsonTree::number),
                json.optional("startsPerSecond", JsonTree::integer),
                isTrue(json.get("allReplicasAtOnce")),
                isTrue(json.get("largeFirst")),
                isTrue(json.get("oneTopicAtATime")));
    }

    private static boolean isTrue(JsonTree json) {
        return json.isPresent() && json.valueAs(Boolean.class);
    }

    JsonObject toJson() {
        return new JsonObject()
                .put("replicasIntoBroker", replicasIntoBroker)
                .put("replicasOutOfBroker", replicasOutOfBroker)
                .put("partitionsInFlight", partitionsInFlight)
                .put("bytesIntoBroker", bytesIntoBroker)
                .put("startsPerSecond", startsPerSecond)
                .put("allReplicasAtOnce", allReplicasAtOnce)
                .put("largeFirst", largeFirst)
                .put("oneTopicAtATime", oneTopicAtATime);
    }

    RunLimits withPartitionsInFlight(int partitions) {
        return new RunLimits(
                replicasIntoBroker,
                replicasOutOfBroker,
                Optional.of(partitions),
                bytesIntoBroker,
                startsPerSecond,
                allReplicasAtOnce,
                largeFirst,
                oneTopicAtATime);
    }

    Slots slots() {
        return new Slots(
                perBroker(replicasIntoBroker),
                perBroker(replicasOutOfBroker),
                partitionsInFlight.orElse(500),
                partitionsInFlight.orElse(2_000),
                bytesIntoBroker.orElse(Long.MAX_VALUE));
    }

    private static Slots.PerBroker perBroker(Optional<Integer> replicas) {
        return new Slots.PerBroker(replicas.orElse(20), replicas.isPresent());
    }

    int mostStartsPerSecond() {
        return startsPerSecond.orElse(1_000);
    }

    MoveOrder.Policy order() {
        Comparator<Long> bySize = largeFirst ? Comparator.reverseOrder() : Comparator.naturalOrder();
        return new MoveOrder.Policy(bySize, oneTopicAtATime);
    }

    /**
     * What one process says about the limits. What it leaves open comes from the process before it, or from the defaults.
     *
     * @param all replaces all earlier limits
     * @param partitionsInFlight replaces only this limit
     */
    public record Choice(Optional<RunLimits> all, Optional<Integer> partitionsInFlight) {
        public static final Choice NONE = new Choice(Optional.empty(), Optional.empty());

        public static Choice of(RunLimits all) {
            return new Choice(Optional.of(all), Optional.empty());
        }

        public Choice withPartitionsInFlight(int partitions) {
            return new Choice(all, Optional.of(partitions));
        }

        Choice orElse(Choice earlier) {
            return all.isPresent() ? this : new Choice(Optional.of(earlier.limits()), partitionsInFlight);
        }

        public RunLimits limits() {
            RunLimits others = all.orElse(DEFAULTS);
            return partitionsInFlight.map(others::withPartitionsInFlight).orElse(others);
        }
    }
}
