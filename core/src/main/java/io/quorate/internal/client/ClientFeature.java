// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.client;

import io.quorate.cluster.Gap;
import io.quorate.problem.Subject;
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
import org.apache.kafka.clients.admin.UnregisterControllerOptions;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * The features that not every supported version of kafka-clients has, each with the version that introduced it. The application chooses the
 * version, so code calls {@link #isAvailable()} or {@link #require()} before it uses such a feature, and would otherwise fail with a
 * {@code LinkageError}. That check suffices, because the JVM links a call only when the call is first made.
 *
 * <p>Each constant refers to one class or member that came with its feature. The feature is available if that reference can be linked. The
 * jar's version number is used only in messages, because vendors number their builds in their own ways.
 */
public enum ClientFeature {
    /** The endpoints of controllers in the quorum's description. It marks 3.9, the oldest version that Quorate supports. */
    OLDEST("3.9", () -> methodReference(QuorumInfo::nodes)),
    /** Listing brokers that are registered but fenced. */
    FENCED_BROKERS("4.0", () -> methodReference(Node::isFenced)),
    /** Listing groups of every type, and describing share groups and classic groups of any protocol. */
    GROUPS_OF_EVERY_TYPE("4.0", () -> GroupListing.class),
    /** The configs of groups. */
    GROUP_CONFIGS("4.0", () -> ConfigResource.Type.GROUP),
    /** Describing streams groups. */
    STREAMS_GROUPS("4.1", () -> StreamsGroupDescription.class),
    /** Listing the resources of any type that have configs. */
    CONFIG_RESOURCES("4.1", () -> ListConfigResourcesOptions.class),
    /** The listener name of a controller's endpoint as {@code listener()}; earlier versions call it {@code name()}. */
    VOTER_LISTENERS("4.1", () -> methodReference(RaftVoterEndpoint::listener)),
    /** Closing a consumer with {@code CloseOptions}; earlier versions take only a timeout. */
    CLOSE_OPTIONS("4.1", () -> CloseOptions.class),
    /** The option to refuse a reassignment that would change the replication factor. */
    KEPT_REPLICATION_FACTOR("4.1", () -> new AlterPartitionReassignmentsOptions().allowReplicationFactorChange(false)),
    /** The offsets of share groups with their lag; 4.1 reports only the offsets. */
    SHARE_OFFSETS("4.2", () -> SharePartitionOffsetInfo.class),
    /** The racks of group members. */
    MEMBER_RACKS("4.2", () -> methodReference(MemberDescription::rackId)),
    /** Asking a chosen node for its features, instead of any node. */
    NODE_FEATURES("4.2", () -> new DescribeFeaturesOptions().nodeId(0)),
    /** Whether a log dir is cordoned. */
    CORDONED_LOG_DIRS("4.3", () -> methodReference(LogDirDescription::isCordoned)),
    /** Removing the registration of a controller. */
    UNREGISTER_CONTROLLER("4.4", () -> UnregisterControllerOptions.class);

    private final String sinceVersion;
    private final boolean available;

    ClientFeature(String sinceVersion, Supplier<?> reference) {
        this.sinceVersion = sinceVersion;
        this.available = canLink(reference);
    }

    private static boolean canLink(Supplier<?> reference) {
        try {
            return reference.get() != null;
        } catch (LinkageError _) {
            return false;
        }
    }

    /** Gives a method reference a target type, so that a constant can make the JVM link the method without calling it. */
    private static <T, R> Function<T, R> methodReference(Function<T, R> reference) {
        return reference;
    }

    /** Returns whether the kafka-clients on the class path has this feature. */
    public boolean isAvailable() {
        return available;
    }

    /**
     * Checks that the kafka-clients on the class path is supported at all.
     *
     * @throws IllegalStateException if it is older than the version of {@link #OLDEST}
     */
    public static void requireSupportedClient() {
        if (!OLDEST.available) {
            throw new IllegalStateException(
                    "Unsupported kafka-clients: found " + clientVersion() + " on the class path, but "
                            + OLDEST.sinceVersion
                            + " or later is required. Set its version in the build, for example kafka.version with Spring Boot.");
        }
    }

    /** Returns the version that the kafka-clients jar states, for messages. */
    private static String clientVersion() {
        try (InputStream in = Node.class.getResourceAsStream("/kafka/kafka-version.properties")) {
            Properties properties = new Properties();
            if (in != null) {
                properties.load(in);
            }
            return properties.getProperty("version", "another version");
        } catch (IOException _) {
            return "another version";
        }
    }

    /** Throws an {@code UnsupportedVersionException} unless the kafka-clients on the class path has this feature. */
    public void require() {
        if (!available) {
            throw new UnsupportedVersionException(gap(name()).cause());
        }
    }

    /** Returns the gap which reports that the subject could not be read or done, because the client lacks this feature. */
    public Gap gap(Subject subject) {
        return Gap.ofOldClient(subject, sinceVersion, clientVersion());
    }

    /** Like {@link #gap(Subject)}, for a subject that is only words. */
    public Gap gap(String subject) {
        return gap(new Subject.Other(subject));
    }
}
