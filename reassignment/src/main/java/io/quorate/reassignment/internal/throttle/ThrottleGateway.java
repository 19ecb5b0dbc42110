// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.throttle;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Reads and changes the throttle configs of topics and brokers.
 */
public interface ThrottleGateway {
    /** The topic config that lists the replicas throttled as leaders: comma-separated {@code partition:broker} pairs, or {@code *}. */
    String LEADER_REPLICAS = "leader.replication.throttled.replicas";

    /** The topic config that lists the replicas throttled as followers. A follower is throttled only while it is out of sync. */
    String FOLLOWER_REPLICAS = "follower.replication.throttled.replicas";

    /** The config that limits the bytes per second that a broker sends for throttled replicas. */
    String LEADER_RATE = "leader.replication.throttled.rate";

    /** The config that limits the bytes per second that a broker fetches for throttled replicas. */
    String FOLLOWER_RATE = "follower.replication.throttled.rate";

    /** The config that limits the bytes per second that a broker copies from one of its log dirs to another. */
    String LOG_DIR_RATE = "replica.alter.log.dirs.io.max.bytes.per.second";

    /**
     * The maximum length of a config value, in bytes. A longer value terminates the admin client's thread, and the call gets no response.
     */
    int LONGEST_VALUE = Short.MAX_VALUE;

    /**
     * The result of reading throttle configs.
     *
     * @param found the throttle configs that are set directly on each resource that was read. Cluster defaults and static broker configs
     *     are not included
     * @param failed the resources that could not be read, and why
     */
    record Reading(Map<ConfigResource, Map<String, String>> found, Map<ConfigResource, KafkaException> failed) {
        /** Copies the maps. */
        public Reading {
            found = inOrder(found);
            failed = inOrder(failed);
        }

        /** Sorts by resource, because the hash codes of resources differ from process to process. */
        private static <V> Map<ConfigResource, V> inOrder(Map<ConfigResource, V> values) {
            SortedMap<ConfigResource, V> copy =
                    new TreeMap<>(Comparator.comparing(ConfigResource::type).thenComparing(ConfigResource::name));
            copy.putAll(values);
            return Collections.unmodifiableSortedMap(copy);
        }
    }

    /**
     * Reads throttle configs.
     *
     * @param resources topics and brokers; a broker resource with an empty name stands for the cluster-wide defaults
     * @return the values of each resource; a failure to read one resource does not affect the others
     */
    Reading read(Collection<ConfigResource> resources);

    /**
     * Changes throttle configs.
     *
     * @param changes the changes, by resource and key
     * @return the resources whose change was refused or got no answer, and why; a broker that is down does not keep the others from being
     *     changed
     * @throws IllegalArgumentException if a value is longer than {@link #LONGEST_VALUE} bytes; nothing was changed
     * @throws io.quorate.error.KafkaOperationException if the brokers are older than Kafka 2.3; nothing was changed
     */
    Map<ConfigResource, KafkaException> alter(Map<ConfigResource, Map<String, ConfigChange>> changes);

    /**
     * Returns a gateway that reports a warning if Kafka accepts a change but the affected broker does not confirm the change in time.
     *
     * @param warnings receives each warning on the thread that calls {@link #alter}. A warning names the broker and the keys
     * @return a gateway to the same cluster. The default implementation returns this gateway, which reports nothing
     */
    default ThrottleGateway reportingTo(Consumer<String> warnings) {
        return this;
    }
}
