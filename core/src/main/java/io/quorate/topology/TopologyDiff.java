// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The differences between a topology (the declared layout of a cluster) and the running cluster.
 *
 * @param differences everything that is not as declared
 * @param gaps the state that could not be read, which may hide further differences
 */
public record TopologyDiff(List<Difference> differences, List<Gap> gaps) {
    /** Copies the lists. */
    public TopologyDiff {
        differences = List.copyOf(differences);
        gaps = List.copyOf(gaps);
    }

    /**
     * One difference between the topology and the running cluster.
     *
     * @param kind the kind of difference
     * @param subject the affected resource, such as {@code broker 3}
     * @param declared the declared value
     * @param live the observed value
     * @param source the source of the observed value, if the difference concerns a config
     */
    public record Difference(
            Kind kind, String subject, String declared, String live, Optional<ConfigValue.Source> source)
            implements Finding {
        /**
         * The kind of difference.
         */
        public enum Kind {
            /** The cluster id differs. */
            CLUSTER_ID,
            /** A declared broker that is not registered. */
            MISSING_BROKER,
            /** A declared broker that is registered but fenced. */
            FENCED_BROKER,
            /** A registered broker that is not declared. */
            UNEXPECTED_BROKER,
            /** The rack differs. */
            RACK,
            /** The address differs. */
            ENDPOINT,
            /** The voter set or a voter's directory id differs. */
            VOTERS,
            /** The quorum is static instead of dynamic, or vice versa. */
            QUORUM_KIND,
            /** A config value differs. */
            CONFIG
        }

        /** {@return {@code ERROR}, because any difference means that the cluster does not match the topology} */
        @Override
        public Level level() {
            return Level.ERROR;
        }

        /** {@return the same as {@link #describe()}} */
        @Override
        public String message() {
            return describe();
        }

        /** {@return an empty string, because Quorate cannot tell whether the cluster or the topology should be changed} */
        @Override
        public String remedy() {
            return "";
        }

        /** {@return the difference as a sentence} */
        public String describe() {
            return Text.printable(subject + ": expected " + declared + ", found " + live
                    + source.map(who -> " (" + who + ")").orElse(""));
        }
    }

    static TopologyDiff between(ClusterTopology topology, ClusterState live) {
        return new TopologyComparison(topology, live).compare();
    }

    /** {@return whether the cluster was read completely and matches the topology} */
    public boolean isEmpty() {
        return differences.isEmpty() && gaps.isEmpty();
    }

    /** {@return the comparison as text, with a line for each difference and for each part of the cluster that could not be read} */
    public String describe() {
        if (isEmpty()) {
            return "The cluster matches the declared topology.";
        }
        return Stream.concat(
                        differences.stream().map(Difference::describe),
                        gaps.stream().map(gap -> "unknown: " + gap.describe()))
                .collect(Lines.joining());
    }
}
