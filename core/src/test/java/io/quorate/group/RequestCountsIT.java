// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static io.quorate.group.GroupChangesCases.commit;
import static io.quorate.group.GroupChangesCases.committed;
import static io.quorate.group.GroupChangesCases.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.fixture.Requests;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.KafkaTest;
import io.quorate.testkit.junit.KafkaTopic;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.apply.RecordDeletion;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/**
 * Holds the number of requests that small jobs send to one broker. {@code Admin} needs two to describe topics, and looks up the coordinator
 * anew for each call about groups. The class has its own cluster, because each type of group in it adds requests to a deletion.
 */
@KafkaTest(nodes = 1)
class RequestCountsIT {
    private record Cost(long requests, Set<Object> describedTopics) {}

    @Test
    void theLatestOffsetsTakeOneDescriptionAndOneLookup(TestCluster cluster, @KafkaTopic String topic) {
        Cost cost = costOf(
                cluster,
                quorate -> assertThat(quorate.topicOperations().latestOffsets(topic))
                        .isEqualTo(Map.of(0, 0L)));

        assertThat(cost.requests()).isEqualTo(3);
    }

    @Test
    void theLagOfAGroupReadsEachThingOnce(TestCluster cluster, @KafkaTopic String topic) throws Exception {
        write(cluster, topic, 10);
        commit(cluster, topic, new TopicPartition(topic, 0), 3);

        Cost cost = costOf(
                cluster,
                quorate -> assertThat(
                                quorate.groups().observe(topic).orElseThrow().lag())
                        .contains(new LagSum(7, 0, 0, 0, 0)));

        assertThat(cost.requests()).isEqualTo(11);
    }

    @Test
    void aResetReadsEachThingOnceForThePlanAndOnceBeforeTheWrite(TestCluster cluster, @KafkaTopic String topic)
            throws Exception {
        write(cluster, topic, 10);
        TopicPartition partition = new TopicPartition(topic, 0);
        commit(cluster, topic, partition, 3);
        ResetRequest request =
                ResetRequest.builder(topic, new ResetTarget.Shift(1)).build();

        Cost cost = costOf(
                cluster,
                quorate -> quorate.groupChanges()
                        .apply(quorate.groupChanges().plan(request))
                        .requireSuccess());

        assertThat(committed(cluster, topic)).containsEntry(partition, 5L);
        assertThat(cost.requests()).isEqualTo(25);
    }

    @Test
    void aDeletionThatMovesAReaderSharesItsReads(TestCluster cluster, @KafkaTopic String topic) throws Exception {
        write(cluster, topic, 10);
        TopicPartition partition = new TopicPartition(topic, 0);
        commit(cluster, topic, partition, 0);
        AtomicLong cut = new AtomicLong();

        Cost cost = costOf(cluster, quorate -> {
            RecordDeletion deletion = quorate.recordDeletion();
            deletion.apply(
                            deletion.plan(Map.of(partition, cut.addAndGet(2))),
                            new TopicConsent(topic, Risk.DATA_LOSS),
                            new TopicConsent(topic, Risk.SKIPPED_RECORDS))
                    .requireSuccess();
        });

        assertThat(committed(cluster, topic)).containsEntry(partition, 4L);
        assertThat(cost.requests()).isEqualTo(45);
    }

    @Test
    void aShareGroupMakesNoJobDescribeOtherTopics(
            TestCluster cluster, @KafkaTopic String queue, @KafkaTopic String other) throws Exception {
        DeletedGroupCases.createShareGroup(cluster, queue, queue);
        try {
            Cost lag = costOf(
                    cluster,
                    quorate ->
                            assertThat(quorate.groups().observe(queue).gaps()).isEmpty());
            Cost purge = costOf(
                    cluster,
                    quorate -> assertThat(quorate.recordDeletion()
                                    .planPurge(other)
                                    .groups()
                                    .gaps())
                            .isEmpty());

            assertThat(lag.describedTopics()).contains(queue).doesNotContain(other);
            assertThat(purge.describedTopics()).contains(other).doesNotContain(queue);
            assertThat(lag.requests()).isEqualTo(15);
        } finally {
            cluster.admin().deleteShareGroups(List.of(queue)).all().get();
        }
    }

    /** Runs the job twice and measures the second run, for which the client is connected and knows the leaders. */
    private static Cost costOf(TestCluster cluster, Consumer<Quorate> job) {
        try (Admin admin = Admin.create(cluster.clientConfig())) {
            Set<Object> described = ConcurrentHashMap.newKeySet();
            Quorate quorate = Quorate.using((Admin) Proxy.newProxyInstance(
                    Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (_, method, arguments) -> {
                        if (method.getName().equals("describeTopics") && arguments[0] instanceof Collection<?> names) {
                            described.addAll(names);
                        }
                        return method.invoke(admin, arguments);
                    }));
            job.accept(quorate);
            described.clear();
            long before = Requests.sentBy(admin);
            job.accept(quorate);
            return new Cost(Requests.sentBy(admin) - before, described);
        }
    }
}
