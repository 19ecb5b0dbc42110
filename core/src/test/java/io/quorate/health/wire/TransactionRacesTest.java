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
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
                PARTITION, found().getFirst().writer(), Standing.ONGOING, firstOffset, Instant.EPOCH, Set.of());
        TransactionChanges changes = Quorate.using(admin).transactionChanges();

        TransactionResult result = changes.apply(changes.plan(List.of(planned)));

        assertThat(result.ended()).isEmpty();
        assertThat(result.left()).singleElement().asString().contains("changed from ONGOING to HANGING");
    }

    @Test
    void aLaterTransactionThatBeginsAfterTheFirstCheckIsNotAborted() {
        List<ApiMessage> fencings = new CopyOnWriteArrayList<>();
        wire.answerWith((nodeId, request) -> {
            if (request instanceof InitProducerIdRequestData) {
                fencings.add(request);
                return Optional.of(new InitProducerIdResponseData());
            }
            Optional<ApiMessage> response = answer(nodeId, request);
            if (response.orElse(null) instanceof DescribeTransactionsResponseData described) {
                var state = described.transactionStates().getFirst().setTransactionState("Ongoing");
                state.topics()
                        .add(new DescribeTransactionsResponseData.TopicData()
                                .setTopic(PARTITION.topic())
                                .setPartitions(List.of(0)));
            }
            return response;
        });
        TransactionChanges changes = Quorate.using(admin).transactionChanges();
        var plan = changes.plan(found());
        assertThat(plan.ends()).extracting(OpenTransaction::standing).containsExactly(Standing.ONGOING);
        whenTheCoordinatorIsAsked = () -> firstOffset = 9;

        TransactionResult result = changes.apply(plan);

        assertThat(fencings).isEmpty();
        assertThat(result.ended()).isEqualTo(plan.ends());
    }

    @Test
    @Tag("sweep")
    void oneWhoseCoordinatorIsOfflineDoesNotHangAlsoIfTheirTopicMayNotBeDescribed() {
        Set<Integer> offline = ConcurrentHashMap.newKeySet();
        wire.answerWith(
                (nodeId, request) -> withHiddenCoordinators(request, offline).or(() -> answer(nodeId, request)));
        assertThat(found()).extracting(OpenTransaction::standing).containsExactly(Standing.HANGING);

        offline.add(coordinatorPartition(ID));
        Quorate quorate = Quorate.connector().callTimeout(Duration.ofSeconds(2)).using(admin);
        Observed<List<OpenTransaction>> seen = quorate.transactions().observe();

        assertThat(seen.orElse(List.of())).extracting(OpenTransaction::standing).containsExactly(Standing.UNKNOWN);
        assertThat(seen.gaps()).singleElement().asString().contains("coordinator is offline");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void coordinatorsThatDoNotAnswerAreNotAskedAgainButTheLeaderIs(boolean staysOpen) {
        AtomicInteger aborts = new AtomicInteger();
        AtomicInteger checks = new AtomicInteger();
        OpenTransaction unknown = new OpenTransaction(
                PARTITION, found().getFirst().writer(), Standing.UNKNOWN, firstOffset, Instant.EPOCH, Set.of());
        wire.answerWith((nodeId, request) -> {
            if (request instanceof DescribeProducersRequestData && checks.incrementAndGet() == 2 && !staysOpen) {
                firstOffset = 9;
            } else if (request instanceof WriteTxnMarkersRequestData) {
                aborts.incrementAndGet();
                var topic = new WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult()
                        .setName(PARTITION.topic())
                        .setPartitions(List.of(new WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult()));
                return Optional.of(new WriteTxnMarkersResponseData()
                        .setMarkers(List.of(new WriteTxnMarkersResponseData.WritableTxnMarkerResult()
                                .setProducerId(PRODUCER)
                                .setTopics(List.of(topic)))));
            } else if (request instanceof ListTransactionsRequestData) {
                return Optional.of(
                        new ListTransactionsResponseData().setErrorCode(Errors.COORDINATOR_NOT_AVAILABLE.code()));
            }
            return answer(nodeId, request);
        });
        // Listings are counted at the client: a broker may read a request of the first one after that has timed out.
        Set<Integer> checksBeforeListings = ConcurrentHashMap.newKeySet();
        Admin watched = WatchedCalls.of(admin, method -> {
            if (method.equals("listTransactions")) {
                checksBeforeListings.add(checks.get());
            }
        });
        TransactionChanges changes = Quorate.connector()
                .callTimeout(Duration.ofSeconds(2))
                .using(watched)
                .transactionChanges();

        TransactionResult result = changes.apply(changes.planDespiteUnknown(List.of(unknown)));

        assertThat(result.ended()).containsExactly(unknown);
        assertThat(aborts).hasValue(staysOpen ? 1 : 0);
        assertThat(checksBeforeListings).containsExactly(1);
    }

    private static int coordinatorPartition(String id) {
        return Utils.abs(id.hashCode()) % 50;
    }

    /** No coordinator knows the producer, and their topic is denied. */
    private Optional<ApiMessage> withHiddenCoordinators(ApiMessage request, Set<Integer> offline) {
        return switch (request) {
            case ListTransactionsRequestData _ -> Optional.of(new ListTransactionsResponseData());
            case DescribeTopicPartitionsRequestData asked
            when asked.topics().getFirst().name().equals("__transaction_state") -> {
                var response = new DescribeTopicPartitionsResponseData();
                response.topics()
                        .add(new DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic()
                                .setName("__transaction_state")
                                .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
                yield Optional.of(response);
            }
            case FindCoordinatorRequestData asked
            when asked.keyType() == 1 -> {
                int port = Integer.parseInt(wire.bootstrapServers().replaceAll(".*:", ""));
                yield Optional.of(new FindCoordinatorResponseData()
                        .setCoordinators(asked.coordinatorKeys().stream()
                                .map(id -> new FindCoordinatorResponseData.Coordinator()
                                        .setKey(id)
                                        .setNodeId(3)
                                        .setHost("127.0.0.1")
                                        .setPort(port)
                                        .setErrorCode(
                                                offline.contains(coordinatorPartition(id))
                                                        ? Errors.COORDINATOR_NOT_AVAILABLE.code()
                                                        : Errors.NONE.code()))
                                .toList()));
            }
            case DescribeTransactionsRequestData asked ->
                Optional.of(new DescribeTransactionsResponseData()
                        .setTransactionStates(asked.transactionalIds().stream()
                                .map(id -> new DescribeTransactionsResponseData.TransactionState()
                                        .setTransactionalId(id)
                                        .setErrorCode(Errors.TRANSACTIONAL_ID_NOT_FOUND.code()))
                                .toList()));
            default -> Optional.empty();
        };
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
