// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The topics that an application uses, as reported by a framework such as Spring. This is the input of {@link TopicReconciler#inspect},
 * which inspects those topics and warns of problems such as a missing topic.
 *
 * <pre>{@code
 * TopicUsage usage = TopicUsage.builder().consumes("orders").retries("orders", "orders-again").build();
 * quorate.topics().inspect(usage, Duration.ofSeconds(5)).warnings().forEach(LOGGER::warn);
 * }</pre>
 *
 * <p>Immutable.
 */
public final class TopicUsage {
    private final Set<String> consumed;
    private final Set<String> expanded;
    private final Map<String, String> mainTopics;
    private final Map<String, Integer> streams;

    private TopicUsage(Builder builder) {
        this.consumed = Collections.unmodifiableSet(new TreeSet<>(builder.consumed));
        this.expanded = Collections.unmodifiableSet(new TreeSet<>(builder.expanded));
        this.mainTopics = Map.copyOf(builder.mainTopics);
        this.streams = Collections.unmodifiableMap(new TreeMap<>(builder.streams));
    }

    /** {@return a builder} */
    public static Builder builder() {
        return new Builder();
    }

    Set<String> consumed() {
        return consumed;
    }

    Set<String> expanded() {
        return expanded;
    }

    /** The main topic of each retry or dead-letter topic. */
    Map<String, String> mainTopics() {
        return mainTopics;
    }

    /** Replication factors by application id. */
    Map<String, Integer> streams() {
        return streams;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TopicUsage that && values().equals(that.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    private List<?> values() {
        return List.of(consumed, expanded, mainTopics, streams);
    }

    /** Builds a {@link TopicUsage}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private final Set<String> consumed = new TreeSet<>();
        private final Set<String> expanded = new TreeSet<>();
        private final Map<String, String> mainTopics = new HashMap<>();
        private final Map<String, Integer> streams = new HashMap<>();

        private Builder() {}

        /**
         * Adds a topic that the application reads. Retry and dead-letter topics are recognised by suffixes such as {@code -retry-1000},
         * {@code -dlt} and {@code .DLT}.
         *
         * @param topic the topic name
         * @return this builder
         */
        public Builder consumes(String topic) {
            consumed.add(Objects.requireNonNull(topic, "topic"));
            return this;
        }

        /**
         * Adds a retry or dead-letter topic. Its name does not need to have a recognised suffix.
         *
         * @param mainTopic the topic from which failed records are sent to {@code retryTopic}
         * @param retryTopic the name of the retry or dead-letter topic
         * @return this builder
         */
        public Builder retries(String mainTopic, String retryTopic) {
            mainTopics.put(retryTopic, mainTopic);
            return consumes(mainTopic).consumes(retryTopic);
        }

        /**
         * Adds a Kafka Streams application.
         *
         * @param applicationId its {@code application.id}
         * @param replicationFactor its {@code replication.factor}, or -1 (the Streams default) to use the cluster's default replication
         *     factor
         * @return this builder
         */
        public Builder streams(String applicationId, int replicationFactor) {
            streams.put(Objects.requireNonNull(applicationId, "applicationId"), replicationFactor);
            return this;
        }

        /**
         * Declares that the framework is about to add partitions to a topic. New partitions can stop a Kafka Streams application that reads
         * the topic. The inspection warns about each such application, provided that the principal is authorized to describe the
         * application's group.
         *
         * @param topic the topic name
         * @return this builder
         */
        public Builder addsPartitionsTo(String topic) {
            expanded.add(Objects.requireNonNull(topic, "topic"));
            return this;
        }

        /** {@return the usage} */
        public TopicUsage build() {
            return new TopicUsage(this);
        }
    }
}
