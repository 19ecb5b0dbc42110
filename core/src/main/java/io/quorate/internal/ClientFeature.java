// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.cluster.Gap;
import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AlterPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.DescribeFeaturesOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * What not every supported kafka-clients can do, and since when. A call of such a feature stands behind
 * {@link #isAvailable()}: the JVM links a call when it is first made, so it needs nothing else.
 *
 * <p>Each constant refers to one member that came with its feature. Whether the client has it is found out by linking that
 * reference, since the version of a vendor's build says little.
 */
public enum ClientFeature {
    /** Tells where controllers listen. Nothing here works without it: 3.9 is the oldest line that is supported. */
    OLDEST("3.9", () -> member(QuorumInfo::nodes)),
    /** Asks for brokers that are registered and fenced. */
    FENCED_BROKERS("4.0", () -> member(Node::isFenced)),
    /** Lists groups of every type, and describes classic ones of any protocol and share groups. */
    GROUPS_OF_EVERY_TYPE("4.0", () -> GroupListing.class),
    /** Knows that groups have configs. */
    GROUP_CONFIGS("4.0", () -> ConfigResource.Type.GROUP),
    /** Describes streams groups. */
    STREAMS_GROUPS("4.1", () -> StreamsGroupDescription.class),
    /** Names the things that have configs, whatever they are. */
    CONFIG_RESOURCES("4.1", () -> ListConfigResourcesOptions.class),
    /** Names the listener of a controller; before, the same is called {@code name()}. */
    VOTER_LISTENERS("4.1", () -> member(RaftVoterEndpoint::listener)),
    /** Closes a consumer with options; before, there is only the time it may take. */
    CLOSE_OPTIONS("4.1", () -> CloseOptions.class),
    /** Refuses a reassignment that would change how many replicas there are. */
    KEPT_REPLICATION_FACTOR("4.1", () -> new AlterPartitionReassignmentsOptions().allowReplicationFactorChange(false)),
    /** Tells where share groups are, and how far behind; 4.1 can only say where. */
    SHARE_OFFSETS("4.2", () -> SharePartitionOffsetInfo.class),
    /** Tells the racks of members of groups. */
    MEMBER_RACKS("4.2", () -> member(MemberDescription::rackId)),
    /** Asks one node for its features, and not any. */
    NODE_FEATURES("4.2", () -> new DescribeFeaturesOptions().nodeId(0)),
    /** Tells which log dirs are cordoned. */
    CORDONED_LOG_DIRS("4.3", () -> member(LogDirDescription::isCordoned));

    private final String since;
    private final boolean available;

    ClientFeature(String since, Supplier<?> reference) {
        this.since = since;
        this.available = links(reference);
    }

    private static boolean links(Supplier<?> reference) {
        try {
            return reference.get() != null;
        } catch (LinkageError e) {
            return false;
        }
    }

    private static <T, R> Function<T, R> member(Function<T, R> reference) {
        return reference;
    }

    /** Tells whether the kafka-clients on the class path has it. */
    public boolean isAvailable() {
        return available;
    }

    /**
     * Refuses to work with a client that is older than all of this.
     *
     * @throws IllegalStateException if it is
     */
    public static void demandOldest() {
        if (!OLDEST.available) {
            throw new IllegalStateException(
                    "Unsupported kafka-clients: found " + version() + " on the class path, but " + OLDEST.since
                            + " or later is required. Set its version in the build, for example kafka.version with Spring Boot.");
        }
    }

    /** What a jar says of itself; vendors have numbers of their own. */
    private static String version() {
        try (InputStream in = Node.class.getResourceAsStream("/kafka/kafka-version.properties")) {
            Properties properties = new Properties();
            if (in != null) {
                properties.load(in);
            }
            return properties.getProperty("version", "another version");
        } catch (IOException e) {
            return "another version";
        }
    }

    /** Throws unless the kafka-clients on the class path has it. */
    public void require() {
        if (!available) {
            throw new UnsupportedVersionException(gap(name()).cause());
        }
    }

    /** Returns the gap that is left without it. */
    public Gap gap(String subject) {
        return Gap.ofOldClient(subject, since, version());
    }
}
