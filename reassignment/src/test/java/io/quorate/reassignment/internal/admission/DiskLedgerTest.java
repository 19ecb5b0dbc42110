// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.LogDir;
import io.quorate.reassignment.internal.admission.DiskLedger.Copy;
import io.quorate.reassignment.internal.admission.DiskLedger.Place;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class DiskLedgerTest {
    @Test
    void aFullLogDirHoldsBackACopyOnlyIfTheBrokerMayChooseIt() {
        LogDir full = new LogDir(
                "/full",
                Optional.empty(),
                Optional.of(new LogDir.Space(1000, 300)),
                Map.of(new TopicPartition("t", 0), 700L));
        LogDir empty = new LogDir("/empty", Optional.empty(), Optional.of(new LogDir.Space(1000, 1000)), Map.of());
        DiskLedger ledger = new DiskLedger(Map.of(1, List.of(full, empty)), Map.of());
        Place anywhere = new Place(1, Optional.empty());
        Copy large = new Copy(anywhere, 700, 0);

        assertThat(ledger.refusal(large)).isEmpty();
        ledger.add(new Copy(anywhere, 0, 0));
        assertThat(ledger.refusal(large).orElseThrow()).contains("/full");
    }
}
