// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.internal;

import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.common.Node;

/**
 * Features that only some of the supported kafka-clients versions have. Guard each call of such a member with {@link #isAvailable()}, in
 * the same method. That is enough, because the JVM links a call only when it is first executed.
 *
 * <p>Each constant detects its feature by linking a member that came with it, because the version of a vendor's build is unreliable.
 */
public enum ClientFeature {
    /** Reports brokers that are registered but fenced; since 4.0. */
    FENCED_BROKERS(() -> member(Node::isFenced)),
    /** Lists groups of any type, and names their state; since 4.0. */
    GROUP_STATES(() -> member(ConsumerGroupDescription::groupState)),
    /** Names the listener of a controller; before 4.1 the same is called {@code name()}. */
    VOTER_LISTENERS(() -> member(RaftVoterEndpoint::listener)),
    /** Lists the resources that have configs, such as groups; since 4.1, although groups have configs since 4.0. */
    CONFIG_RESOURCES(() -> new ListConfigResourcesOptions()),
    /** Describes the groups of Kafka Streams with {@code group.protocol=streams}; since 4.1. */
    STREAMS_GROUPS(() -> new DescribeStreamsGroupsOptions()),
    /** Closes a consumer with options; before 4.1, only a timeout can be given. */
    CLOSE_OPTIONS(() -> CloseOptions.timeout(Duration.ZERO));

    private final boolean available;

    ClientFeature(Supplier<Object> reference) {
        this.available = links(reference);
    }

    private static boolean links(Supplier<Object> reference) {
        try {
            return reference.get() != null;
        } catch (LinkageError e) {
            return false;
        }
    }

    private static <T, R> Function<T, R> member(Function<T, R> reference) {
        return reference;
    }

    /** {@return whether the kafka-clients on the class path has this feature} */
    public boolean isAvailable() {
        return available;
    }
}
