// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.AllowedValues;
import io.quorate.internal.config.BrokerRelease;
import io.quorate.internal.config.ConfigType;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.config.TopicOverrides;
import io.quorate.internal.topic.ReplicaIntake;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;

/**
 * Predicts, without asking a broker, whether Apache Kafka would reject a step. The config checks follow Kafka's {@code LogConfig}. A rule
 * of newer releases applies only if the cluster is known to be that new. {@link TopicReport} and {@link ChangePlanning} call it.
 */
final class KafkaLimits {
    /** The first {@code metadata.version} of Kafka 4.1. */
    private static final int KAFKA_4_1 = 26;

    /** {@code QuorumController.MAX_RECORDS_PER_USER_OP}; each new partition is one record. */
    private static final int MAX_RECORDS_PER_OPERATION = 10_000;

    private static final Set<String> GONE_BY_4_1 =
            Set.of("message.downconversion.enable", "message.format.version", "message.timestamp.difference.max.ms");

    private final ClusterState state;
    private final boolean isAtLeastKafka41;

    KafkaLimits(ClusterState state) {
        this.state = state;
        this.isAtLeastKafka41 = BrokerRelease.finalizedMetadataVersion(state.features()) >= KAFKA_4_1;
    }

    Optional<Reason> rejection(TopicStep step) {
        List<String> problems = new ArrayList<>();
        Optional<String> tooFewBrokers = Optional.empty();
        switch (step) {
            case TopicStep.Create creation -> {
                tooFewBrokers = tooFewBrokersProblem(creation.replicationFactor());
                tooFewBrokers.ifPresent(problems::add);
                problems.addAll(configProblems(creation.configs(), creation.configs()));
            }
            case TopicStep.GrowPartitions growth -> {
                int added = growth.to() - growth.from();
                if (added > MAX_RECORDS_PER_OPERATION) {
                    problems.add("the controller adds at most " + MAX_RECORDS_PER_OPERATION
                            + " partitions in one operation, not " + added);
                }
                tooFewBrokers = state.topic(step.topic())
                        .map(KafkaLimits::replicationFactor)
                        .flatMap(this::tooFewBrokersProblem);
                tooFewBrokers.ifPresent(problems::add);
            }
            case TopicStep.AlterConfigs alteration -> {
                Map<String, String> overrides = TopicOverrides.of(state, step.topic());
                boolean wasTiered = EffectiveConfigs.of(overrides).isTiered();
                overrides.keySet().removeAll(alteration.removed());
                overrides.putAll(alteration.set());
                problems.addAll(configProblems(alteration.set(), overrides));
                EffectiveConfigs after = EffectiveConfigs.of(overrides);
                if (wasTiered && !after.isTiered() && !after.is("remote.log.delete.on.disable", "true")) {
                    problems.add("disabling tiered storage needs remote.log.delete.on.disable=true");
                }
            }
            case TopicStep.ChangeReplicationFactor _ -> {}
        }
        return problems.isEmpty()
                ? Optional.empty()
                : Optional.of(Reason.of(
                        tooFewBrokers.isPresent()
                                ? InvalidReplicationFactorException.class
                                : InvalidConfigurationException.class,
                        new Subject.Topic(step.topic()),
                        String.join("; ", problems)));
    }

    private static int replicationFactor(Topic topic) {
        return topic.targetReplicationFactor(0);
    }

    /** The controller also places replicas on stopped brokers, which clients cannot list before Kafka 4.0. */
    private Optional<String> tooFewBrokersProblem(int factor) {
        int brokers = ReplicaIntake.brokers(state, ReplicaIntake::isCountedByController)
                .size();
        return state.brokers().isComplete() && factor > brokers
                ? Optional.of("replication factor " + factor + " needs " + factor + " brokers, found " + brokers
                        + (brokers < state.brokers().orElse(List.of()).size() ? " without a cordon" : ""))
                : Optional.empty();
    }

