// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.upgrade.lifecycle.ZooKeeperNodes.PartitionState;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Its answers are read as the shell of ZooKeeper 3.8 prints them; no ZooKeeper is asked here. */
@DisabledOnOs(OS.WINDOWS)
class CommandZooKeeperTest {
    private static final String HELLO =
            "Connecting to zk:2181\n\nWATCHER::\n\nWatchedEvent state:SyncConnected type:None path:null\n";

    @Test
    void readsWhatIsBehindTheGreeting() {
        assertThat(printing(HELLO + "7", 0).read(Place.CONTROLLER_EPOCH)).contains("7");
        assertThat(printing(HELLO + "{\"brokerid\":1}", 0).read(Place.CONTROLLER))
                .contains("{\"brokerid\":1}");
        assertThat(printing(HELLO + "null", 0).read(Place.MIGRATION)).contains("");
        assertThat(printing(HELLO + "Node does not exist: /migration", 1).read(Place.MIGRATION))
                .isEmpty();
        printing(HELLO + "Node does not exist: /controller", 1).delete(Place.CONTROLLER);
    }

    @Test
    void readsTheClusterId() {
        assertThat(printing(HELLO + "{\"version\":\"1\",\"id\":\"a-B_c\"}", 0).readClusterId())
                .contains("a-B_c");
        assertThat(printing(HELLO + "Node does not exist: /cluster/id", 1).readClusterId())
                .isEmpty();
        assertThatExceptionOfType(ZooKeeperException.class)
                .isThrownBy(() -> printing(HELLO, 0).readClusterId());
    }

    @Test
    void noMessageQuotesTheArguments() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CommandZooKeeper.of("shell", "-Dpassword=hunter2", "zk:"))
                .withMessageNotContaining("hunter2");
        assertThatExceptionOfType(ZooKeeperException.class)
                .isThrownBy(() -> CommandZooKeeper.of("/no/such/shell", "-Dpassword=hunter2")
                        .read(Place.MIGRATION))
                .withMessageContaining("/no/such/shell")
                .satisfies(e -> assertThat(e.getMessage() + e.getCause()).doesNotContain("hunter2"));
    }

    @Test
    void takesNoFailureForAnAnswer() {
        assertThatExceptionOfType(ZooKeeperException.class)
                .isThrownBy(
                        () -> printing("KeeperErrorCode = ConnectionLoss", 1).read(Place.MIGRATION))
                .withMessageContaining("Could not read /migration")
                .withMessageContaining("ConnectionLoss");
        assertThatExceptionOfType(ZooKeeperException.class)
                .isThrownBy(() -> printing(HELLO, 0).read(Place.CONTROLLER_EPOCH));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> printing("", 0).delete(Place.CONTROLLER_EPOCH))
                .withMessageContaining("the cluster needs it");
    }

    @Test
    void aShellWithoutAPlaceWouldGoToLocalhostAndIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CommandZooKeeper.of("zookeeper-shell.sh", "zk:"))
                .withMessageContaining("localhost:2181");
        assertThatIllegalArgumentException().isThrownBy(() -> CommandZooKeeper.of("zookeeper-shell.sh", ""));
    }

    @Test
    void matchesPartitionStatesWithTheirPartitionsAcrossBatches() {
        CommandZooKeeper zooKeeper = answering("""
                index=${b#*/partitions/}; index=${index%/state}
                if [ $index = 7 ]; then echo "Node does not exist: $b"
                else printf '{"leader":%s}\\ncversion = 0\\ndataVersion = %s\\naclVersion = 0\\n' $index $index; fi
                """);

        Map<TopicPartition, PartitionState> states = zooKeeper.readPartitionStates(IntStream.range(0, 2500)
                .mapToObj(CommandZooKeeperTest::partition)
                .collect(Collectors.toSet()));

        assertThat(states).hasSize(2499).doesNotContainKey(partition(7));
        states.forEach((partition, state) -> assertThat(state)
                .isEqualTo(new PartitionState("{\"leader\":" + partition.partition() + "}", partition.partition())));
    }

    @Test
    void aPartitionStateWithAnotherVersionIsNotWritten() {
        CommandZooKeeper zooKeeper = answering("""
                if [ "$b $c" = "-v 3" ]; then echo "dataVersion = 4"; else echo "version No is not valid : $d"; fi
                """);

        assertThat(zooKeeper.writePartitionStates(
                        Map.of(partition(0), new PartitionState("{}", 3), partition(1), new PartitionState("{}", 2))))
                .containsExactly(partition(0));
    }

    @Test
    void aPartitionStateWithoutAnAnswerIsAFailure() {
        CommandZooKeeper denied = printing(HELLO + "Insufficient permission : /brokers/topics/t/partitions/0/state", 1);

        assertThatExceptionOfType(ZooKeeperException.class)
                .isThrownBy(() -> denied.readPartitionStates(Set.of(partition(0))))
                .withMessageContaining("Insufficient permission");
        assertThatExceptionOfType(ZooKeeperException.class)
                .isThrownBy(() -> denied.writePartitionStates(Map.of(partition(0), new PartitionState("{}", 0))))
                .withMessageContaining("Insufficient permission");
    }

    @Test
    void aShellThatGetsNoInputReadsNoPartitionStates() {
        assertThat(printing(HELLO, 0).readPartitionStates(Set.of(partition(0)))).isEmpty();
    }

    @Test
    void tellsHiddenZnodesFromMissingAndEmptyOnes() {
        CommandZooKeeper zooKeeper = answering("""
                case $b in
                /hidden) echo "Insufficient permission : $b";;
                /missing) echo "Node does not exist: $b";;
                /lost) echo "KeeperErrorCode = ConnectionLoss for $b";;
                /empty) echo null; echo "dataVersion = 0";;
                *) echo "{$b}"; echo "dataVersion = 0";;
                esac
                """);

        assertThat(zooKeeper.readAll(Set.of("/a", "/hidden", "/missing", "/empty")))
                .isEqualTo(Map.of("/a", Optional.of("{/a}"), "/missing", Optional.empty(), "/empty", Optional.of("")));
        assertThatExceptionOfType(ZooKeeperException.class).isThrownBy(() -> zooKeeper.readAll(Set.of("/a", "/lost")));
        assertThat(printing(HELLO, 0).readAll(Set.of("/a"))).isEmpty();
    }

    private static TopicPartition partition(int index) {
        return new TopicPartition("t", index);
    }

    /** Runs the script for each line of input, with the command's arguments in a to e. */
    private static CommandZooKeeper answering(String script) {
        return CommandZooKeeper.of("sh", "-c", "while read -r verb a b c d e; do " + script + "done");
    }

    private static CommandZooKeeper printing(String text, int exitCode) {
        return CommandZooKeeper.of("sh", "-c", "printf '%s\\n' '" + text + "'; exit " + exitCode);
    }
}
