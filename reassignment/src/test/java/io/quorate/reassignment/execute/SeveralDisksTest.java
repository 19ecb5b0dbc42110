// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static io.quorate.reassignment.execute.ControllerModel.MB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.progress.ReassignmentEvent;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replicas are copied to a broker with four disks of 1,000 MB. */
class SeveralDisksTest {
    private final Rig rig = new Rig();
    private final ControllerModel cluster = new ControllerModel(PartitionModel.Rules.FROM_4_3, 1, 2);
    private int requests;

    SeveralDisksTest() {
        cluster.logDirs.total = 1_000 * MB;
        cluster.logDirs.disks(2, 4);
        cluster.logDirs.whenAsked(() -> requests++);
    }

    @AfterEach
    void nothingIsCopiedBetweenDisksOrLeftOnTheBroker() {
        assertThat(cluster.logDirs.moves()).isEmpty();
        assertThat(cluster.logDirs.preferred).isEmpty();
    }

    @Test
    void aLogDirIsNamedIfTheBrokerMightChooseOneWithoutRoom() {
        rig.run(cluster, growth(10, 10, 10, 500, 510)).requireSuccess();

        assertThat(requests).isPositive();
        assertThat(cluster.submitted()).isEqualTo(5);
    }

    @Test
    void theBrokerChoosesIfEveryLogDirHasRoom() {
        rig.run(cluster, growth(10, 10, 10, 50, 51)).requireSuccess();

        assertThat(requests).isZero();
    }

    static IntStream seeds() {
        return IntStream.range(0, 40);
    }

    /** A plan requires room for the largest replica of every four, and a reserve. */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("sweep")
    void aGrowthThatBarelyFitsFinishes(int seed) {
        Random random = new Random(seed);
        long[] sizes = random.doubles(8 + 4 * (seed % 6))
                .mapToLong(x -> (long) (10 + 500 * x * x * x))
                .sorted()
                .toArray();
        long share = IntStream.range(0, sizes.length / 4)
                .mapToLong(turn -> sizes[4 * turn + 3])
                .sum();
        cluster.logDirs.total = (long) (share * MB / 0.89);

        rig.run(cluster, growth(sizes)).requireSuccess();

        assertThat(cluster.submitted()).isEqualTo(sizes.length);
    }

    static Stream<KafkaException> errors() {
        return Stream.of(
                new ClusterAuthorizationException("denied"),
                new UnsupportedVersionException("not offered"),
                new TimeoutException("dropped"));
    }

    @ParameterizedTest
    @MethodSource("errors")
    void withoutTheRequestACopyWaitsUntilEveryLogDirHasRoom(KafkaException error) {
        ReassignmentPlan plan = besideAFullDisk();
        cluster.logDirs.refuse(error);
        rig.on(event -> {
            if (event instanceof ReassignmentEvent.Holding && event.describe().contains("free space there")) {
                assertThat(cluster.submitted()).isZero();
                cluster.logDirs.otherFiles.put("2/data", 0L);
            }
        });

        rig.run(cluster, plan).requireSuccess();

        assertThat(requests).isEqualTo(3);
        assertThat(cluster.submitted()).isOne();
    }

    @Test
    void aReplicaThatAppearsAfterThePollGetsNoLogDir() {
        ReassignmentPlan plan = besideAFullDisk();
        cluster.logDirs.copyWith(() -> {
            if (!cluster.throttles.set().isEmpty()) {
                cluster.logDirs.strays.put(new TopicPartition("events", 0), MB);
            }
        });

        assertThat(rig.run(cluster, plan).describe()).contains("free space there");
        assertThat(cluster.logDirs.futures).isEmpty();
    }

    @Test
    void aRunThatDiesAfterNamingALogDirNamesAnotherIfThatHasFilled() {
        ReassignmentPlan plan = besideAFullDisk();
        cluster.under(() -> {
            if (!cluster.logDirs.preferred.isEmpty()) {
                throw new CallFault.Killed();
            }
            return CallFault.none();
        });
        assertThatThrownBy(() -> rig.run(cluster, plan)).isInstanceOf(CallFault.Killed.class);
        cluster.unharmed();
        cluster.logDirs.preferred.values().forEach(path -> cluster.logDirs.otherFiles.put(2 + path, 900 * MB));

        assertThat(rig.resume(cluster).orElseThrow().describe())
                .contains("COMPLETED")
                .doesNotContain("lack of disk space");
    }

    @Test
    void aCopyToANamedLogDirCanBeCancelledAndResumed() {
        ReassignmentPlan plan = besideAFullDisk();
        cluster.copying(5);
        rig.atFirstFlight(rig::cancel);
        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(cluster.partition("events", 0).replicas).containsExactly(1);

        rig.atFirstFlight(rig::detach);
        rig.run(cluster, plan);
        rig.resume(cluster).orElseThrow().requireSuccess();

        assertThat(requests).isEqualTo(2);
    }

    private ReassignmentPlan besideAFullDisk() {
        cluster.logDirs.otherFiles.put("2/data", 900 * MB);
        return growth(500);
    }

    private ReassignmentPlan growth(long... megabytes) {
        cluster.topic("events", 1, Collections.nCopies(megabytes.length, List.of(1)));
        cluster.partitions.replaceAll((name, old) -> new PartitionModel(List.of(1), megabytes[name.partition()] * MB));
        return Plans.of(
                cluster,
                cluster.partitions.keySet().stream().collect(Collectors.toMap(name -> name, name -> List.of(1, 2))));
    }
}
