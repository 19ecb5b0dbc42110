// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReplicaMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlacementCsvTest {
    @Test
    void readsBrokersWithAndWithoutARack(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("racks.csv"), "broker,rack\n2,\n1,a\n");

        assertThat(PlacementCsv.readBrokers(file))
                .containsExactly(PlacementBroker.available(1, "a"), PlacementBroker.available(2, null));
    }

    @Test
    void theSizeOfAPartitionWithoutALineIsUnknown(@TempDir Path directory) throws IOException {
        PartitionAssignment.Sizes sizes =
                PlacementCsv.readSizes(Files.writeString(directory.resolve("sizes.csv"), "orders,0,42\n"));

        assertThat(sizes.bytes("orders", 0)).isEqualTo(42);
        assertThat(sizes.bytes("orders", 1)).isEqualTo(ReplicaMap.UNKNOWN_SIZE);
    }

    @Test
    void refusesWhatIsListedTwice(@TempDir Path directory) throws IOException {
        Path racks = Files.writeString(directory.resolve("racks.csv"), "1,a\n1,b\n");
        Path sizes = Files.writeString(directory.resolve("sizes.csv"), "orders,0,1\norders,0,2\n");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> PlacementCsv.readBrokers(racks))
                .withMessageContaining("line 2: broker 1 is listed twice");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PlacementCsv.readSizes(sizes))
                .withMessageContaining("line 2: orders-0 is listed twice");
    }
}
