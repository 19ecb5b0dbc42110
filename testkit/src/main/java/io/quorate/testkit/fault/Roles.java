// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.fault.internal.Answers;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/**
 * Finds the node that is the active controller, a partition's leader or a group's coordinator, for {@link Target}. Its static methods wait
 * for the admin client's answers for the rest of this package, and throw {@link FaultException} on failure.
 */
final class Roles {
    private static final Duration ANSWER = Duration.ofSeconds(30);
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(5);

    private final Admin admin;

    Roles(TestCluster cluster) {
        this.admin = cluster.admin();
    }

    int activeController() {
        try {
            return get("active controller", admin.describeMetadataQuorum().quorumInfo())
                    .leaderId();
        } catch (FaultException e) {
            if (!(e.getCause() instanceof UnsupportedVersionException)) {
                throw e;
            }
            // A ZooKeeper cluster has no metadata quorum. Its controller is a broker, which describeCluster names.
            return id(
                    "active controller",
                    get("active controller", admin.describeCluster().controller()));
        }
    }

    int leaderOf(TopicPartition partition) {
        return retryUntilFound(() -> leaderNow(partition));
    }

    private int leaderNow(TopicPartition partition) {
        TopicDescription topic = get(
                        "leader of " + partition,
                        admin.describeTopics(List.of(partition.topic())).allTopicNames())
                .get(partition.topic());
        return id(
                "leader of " + partition,
                topic == null
                        ? null
                        : topic.partitions().stream()
                                .filter(info -> info.partition() == partition.partition())
                                .findFirst()
                                .map(info -> info.leader())
                                .orElse(null));
    }

    int coordinatorOf(String groupId) {
        return retryUntilFound(() -> coordinatorNow(groupId));
    }

    /**
     * Repeats a lookup for a few seconds while no node has the role or the error is retriable. Right after a topic was created or a leader
     * was lost, not every broker knows of the change.
     */
    private static int retryUntilFound(IntSupplier role) {
        Time time = Time.system();
        long start = time.nanos();
        while (true) {
            try {
                return role.getAsInt();
            } catch (FaultException e) {
                // An exception without a cause says that no node has the role now.
                boolean isTemporary = e.getCause() == null || e.getCause() instanceof RetriableException;
                if (!isTemporary || time.nanos() - start > RETRY_TIMEOUT.toNanos()) {
                    throw e;
                }
            }
            try {
                time.sleep(Duration.ofMillis(50));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new FaultException("Interrupted while looking for a target", e);
            }
        }
    }

    private int coordinatorNow(String groupId) {
        String what = "coordinator of group " + groupId;
        ConsumerGroupDescription group =
                get(what, admin.describeConsumerGroups(List.of(groupId)).all()).get(groupId);
        return id(what, group == null ? null : group.coordinator());
    }

    private static int id(String what, @Nullable Node node) {
        if (node == null || node.isEmpty()) {
            throw new FaultException(
                    "No fault was injected: there is no " + what + " now. Wait until there is one.", null);
        }
        return node.id();
    }

    private static <T> T get(String what, KafkaFuture<T> answer) {
        return get(what, ANSWER, answer);
    }

    static <T> T get(String what, Duration atMost, KafkaFuture<T> answer) {
        try {
            return new Answers(atMost, FaultException::new).get(what, answer);
        } catch (InterruptedException e) {
            throw interrupted(what, e);
        }
    }

    static Map<String, TopicDescription> topics(Admin admin, Duration atMost) {
        Map<String, TopicDescription> topics = new HashMap<>();
        try {
            new Answers(atMost, FaultException::new)
                    .topics(admin)
                    .forEach((name, answer) -> topics.put(name, get("topic " + name, atMost, answer)));
        } catch (InterruptedException e) {
            throw interrupted("topics", e);
        }
        return topics;
    }

    private static FaultException interrupted(String what, InterruptedException e) {
        Thread.currentThread().interrupt();
        return new FaultException("Interrupted while looking for the " + what, e);
    }
}
