// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.QuorumReplica;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class QuorumReaderTest {
    @Test
    void onlyALeaderWithAMajorityAndNoBrokerIsSuspectedOfANewLog() {
        assertThat(QuorumReader.leadsNoneOf(Set.of(11, 12), quorum(0, List.of())))
                .isTrue();
        assertThat(QuorumReader.leadsNoneOf(Set.of(11, 12), quorum(0, List.of(replica(11, 0)))))
                .isFalse();
        assertThat(QuorumReader.leadsNoneOf(Set.of(), quorum(0, List.of()))).isFalse();
    }

    @Test
    void aDeposedLeaderOnTheSmallSideOfASplitIsNotSuspected() {
        assertThat(QuorumReader.leadsNoneOf(Set.of(12), quorum(360, List.of(replica(11, 0)))))
                .isFalse();
    }

    private static Observed<MetadataQuorum> quorum(int secondsBehind, List<QuorumReplica> observers) {
        return Observed.present(new MetadataQuorum(
                new MetadataQuorum.Leadership(1, 7, 100),
                List.of(replica(1, 0), replica(2, secondsBehind), replica(3, secondsBehind)),
                observers,
                Map.of()));
    }

    private static QuorumReplica replica(int nodeId, int secondsBehind) {
        Optional<Instant> seen = Optional.of(Instant.EPOCH.minusSeconds(secondsBehind));
        return new QuorumReplica(nodeId, Uuid.ZERO_UUID, new QuorumReplica.Progress(100, seen, seen));
    }
}
