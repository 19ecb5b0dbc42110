// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Clusters that are not at rest. */
final class FaultColumns {
    static final TopicPartition OFFLINE = new TopicPartition("bank-offline", 0);
    private static final TopicPartition MOVING = new TopicPartition("bank-moving", 0);

    private FaultColumns() {}

    static List<Condition> all() {
        return List.of(
                withoutBroker("dead", "Broker 3 got SIGKILL, and is fenced.")
                        .lasting(e -> e.fail(3, e.cluster::kill), FaultColumns::recover)
                        .each(FaultColumns::bootstrapFromAll),
                withoutBroker(
                                "frozen",
                                "Broker 3 got SIGSTOP, and is fenced. It still accepts connections, and is in `bootstrap.servers`.")
                        .lasting(e -> e.fail(3, e.cluster::pause), FaultColumns::recover)
                        .each(FaultColumns::bootstrapFromAll),
                withoutBroker(
                                "offline",
                                "Broker 3 is stopped, with the only replica of a partition that the group reads.")
                        .lasting(
                                e -> {
                                    e.oracle.create(OFFLINE.topic(), Map.of(0, List.of(3)));
                                    e.fail(3, e.cluster::stop);
                                },
                                e -> {
                                    recover(e);
                                    e.oracle.delete(Set.of(OFFLINE.topic()));
                                })
                        .each(cell -> {
                            Fixture f = cell.fixture(); // Kafka accepts no commit from outside while the group has a
                            // member.
                            if (!cell.operation().id.equals("remove-member")) {
                                f.oracle.commit(f.names.group(), OFFLINE, 0);
                            }
                            assertThat(cell.run(cell.fixture().user()).text()).doesNotContain("TimeoutException:");
                        })
                        .partial(OFFLINE.topic(), "lag", "health", "monitor", "backup", "sample-traffic")
                        .refuses(OFFLINE.topic(), "cutover")
                        .fails(OFFLINE.topic(), "decommission"),
                LostColumn.column(),
                new Condition(
                                "moving",
                                "Another tool's throttled reassignment of another topic is in flight, and must stay so.")
                        .lasting(e -> startMove(e, MOVING, List.of(1, 2), 200), e -> {
                            e.oracle.delete(Set.of(MOVING.topic()));
                            e.oracle.set(Oracle.broker(1), "leader.replication.throttled.rate", null);
                        })
                        .each(cell -> {
                            cell.run(cell.fixture().user());
                            assertThat(cell.fixture().oracle.reassignments()).contains(MOVING);
                            assertThat(cell.fixture().oracle.dynamicConfigs())
                                    .filteredOn(entry -> entry.key().contains("throttled"))
                                    .filteredOn(entry ->
                                            !cell.fixture().foreignConfigs.contains(entry))
                                    .hasSize(2);
                        })
                        .refuses("(?i)reassign", "plan-restart", "plan-upgrade", "rolling-restart")
                        .notCovered("throttled-move", "decommission", "durability", "export"));
    }

    private static Condition withoutBroker(String id, String description) {
        return new Condition(id, description)
                .partial("broker 3", "backup", "sweep-throttles", "broker-versions")
                .refuses("shop-orders", "restart-safety")
                .refuses("only 2 brokers.*Start offline brokers", "add-replicas")
                .refuses("DATA_LOSS.*broker 3 is down", "cluster-config")
                .refuses("\\b3\\b", "durability", "plan-restart", "plan-upgrade", "rolling-restart");
    }

    private static void recover(Environment e) throws Exception {
        e.recover(3);
        // A decommission may have cordoned the broker, whose configs could not be read while it was down.
        e.oracle.set(Oracle.broker(3), "cordoned.log.dirs", null);
    }

    private static void bootstrapFromAll(Cell cell) throws Exception {
        Fixture f = cell.fixture();
        Brokers brokers = f.environment.brokers;
        // The probe's producer and consumer would each spend half of its timeout on a frozen broker.
        if (!cell.operation().id.equals("probe")) {
            f.config.put(
                    "bootstrap.servers", String.join(",", brokers.address(3), brokers.address(2), brokers.address(1)));
        }
        f.config.put("request.timeout.ms", 5000);
        f.config.put("metadata.recovery.rebootstrap.trigger.ms", 9500);
        cell.run(f.user());
    }

    /** Replaces the follower by broker 3, and returns the throttle, which lets one batch through in each quota window of 11 seconds. */
    static List<Oracle.DynamicConfig> startMove(
            Environment e, TopicPartition partition, List<Integer> replicas, int batches) throws Exception {
        int leader = replicas.getFirst();
        e.oracle.create(partition.topic(), Map.of(0, replicas));
        new Clients(e.brokers).produce(List.of(partition), batches, 16_000);
        List<Oracle.DynamicConfig> throttle = List.of(
                new Oracle.DynamicConfig(Oracle.broker(leader), "leader.replication.throttled.rate", "1"),
                new Oracle.DynamicConfig(
                        Oracle.topic(partition.topic()), "leader.replication.throttled.replicas", "0:" + leader));
        for (Oracle.DynamicConfig entry : throttle) {
            e.oracle.set(entry.resource(), entry.key(), entry.value());
        }
        e.oracle.startMove(partition, List.of(leader, 3));
        return throttle;
    }
}
