// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.internal.admin.CreationPreview;
import io.quorate.internal.config.BrokerRelease;
import io.quorate.internal.topic.ReplicaIntake;
import io.quorate.observe.Section;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;

/**
 * The brokers whose cordon keeps an {@link UncleanElection} from putting the chosen replica first. Kafka 4.4 rejects every replica list that
 * names a cordoned broker, even a dead one; see {@link ReplicaIntake}.
 *
 * @param refused the brokers that the controller rejects
 * @param unknown the brokers about which it did not say
 */
record CordonedReplicas(Set<Integer> refused, Set<Integer> unknown) {
    static final CordonedReplicas NONE = new CordonedReplicas(Set.of(), Set.of());

    /** The creation of this topic is only validated. */
    private static final String CHECK_TOPIC = "quorate-cordon-check";

    /** The level of {@code metadata.version} that is called 4.3-IV0. */
    private static final int FIRST_LEVEL_WITH_CORDONS = 30;

    /** Asks about those of the brokers that are not known to have an open log dir. Changes nothing. */
    static CordonedReplicas askController(ElectionReader reader, ClusterState state, Set<Integer> brokers) {
        List<Integer> doubtful = brokers.stream()
                .filter(broker -> ReplicaIntake.of(state, broker) != ReplicaIntake.OPEN)
                .toList();
        if (doubtful.isEmpty() || !supportsCordons(reader)) {
            return NONE;
        }
        Set<Integer> refused = new TreeSet<>();
        Set<Integer> unknown = new TreeSet<>();
        for (int broker : doubtful) {
            Optional<Boolean> isRefused = CreationPreview.refusesBroker(reader.calls(), CHECK_TOPIC, broker);
            if (isRefused.isEmpty()) {
                unknown.add(broker);
            } else if (isRefused.get()) {
                refused.add(broker);
            }
        }
        return new CordonedReplicas(refused, unknown);
    }

    private static boolean supportsCordons(ElectionReader reader) {
        return reader.tryToRead(List.of(), Set.of(Section.FEATURES))
                .filter(read -> BrokerRelease.finalizedMetadataVersion(read.features()) >= FIRST_LEVEL_WITH_CORDONS)
                .isPresent();
    }

    List<Gap> gaps() {
        return unknown.stream()
                .map(broker -> new Gap(
                        new Subject.Part("cordon", new Subject.Broker(broker)),
                        Gap.Category.FAILED,
                        "the controller did not say, which needs CREATE on topic " + CHECK_TOPIC
                                + " and creates nothing. If the broker"
                                + " is cordoned, the election fails on Kafka 4.4, and its result names the way out"))
                .toList();
    }

    /** Explains why the chosen replica cannot be put first beside this cordoned broker, and names the ways out with their costs. */
    static Gap obstacle(UncleanPlanning planning, ElectionPlan.Choice choice, int cordoned) {
        TopicPartition name = choice.partition();
        String wayOut = planning.state().onlineBrokers().contains(cordoned)
                ? "Remove cordoned.log.dirs from its configs, and plan again. It can receive new replicas until you set that config again"
                : "Only that broker can lift its cordon, so start it if its disk is intact. If it is permanently lost, unregister it"
                        + " (Admin.unregisterBroker), and plan again. The election then removes its replica,"
                        + " which you must replace, and the broker no longer counts as in sync for any partition, even if it returns";
        String alternative = planning.startsEmpty(name)
                ? ""
                : ". Or name broker " + planning.firstOnline(name)
                        + ", Kafka's own choice, with planUnclean(Map), which loses the records that this broker lacks";
        return new Gap(
                Gap.Category.FAILED,
                Reason.of(
                        InvalidReplicaAssignmentException.class,
                        new Subject.Partition(name),
                        "broker " + choice.leader()
                                + " must be put first among the replicas, but Kafka rejects a replica list with broker "
                                + cordoned + ", which is cordoned. " + wayOut + alternative));
    }
}
