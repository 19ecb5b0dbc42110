// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.result.Finding;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The differences between a declared cluster and the one that runs.
 *
 * @param differences everything that is not as declared
 * @param gaps what could not be seen, so that it may differ as well
 */
public record TopologyDiff(List<Difference> differences, List<Gap> gaps) {
    /** Copies the lists. */
    public TopologyDiff {
        differences = List.copyOf(differences);
        gaps = List.copyOf(gaps);
    }

    /**
     * One thing that is not as declared.
     *
     * @param kind what it is about
     * @param subject which one, such as {@code broker 3}
     * @param declared what the topology says
     * @param live what was seen
     * @param source who set it, for configs
     */
    public record Difference(
            Kind kind, String subject, String declared, String live, Optional<ConfigValue.Source> source)
            implements Finding {
        /**
         * What may differ.
         *
         * <p>Later releases may add constants.
         */
        public enum Kind {
            /** Another cluster. */
            CLUSTER_ID,
            /** A declared broker that is not registered. */
            MISSING_BROKER,
            /** A declared broker that is registered and not alive. */
            FENCED_BROKER,
            /** A registered broker that is not declared. */
            UNEXPECTED_BROKER,
            /** Another rack. */
            RACK,
            /** Another address. */
            ENDPOINT,
            /** Other controllers, or another directory id. */
            VOTERS,
            /** Static in place of dynamic, or the other way round. */
            QUORUM_KIND,
            /** Another value of a config. */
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

        /** {@return an empty string, because either the cluster or the topology may need to change} */
        @Override
        public String remedy() {
            return "";
        }

        /** {@return the difference as a sentence} */
        public String describe() {
            return subject + ": expected " + declared + ", found " + live
                    + source.map(who -> " (" + who + ")").orElse("");
        }
    }

    static TopologyDiff between(ClusterTopology topology, ClusterState live) {
        return new TopologyComparison(topology, live).compare();
    }

    /**
     * Tells whether what runs is what is declared, and everything was seen.
     *
     * @return whether there is neither a difference nor a gap
     */
    public boolean isEmpty() {
        return differences.isEmpty() && gaps.isEmpty();
    }

    /** {@return the comparison as text; a line for each difference and each gap} */
    public String describe() {
        if (isEmpty()) {
            return "The cluster matches the declared topology.";
        }
        return Stream.concat(
                        differences.stream().map(Difference::describe),
                        gaps.stream().map(gap -> "unknown: " + gap.describe()))
                .collect(Collectors.joining(System.lineSeparator()));
    }
}