    private List<String> configProblems(Map<String, String> written, Map<String, String> overrides) {
        List<String> problems = new ArrayList<>();
        new TreeMap<>(written)
                .forEach((key, value) -> keyProblem(key)
                        .or(() -> ConfigType.problem(key, value))
                        .or(() -> allowedValueProblem(key, value.trim()))
                        .or(() -> rangeProblem(key, value.trim()))
                        .ifPresent(problems::add));
        EffectiveConfigs all = EffectiveConfigs.of(overrides);
        exceedsBoundProblem(all, "min.compaction.lag.ms", "max.compaction.lag.ms")
                .ifPresent(problems::add);
        if (all.isTiered()) {
            if (all.compacts()) {
                problems.add("a topic with tiered storage cannot be compacted");
            }
            exceedsBoundProblem(all, "local.retention.ms", "retention.ms").ifPresent(problems::add);
            exceedsBoundProblem(all, "local.retention.bytes", "retention.bytes").ifPresent(problems::add);
        }
        return problems;
    }

    private static Optional<String> exceedsBoundProblem(EffectiveConfigs configs, String key, String bound) {
        return configs.limit(key).orElse(0) > configs.limit(bound).orElse(EffectiveConfigs.UNLIMITED)
                ? Optional.of(key + " must not exceed " + bound)
                : Optional.empty();
    }

    /** A name that is far from all known ones may belong to a vendor or a later release. */
    private Optional<String> keyProblem(String key) {
        if (isAtLeastKafka41 && GONE_BY_4_1.contains(key)) {
            return Optional.of(key + " was removed in Kafka 4");
        }
        return ConfigType.knownKeys().contains(key)
                ? Optional.empty()
                : TopicKeys.nearest(key).map(near -> "unknown config " + key + "; did you mean " + near + "?");
    }

    private static Optional<String> allowedValueProblem(String key, String value) {
        List<String> words = AllowedValues.of(key);
        Stream<String> given =
                ConfigType.of(key) == ConfigType.SET ? ConfigType.listEntries(value).stream() : Stream.of(value);
        return words.isEmpty() || given.allMatch(words::contains)
                ? Optional.empty()
                : Optional.of(key + " must be one of " + words + ", not '" + value + "'");
    }

    Optional<String> rangeProblem(String key, String value) {
        if (ConfigType.of(key) == ConfigType.DECIMAL) {
            double ratio = Double.parseDouble(value);
            return ratio < 0 || ratio > 1
                    ? Optional.of(key + " must be between 0 and 1, not " + value)
                    : Optional.empty();
        }
        if (ConfigType.of(key) != ConfigType.INTEGER) {
            return Optional.empty();
        }
        long number = Long.parseLong(value);
        // The gzip level is -1 (the default) or 1 to 9, so 0 is invalid although it is within the range.
        if (number < minimum(key) || (number == 0 && key.equals("compression.gzip.level"))) {
            return Optional.of(key + " must be at least " + (number == 0 ? Math.max(1, minimum(key)) : minimum(key))
                    + ", not " + value);
        }
        return number > maximum(key)
                ? Optional.of(key + " must be at most " + maximum(key) + ", not " + value)
                : Optional.empty();
    }

    private long minimum(String key) {
        return switch (key) {
            case "retention.bytes" -> Long.MIN_VALUE;
            case "compression.zstd.level" -> -131_072;
            case "local.retention.ms", "local.retention.bytes" -> -2;
            case "retention.ms", "compression.gzip.level", "remote.copy.lag.ms", "remote.copy.lag.bytes" -> -1;
            case "segment.ms",
                    "max.compaction.lag.ms",
                    "min.insync.replicas",
                    "compression.lz4.level",
                    "max.decompressed.message.bytes" -> 1;
            case "flush.messages" -> isAtLeastKafka41 ? 1 : 0;
            case "segment.index.bytes" -> isAtLeastKafka41 ? 4 : 0;
            case "segment.bytes" -> isAtLeastKafka41 ? 1024 * 1024 : 14;
            default -> 0;
        };
    }

    private static long maximum(String key) {
        return switch (key) {
            case "compression.gzip.level" -> 9;
            case "compression.lz4.level" -> 17;
            case "compression.zstd.level" -> 22;
            case "max.decompressed.message.bytes" -> Integer.MAX_VALUE - 8;
            case "segment.bytes",
                    "segment.index.bytes",
                    "index.interval.bytes",
                    "max.message.bytes",
                    "min.insync.replicas" -> Integer.MAX_VALUE;
            default -> Long.MAX_VALUE;
        };
    }
}
