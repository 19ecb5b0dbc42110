// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import io.quorate.health.HealthSection;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Clusters that lack some Admin APIs. The managed services are imitations: Apache Kafka with rewritten answers. */
final class ServiceColumns {
    private static final String NODE_APIS =
            "describeLogDirs|describeMetadataQuorum|\\w+PartitionReassignments|electLeaders";

    private ServiceColumns() {}

    static Condition zooKeeper() {
        return new Condition(
                        "zookeeper",
                        "Three real brokers of Kafka 2.6.3 with ZooKeeper. They have no quorum and no topic ids, and other topic defaults than the cutover's target.")
                .notApplicable("unregister")
                .partial("(?i)quorum", "observe")
                .partial("fenced brokers", "sweep-throttles")
                .fails("BY_TIMESTAMP", "restore")
                .notCovered("rolling-restart")
                .refuses("it uses ZooKeeper", "topology")
                .refuses("message.timestamp.after.max.ms", "cutover")
                .refuses("topic ids", "delete-topic")
                .refuses("UNSUPPORTED", "abort-transaction")
                .refuses("(?i)support", "set-password");
    }

    static List<Condition> imitations() {
        return List.of(
                service(
                                "confluent",
                                "Confluent Cloud, imitated: the quorum and log dirs are denied.",
                                call -> call.name().matches("describeLogDirs|describeMetadataQuorum")
                                        ? call.fail(new ClusterAuthorizationException("Cluster authorization failed."))
                                        : call.send(),
                                HealthSection.QUORUM,
                                HealthSection.LOG_DIRS)
                        .partial("log dirs", "sample-traffic")
                        .refuses("log dirs", "throttled-move"),
                service(
                                "msk-serverless",
                                "MSK Serverless, imitated: no log dirs, quorum, reassignments or elections; INVALID_REQUEST for broker configs.",
                                without(
                                        NODE_APIS,
                                        call -> topicConfigsOnly(
                                                call, new InvalidRequestException("Unsupported resource type"))),
                                HealthSection.QUORUM,
                                HealthSection.LOG_DIRS,
                                HealthSection.REASSIGNMENTS,
                                HealthSection.BROKER_CONFIGS,
                                HealthSection.CLUSTER_DEFAULTS)
                        .partial("log dirs", "sample-traffic")
                        .refuses("(?i)unsupported", "throttled-move", "broker-config")
                        .fails("consent to AVAILABILITY is required", "apply-access"),
                service(
                                "event-hubs",
                                "Event Hubs, imitated: the same APIs are missing, and partitions have no replica lists.",
                                without(NODE_APIS, ServiceColumns::eventHubs),
                                HealthSection.QUORUM,
                                HealthSection.LOG_DIRS,
                                HealthSection.REASSIGNMENTS,
                                HealthSection.BROKER_CONFIGS,
                                HealthSection.CLUSTER_DEFAULTS,
                                HealthSection.TOPIC_CONFIGS)
                        .partial("log dirs", "sample-traffic")
                        .refuses("(?i)unsupported|replica", "throttled-move")
                        .partial("replica", "backup", "export")
                        .refuses("replica", "validate-topics", "cutover")
                        .fails("consent to AVAILABILITY is required", "apply-access")
                        .notCovered("start-up", "apply-topics"),
                service(
                                "redpanda",
                                "Redpanda, imitated: no quorum or elections, and `min.insync.replicas` is not reported.",
                                without("describeMetadataQuorum|electLeaders", ServiceColumns::redpanda),
                                HealthSection.QUORUM,
                                HealthSection.TOPIC_CONFIGS)
                        .refuses("(?i)unsupported", "elect-preferred")
                        .refuses("min.insync.replicas", "cutover"),
                new Condition(
                                "unverifiable",
                                "Neither log dirs nor ACLs can be read (imitated), so hidden topics cannot be ruled out. Remedy: `assumeAllTopicsVisible()`, except for moves, which need the log dirs anyway.")
                        .only(row -> Set.of(
                                        "observe",
                                        "health",
                                        "backup",
                                        "restore",
                                        "export",
                                        "decommission",
                                        "unregister",
                                        "durability",
                                        "restart-safety",
                                        "plan-restart",
                                        "plan-upgrade")
                                .contains(row.id))
                        .notCovered("monitor", "cutover", "sweep-throttles", "rolling-restart", "sample-traffic")
                        .each(cell -> {
                            User user = AdminCall.intercept(
                                    cell.fixture().user(), without("describeLogDirs|describeAcls", AdminCall::send));
                            cell.run(user);
                            if (!cell.operation().is(Operation.Trait.JOB)
                                    && !cell.operation().id.equals("observe")) {
                                cell.remedy(() -> {
                                    user.acknowledgesVisibility = true;
                                    user.health.ignoring(HealthSection.LOG_DIRS);
                                    return user;
                                });
                            }
                        })
                        .partial("assumeAllTopicsVisible", "observe", "health", "backup", "export")
                        .refuses(
                                "assumeAllTopicsVisible",
                                "decommission",
                                "unregister",
                                "durability",
                                "restart-safety",
                                "plan-restart",
                                "plan-upgrade"));
    }

    private static Condition service(
            String id, String description, AdminCall.Interceptor answers, HealthSection... missing) {
        return new Condition(id, description)
                .only(row -> !row.is(Operation.Trait.SELF_HOSTED))
                .notCovered("monitor", "probe")
                .notCovered(StartUpRows.SPRING)
                .partial("(?i)quorum", "observe", "health")
                .refuses("(?i)quorum", "restart-safety")
                .each(cell -> {
                    User user = AdminCall.intercept(cell.fixture().user(), answers);
                    cell.run(user);
                    if (cell.operation().id.equals("health")) {
                        cell.remedy(() -> {
                            user.health.ignoring(missing);
                            return user;
                        });
                    }
                });
    }

    private static AdminCall.Interceptor without(String methods, AdminCall.Interceptor others) {
        return call -> call.name().matches(methods)
                ? call.fail(new UnsupportedVersionException("The node does not support " + call.name()))
                : others.answer(call);
    }

    private static Object topicConfigsOnly(AdminCall call, KafkaException error) throws Exception {
        return !call.name().equals("describeConfigs")
                ? call.send()
                : AdminCall.rewrite(
                        call.send(),
                        (key, future) -> ((ConfigResource) key).type() == ConfigResource.Type.BROKER
                                ? AdminCall.failed(error)
                                : future);
    }

    private static Object eventHubs(AdminCall call) throws Exception {
        if (!call.name().equals("describeTopics")) {
            return topicConfigsOnly(call, new UnknownTopicOrPartitionException("Unknown resource"));
        }
        return AdminCall.rewrite(
                call.send(),
                (key, future) -> future.thenApply(value -> {
                    TopicDescription topic = (TopicDescription) value;
                    var partitions = topic.partitions().stream()
                            .map(partition -> new TopicPartitionInfo(
                                    partition.partition(), partition.leader(), List.of(), List.of()))
                            .toList();
                    return new TopicDescription(
                            topic.name(),
                            topic.isInternal(),
                            partitions,
                            topic.authorizedOperations(),
                            topic.topicId());
                }));
    }

    private static Object redpanda(AdminCall call) throws Exception {
        return !call.name().equals("describeConfigs")
                ? call.send()
                : AdminCall.rewrite(
                        call.send(),
                        (key, future) -> future.thenApply(config -> new Config(((Config) config)
                                .entries().stream()
                                        .filter(entry -> !entry.name().equals("min.insync.replicas"))
                                        .toList())));
    }
}
