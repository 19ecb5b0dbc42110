// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.cluster.Observed;
import io.quorate.group.transaction.OpenTransaction;
import io.quorate.group.transaction.OpenTransaction.Standing;
import io.quorate.group.transaction.TransactionChanges;
import io.quorate.group.transaction.TransactionResult;
import io.quorate.health.bench.WireCluster;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Orders of events that real brokers cannot be made to show on demand. */
class TransactionRacesTest {
    private static final TopicPartition PARTITION = new TopicPartition("topic-00000", 0);
    private static final long PRODUCER = 7;
    private static final String ID = "writer-1";

    private final WireCluster wire;
    private final Admin admin;
    private volatile long firstOffset = 5;
    private volatile long recordTime;
    private volatile Runnable whenTheCoordinatorIsAsked = () -> {};

    TransactionRacesTest() throws IOException {
        wire = new WireCluster(1, 1);
        wire.answerWith(this::answer);
        admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers()));
    }

    @AfterEach
    void close() throws IOException {
        admin.close();
        wire.close();
    }

    @Test
    void oneThatIsCommittedBetweenTwoAnswersDoesNotHang() {
        assertThat(found()).extracting(OpenTransaction::standing).containsExactly(Standing.HANGING);

        whenTheCoordinatorIsAsked = () -> firstOffset = 9;

        assertThat(found()).isEmpty();
    }

    @Test
    void aRecordFromTheFutureDoesNotHideOneThatHangs() {
        recordTime = Long.MAX_VALUE;

        assertThat(found()).extracting(OpenTransaction::standing).containsExactly(Standing.HANGING);
    }

    @Test
    void oneThatBeganToHangAfterThePlanIsNotReportedAsEnded() {
        OpenTransaction planned = new OpenTransaction(
                PARTITION, found().get(0).writer(), Standing.ONGOING, firstOffset, Instant.EPOCH, Set.of());
        TransactionChanges changes = Quorate.using(admin).transactionChanges();

        TransactionResult result = changes.apply(changes.plan(List.of(planned)));

        assertThat(result.ended()).isEmpty();
        assertThat(result.left()).singleElement().asString().contains("changed from ONGOING to HANGING");
    }

    private List<OpenTransaction> found() {
        Observed<List<OpenTransaction>> seen =
                Quorate.using(admin).transactions().observe();
        assertThat(seen.gaps()).isEmpty();
        return seen.value().orElseThrow();
    }

    private Optional<ApiMessage> answer(int nodeId, ApiMessage request) {
        if (request instanceof DescribeProducersRequestData) {
            var producer = new DescribeProducersResponseData.ProducerState()
                    .setProducerId(PRODUCER)
                    .setLastTimestamp(recordTime)
                    .setCurrentTxnStartOffset(firstOffset);
            var partition = new DescribeProducersResponseData.PartitionResponse().setActiveProducers(List.of(producer));
            return Optional.of(new DescribeProducersResponseData()
                    .setTopics(List.of(new DescribeProducersResponseData.TopicResponse()
                            .setName(PARTITION.topic())
                            .setPartitions(List.of(partition)))));
        } else if (request instanceof ListTransactionsRequestData) {
            var listed = new ListTransactionsResponseData.TransactionState()
                    .setTransactionalId(ID)
                    .setProducerId(PRODUCER)
                    .setTransactionState("Ongoing");
            return Optional.of(
                    new ListTransactionsResponseData().setTransactionStates(nodeId == 1 ? List.of(listed) : List.of()));
        } else if (request instanceof DescribeTransactionsRequestData) {
            whenTheCoordinatorIsAsked.run();
            var described = new DescribeTransactionsResponseData.TransactionState()
                    .setTransactionalId(ID)
                    .setProducerId(PRODUCER)
                    .setTransactionState("CompleteCommit");
            return Optional.of(new DescribeTransactionsResponseData().setTransactionStates(List.of(described)));
        }
        RandomCluster.Log log = new RandomCluster.Log(0, firstOffset, 10, false);
        return new RandomAnswers(new RandomCluster(Map.of(PARTITION, log), Map.of(), List.of())).to(nodeId, request);
    }
}
