// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.topic.TopicStep.Create;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * The one rule that chooses the replication factor and {@code min.insync.replicas} of a new topic where its policy does not: three and
 * two, fewer replicas if fewer brokers are usable, and never less than the cluster's defaults. A default that cannot be read might be higher,
 * so it is left alone.
 *
 * @param replicationFactor {@link Create#CLUSTER_DEFAULT} to leave it to the cluster
 * @param minIsr empty if none is added to the declared configs
 */
record ReplicaChoice(int replicationFactor, OptionalInt minIsr) {
    static final String MIN_ISR = "min.insync.replicas";
    static final int REPLICAS = 3;
    static final int IN_SYNC = 2;

    /**
     * What is known about the cluster.
     *
     * @param brokers registered brokers, including stopped and cordoned ones; exact up to {@link #REPLICAS} + 1
     */
    record Defaults(OptionalInt replicationFactor, OptionalInt minIsr, int brokers) {
        static final Defaults UNKNOWN = new Defaults(OptionalInt.empty(), OptionalInt.empty(), 0);
    }

    /** Whether there is something to choose: the replication factor, or the min ISR of a topic that may get three or more replicas. */
    static boolean isNeeded(Create step) {
        return step.replicationFactor() == Create.CHOSEN
                || (!step.configs().containsKey(MIN_ISR)
                        && (step.replicationFactor() == Create.CLUSTER_DEFAULT
                                || step.replicationFactor() >= REPLICAS));
    }

    /**
     * Returns the preferred choice, followed by those to try if the cluster rejects it. A value that nobody declared must not prevent the
     * creation of the topic, but no fallback has fewer replicas than the rules allow.
     */
    static List<ReplicaChoice> inOrder(Create step, Defaults cluster) {
        boolean choosesFactor = step.replicationFactor() == Create.CHOSEN;
        int factor = choosesFactor ? chooseFactor(step, cluster) : step.replicationFactor();
        int effective =
                factor == Create.CLUSTER_DEFAULT ? cluster.replicationFactor().orElse(0) : factor;
        List<ReplicaChoice> choices = new ArrayList<>();
        // Set min ISR 2 only if none is declared, there are enough replicas, and the default is known to be lower.
        if (!step.configs().containsKey(MIN_ISR)
                && effective >= REPLICAS
                && cluster.minIsr().orElse(IN_SYNC) < IN_SYNC) {
            choices.add(new ReplicaChoice(factor, OptionalInt.of(IN_SYNC)));
        }
        choices.add(new ReplicaChoice(factor, OptionalInt.empty()));
        if (choosesFactor && factor != Create.CLUSTER_DEFAULT) {
            // The controller places no replica on a cordoned broker, so it may accept fewer than there are brokers. The
            // default comes after every factor that may exceed it.
            for (int fewer = factor - 1;
                    fewer > cluster.replicationFactor().orElse(1) && fewer >= step.minReplicationFactor();
                    fewer--) {
                choices.add(new ReplicaChoice(fewer, OptionalInt.empty()));
            }
            if (cluster.replicationFactor().orElse(1) >= step.minReplicationFactor()) {
                choices.add(new ReplicaChoice(Create.CLUSTER_DEFAULT, OptionalInt.empty()));
            }
        } else if (choosesFactor && cluster.replicationFactor().isEmpty()) {
            // Brokers before 2.4 do not accept a request for the default replication factor.
            choices.add(new ReplicaChoice(REPLICAS, OptionalInt.empty()));
        }
        return choices;
    }

    private static int chooseFactor(Create step, Defaults cluster) {
        String declared = step.configs().get(MIN_ISR);
        int minIsr = declared == null ? cluster.minIsr().orElse(1) : Integer.parseInt(declared.trim());
        int wanted = Math.max(1, Math.min(Math.max(REPLICAS, minIsr + 1), cluster.brokers()));
        if (cluster.replicationFactor().isEmpty()) {
            // The default is unknown, and may be higher. A default that works cannot exceed the number of brokers, so
            // the wanted factor is used only if it covers every broker.
            return wanted >= cluster.brokers() ? wanted : Create.CLUSTER_DEFAULT;
        }
        int byDefault = cluster.replicationFactor().getAsInt();
        return byDefault > cluster.brokers() ? Create.CLUSTER_DEFAULT : Math.max(wanted, byDefault);
    }

    NewTopic newTopic(Create step) {
        Map<String, String> configs = new HashMap<>(step.configs());
        minIsr.ifPresent(value -> configs.put(MIN_ISR, String.valueOf(value)));
        return new NewTopic(step.topic(), step.partitions(), (short) replicationFactor).configs(configs);
    }

    /** Describes the chosen values, for the step's result; empty text if there is nothing to mention. */
    String describe(Create step, Defaults cluster) {
        List<String> parts = new ArrayList<>();
        if (step.replicationFactor() == Create.CHOSEN) {
            parts.add(
                    replicationFactor == Create.CLUSTER_DEFAULT
                            ? "the cluster's default replication factor"
                            : "replication factor " + replicationFactor);
        }
        if (minIsr.isPresent()) {
            parts.add(MIN_ISR + "=" + minIsr.getAsInt());
        } else if (!step.configs().containsKey(MIN_ISR)
                && cluster.minIsr().isEmpty()
                && isNeeded(step)
                && (replicationFactor >= REPLICAS || replicationFactor == Create.CLUSTER_DEFAULT)) {
            parts.add("the cluster's default " + MIN_ISR + ", which could not be read and may be 1");
        }
        return parts.isEmpty() ? "" : "with " + String.join(" and ", parts);
    }
}
