// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.topic.InternalTopics;
import io.quorate.topic.ExistingTopics;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Finds probable mistakes around the topics that an application uses, for {@link TopicInspector}. */
record UsageRules(TopicUsage usage, ClusterState state) {
    private static final Pattern RETRY = Pattern.compile("(?i)(.+?)[-._](retry([-._].*)?|dlt|dlq)");

    /** Where spring-kafka's dead-letter recoverer writes by default; no listener names these. */
    private static final List<String> DEAD_LETTER_SUFFIXES = List.of("-dlt", ".DLT");

    static Set<String> topicsToRead(TopicUsage usage) {
        Set<String> names = new TreeSet<>(usage.consumed());
        usage.consumed().stream()
                .filter(topic -> mainTopic(topic, usage).isEmpty())
                .forEach(topic -> DEAD_LETTER_SUFFIXES.forEach(suffix -> names.add(topic + suffix)));
        return names;
    }

    /** Returns the topic whose failed records this retry or dead-letter topic holds, as declared or as its name suggests. */
    private static Optional<String> mainTopic(String topic, TopicUsage usage) {
        Matcher name = RETRY.matcher(topic);
        return Optional.ofNullable(usage.mainTopics().get(topic))
                .or(() -> name.matches()
                        ? Optional.of(name.group(1)).filter(usage.consumed()::contains)
                        : Optional.empty());
    }

    List<String> missingTopics() {
        return usage.consumed().stream()
                .filter(topic -> state.topic(topic).isEmpty() && gap(topic).isEmpty())
                .toList();
    }

    private Optional<Gap> gap(String topic) {
        return GapSubjects.gapsHidingTopic(state, topic).findFirst();
    }

    List<String> topicWarnings(Map<String, String> nearestNames) {
        List<String> warnings = new ArrayList<>();
        for (String topic : missingTopics()) {
            String nearest = nearestNames.get(topic);
            warnings.add("Topic " + topic + " is consumed, but does not exist. "
                    + (nearest == null ? "Create it, or correct the name." : "Did you mean " + nearest + "?"));
        }
        usage.consumed()
                .forEach(topic -> gap(topic)
                        .ifPresent(gap ->
                                warnings.add("Topic " + topic + " is consumed, but was not verified: " + gap.cause())));
        state.topics()
                .orElse(Map.of())
                .values()
                .forEach(topic -> mainTopic(topic.name(), usage)
                        .flatMap(state::topic)
                        .flatMap(main -> lessDurableWarning(topic, main))
                        .ifPresent(warnings::add));
        return warnings;
    }

    private Optional<String> lessDurableWarning(Topic retry, Topic main) {
        List<String> less = new ArrayList<>();
        if (factor(retry) < factor(main)) {
            less.add("replication factor " + factor(retry) + " instead of " + factor(main));
        }
        // The two fallbacks differ so that an unknown value on either side gives no warning.
        int minIsr = state.minInSyncReplicas(retry.name()).orElse(Integer.MAX_VALUE);
        int ofMain = state.minInSyncReplicas(main.name()).orElse(0);
        if (minIsr < ofMain) {
            less.add(ReplicaChoice.MIN_ISR + " " + minIsr + " instead of " + ofMain);
        }
        return less.isEmpty()
                ? Optional.empty()
                : Optional.of("Topic " + retry.name() + " is less durable than its main topic " + main.name() + " ("
                        + String.join(", ", less)
                        + "), so failed records are the most likely to be lost. Give both topics the same values.");
    }

    private int factor(Topic topic) {
        // A service that reports no replica lists gives 0 for every topic.
        return IntStream.range(0, topic.partitionCount())
                .map(topic::targetReplicationFactor)
                .min()
                .orElse(0);
    }

    /** Warns if the internal topics of a Streams application get, or may get, only one replica although there are several brokers. */
    Optional<String> streamsWarning(String application, int configured, Supplier<OptionalInt> clusterDefault) {
        int brokers = state.brokers().orElse(List.of()).size();
        if (brokers < 2 || configured > 1) {
            return Optional.empty();
        }
        // A configured factor below 1 leaves the choice to the cluster's default.
        OptionalInt factor = configured == 1 ? OptionalInt.of(1) : clusterDefault.get();
        if (factor.orElse(1) > 1) {
            return Optional.empty();
        }
        String cause = configured == 1
                ? "one replica (replication.factor=1)"
                : factor.isPresent()
                        ? "one replica (the cluster's default)"
                        : "the cluster's default replication factor, which was not verified and may be one replica";
        return Optional.of("Streams application " + application + " gives its internal topics " + cause
                + ", so one disk failure would lose its state. Set replication.factor="
                + Math.min(ReplicaChoice.REPLICAS, brokers) + ".");
    }

    TopicPolicies declarations() {
        Map<String, Topic> declarable = new TreeMap<>(state.topics().orElse(Map.of()));
        declarable.keySet().removeIf(InternalTopics::isHiddenByConvention);
        Map<String, TopicPolicy> policies = new TreeMap<>();
        missingTopics().stream()
                .filter(name -> !InternalTopics.isHiddenByConvention(name))
                .forEach(name -> policies.put(
                        name.replace('.', '_'),
                        TopicPolicy.named(name).partitions(1).build()));
        // Kafka takes '.' and '_' for the same, so an existing topic replaces a missing one that differs only in those.
        ExistingTopics.of(state.toBuilder().topics(Observed.present(declarable)).build())
                .policies()
                .policies()
                .forEach(policy -> policies.put(policy.subject().replace('.', '_'), policy));
        TopicPolicies.Builder all = TopicPolicies.builder();
        policies.values().forEach(all::topic);
        return all.build();
    }
}
