// SPDX-License-Identifier: Apache-2.0
package io.quorate.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.architecture.Child;
import io.quorate.cluster.Claim;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Peers;
import io.quorate.testkit.fault.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Four instances compete for a role under faults. The long run is {@code .ci/bench core io.quorate.claim.ClaimHistoryIT 500}.
 *
 * <p>Grants must never overlap under network partitions, kills, pauses and compaction.
 */
@Tag("full")
class ClaimHistoryIT {
    private static final TopicPartition LOG = new TopicPartition(Claim.TOPIC, 0);

    private final List<Child> started = new ArrayList<>();
    private final List<Child> running = new ArrayList<>();

    private enum Trouble {
        CUT_OFF_LEADER,
        PAUSE_HOLDER,
        KILL_LEADER,
        KILL_HOLDER,
        PAUSE_LEADER
    }

    public static void main(String[] args) throws Exception {
        new ClaimHistoryIT()
                .check(Files.createTempDirectory("claims"), Integer.parseInt(args[0]), List.of(Trouble.values()));
    }

    @Test
    @Timeout(300)
    void holdersNeverOverlapAndTokensRise(@TempDir Path directory) throws Exception {
        check(directory, 1, List.of(Trouble.CUT_OFF_LEADER, Trouble.PAUSE_HOLDER, Trouble.KILL_LEADER));
    }

    @Test
    void theJudgeFindsOverlapsAndFallingTokens() {
        assertThat(History.of("held a 1 0 5; held b 2 6 9;").violations()).isEmpty();
        assertThat(History.of("held a 1 0 5; held b 2 6 9; held a 1 0 7;").violations())
                .hasSize(1);
        assertThat(History.of("held a 2 0 5; held b 1 6 9;").violations()).hasSize(1);
    }

    private void check(Path directory, int grants, List<Trouble> round) throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .node(NodeSpec.controller(9))
                        .node(NodeSpec.broker(1))
                        .node(NodeSpec.broker(2))
                        .node(NodeSpec.broker(3))
                        .property("broker.session.timeout.ms", "4000")
                        .property("log.cleaner.backoff.ms", "500")
                        .links()
                        .start();
                Faults faults = Faults.on(cluster);
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            quorate.claims().enable();
            compactAfter(cluster, Duration.ofSeconds(30));
            try (HeldClaim steady = quorate.claims().takeRole("steady", "outlasting each failover")) {
                for (Trouble trouble : round) {
                    endure(trouble, cluster, faults, directory);
                    steady.requireHeld();
                }
            }
            // Now without the lag that protects a renewal: claims may be lost, but must still not overlap.
            compactAfter(cluster, Duration.ZERO);
            for (int i = 0; history().grants().size() < grants; i++) {
                endure(round.get(i % round.size()), cluster, faults, directory);
            }
            awaitCompaction(cluster);
            awaitGrants(5);
            System.out.println(history().grants().size() + " grants, no overlap, rising tokens");
        } finally {
            started.forEach(Child::close);
        }
    }

    private void endure(Trouble trouble, TestCluster cluster, Faults faults, Path directory) throws Exception {
        faults.undo();
        while (running.size() < 2) {
            Child child = Child.start(directory, Contender.class, cluster.bootstrapServers());
            started.add(child);
            running.add(child);
        }
        for (Child child : running) {
            child.awaitOutput("held");
        }
        Await.until(() -> assertThat(Objects.requireNonNull(cluster.admin()
                                .describeTopics(List.of(Claim.TOPIC))
                                .allTopicNames()
                                .get()
                                .get(Claim.TOPIC))
                        .partitions()
                        .getFirst()
                        .isr())
                .hasSize(3));
        awaitGrants(3);
        Child holder = running.getFirst();
        switch (trouble) {
            case CUT_OFF_LEADER ->
                faults.links(Target.leaderOf(LOG))
                        .with(Peers.BROKERS, Peers.CONTROLLERS)
                        .cut();
            case KILL_LEADER -> faults.kill(Target.leaderOf(LOG));
            case PAUSE_LEADER -> faults.pause(Target.leaderOf(LOG));
            case PAUSE_HOLDER -> freezeWhileHolding(holder);
            case KILL_HOLDER -> {
                freezeWhileHolding(holder);
                running.remove(0).kill();
            }
        }
        awaitGrants(trouble == Trouble.CUT_OFF_LEADER ? 30 : 10);
        if (trouble == Trouble.PAUSE_HOLDER) {
            holder.thaw();
        }
        System.out.println(trouble + ": " + history().grants().size() + " grants");
    }

    /** It may just have released the claim; that makes the fault milder, not the check wrong. */
    private static void freezeWhileHolding(Child child) throws Exception {
        int seen = child.output().length();
        Await.until(() -> assertThat(child.output().substring(seen).strip()).endsWith(";"));
        child.freeze();
    }

    private void awaitGrants(int more) throws Exception {
        int wanted = history().grants().size() + more;
        Await.until(() -> assertThat(history().grants()).hasSizeGreaterThanOrEqualTo(wanted));
        History history = history();
        assertThat(history.violations())
                .as("in %d grants", history.grants().size())
                .isEmpty();
    }

    private History history() throws Exception {
        StringBuilder output = new StringBuilder();
        for (Child child : started) {
            output.append(child.output());
        }
        if (output.indexOf("Exception in thread") >= 0) {
            throw new IllegalStateException(output.substring(output.indexOf("Exception in thread")));
        }
        return History.of(output);
    }

    private static void compactAfter(TestCluster cluster, Duration lag) throws Exception {
        List<AlterConfigOp> changes = Stream.of(
                        new ConfigEntry("segment.ms", "1000"),
                        new ConfigEntry("delete.retention.ms", "1000"),
                        new ConfigEntry("min.compaction.lag.ms", String.valueOf(lag.toMillis())))
                .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
                .toList();
        cluster.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, Claim.TOPIC), changes))
                .all()
                .get();
    }

    private static void awaitCompaction(TestCluster cluster) throws Exception {
        Await.until(() -> {
            try (var consumer =
                    new KafkaConsumer<>(cluster.clientConfig(), new StringDeserializer(), new StringDeserializer())) {
                consumer.assign(List.of(LOG));
                consumer.seekToBeginning(List.of(LOG));
                assertThat(consumer.poll(Duration.ofSeconds(3)).records(LOG))
                        .isNotEmpty()
                        .noneMatch(record -> record.offset() == 0);
            }
        });
    }
}
