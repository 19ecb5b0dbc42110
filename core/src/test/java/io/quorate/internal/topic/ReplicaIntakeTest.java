// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaIntakeTest {
    private static LogDir dir(String kind) {
        return new LogDir(
                "/" + kind,
                Optional.of("broken").filter(_ -> kind.equals("failed")),
                Optional.empty(),
                kind.equals("cordoned"),
                Map.of());
    }

    private static ClusterState.Builder brokerOneOnlineAndTwoFenced() {
        Endpoint endpoint = new Endpoint("localhost", 9092);
        return ClusterState.builder("cluster", Instant.EPOCH)
                .brokers(Observed.present(
                        List.of(new Broker(1, endpoint, null, false), new Broker(2, endpoint, null, true))));
    }

    @ParameterizedTest
    @CsvSource({
        "1, open, OPEN, true, true",
        "1, cordoned failed open, OPEN, true, true",
        "1, cordoned, CORDONED, false, false",
        "1, cordoned failed, CORDONED, false, false",
        "1, failed, DISKS_FAILED, false, false",
        "3, open, UNANSWERED, false, true"
    })
    void anOnlineBrokerNeedsOneLogDirThatWorksAndIsNotCordoned(
            int reporter, String dirs, ReplicaIntake expected, boolean mayBeChosen, boolean isPossible) {
        ClusterState state = brokerOneOnlineAndTwoFenced()
                .logDirs(Observed.present(Map.of(
                        reporter,
                        Stream.of(dirs.split(" ")).map(ReplicaIntakeTest::dir).toList())))
                .build();

        assertThat(ReplicaIntake.of(state, 1)).isEqualTo(expected);
        assertThat(expected.mayBeChosen()).isEqualTo(mayBeChosen);
        assertThat(expected.isPossible()).isEqualTo(isPossible);
    }

    @Test
    void withoutLogDirsOnlyTheBrokersThatAreNotOnlineAreLeftOut() {
        ClusterState state = brokerOneOnlineAndTwoFenced().build();

        assertThat(ReplicaIntake.brokers(state, ReplicaIntake::mayBeChosen)).containsExactly(1);
        assertThat(ReplicaIntake.of(state, 2)).isEqualTo(ReplicaIntake.OFFLINE);
        assertThat(ReplicaIntake.of(state, 3)).isEqualTo(ReplicaIntake.OFFLINE);
    }

    @Test
    void onlyTheRejectionOfACordonNamesABroker() {
        String cordon = "The manual partition assignment includes broker 13, but all its log directories are cordoned.";

        assertThat(ReplicaIntake.cordonedBrokerIn(new InvalidReplicaAssignmentException(cordon)))
                .hasValue(13);
        assertThat(ReplicaIntake.cordonedBrokerIn(new KafkaException(cordon))).isEmpty();
        assertThat(ReplicaIntake.cordonedBrokerIn(new InvalidReplicaAssignmentException(
                        "The manual partition assignment includes broker 13, but no such broker is registered.")))
                .isEmpty();
    }
}
