// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.KafkaTest;
import io.quorate.testkit.junit.KafkaTopic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@KafkaTest(nodes = 1)
@Timeout(value = 240, unit = TimeUnit.SECONDS)
@Tag("smoke")
class ClientsIT {
    @Test
    void aFileWithErrorsEndsWithOneAndASoundOneWithZero(@TempDir Path directory) throws Exception {
        Path bad = Files.writeString(
                directory.resolve("bad.properties"), "bootstrap.servers=a:1,b:1\nacks=0\nsasl.jaas.config=geheim\n");
        Path good = Files.writeString(
                directory.resolve("good.properties"), "bootstrap.servers=a:1,b:1\nacks=all\nclient.id=w\n");

        Examples.Ended withErrors = Examples.call("audit-client", bad.toString());
        assertThat(withErrors.exitCode()).as(withErrors.out()).isEqualTo(1);
        assertThat(withErrors.out()).contains("P01", "Use acks=all").doesNotContain("geheim");
        Examples.Ended sound = Examples.call("audit-client", good.toString(), "--goal", "zero-loss");
        assertThat(sound.exitCode()).as(sound.out()).isZero();
        assertThat(sound.out()).contains("survives: the loss of a leader");
    }

    @Test
    void badArgumentsEndWithTwo(@TempDir Path directory) throws Exception {
        Path any = Files.writeString(directory.resolve("any.properties"), "client.id=w\n");

        assertBad("--role", "audit-client", any.toString());
        assertBad("no-such-role", "audit-client", any.toString(), "--role", "no-such-role");
        assertBad("/no/such/file", "audit-client", "/no/such/file");
        assertBad("--bootstrap-servers", "groups", "list");
        assertBad("nowhere", "groups", "reset", "g", "--to", "nowhere");
    }

    @Test
    void aTrafficSampleIsSaved(TestCluster cluster, @KafkaTopic String topic, @TempDir Path directory)
            throws Exception {
        Path file = directory.resolve("traffic.csv");
        String servers = cluster.bootstrapServers();

        Examples.Ended ended = Examples.call(
                "sample-traffic", "--seconds", "1", "--out", file.toString(), "--bootstrap-servers", servers);

        assertThat(ended.exitCode()).as(ended.out()).isZero();
        assertThat(file).content().startsWith("# limitation: ").contains("\n" + topic + ",0,0,0\n");
        assertBad("1 or more", "sample-traffic", "--seconds", "0", "--out", file.toString());
        assertBad("cannot be written", "sample-traffic", "--out", directory.toString());
    }

    @Test
    void theClusterIsAuditedToo(TestCluster cluster, @KafkaTopic String topic, @TempDir Path directory)
            throws Exception {
        Path good = Files.writeString(
                directory.resolve("good.properties"), "bootstrap.servers=a:1,b:1\nacks=all\nclient.id=w\n");

        Examples.Ended ended = Examples.call(
                "audit-client", good.toString(), "--topics", topic, "--bootstrap-servers", cluster.bootstrapServers());

        assertThat(ended.exitCode()).as(ended.out()).isEqualTo(1);
        assertThat(ended.out()).contains("P10 topic " + topic, "Raise the replication factor to 3");
    }

    @Test
    void groupsAreListedDescribedResetAndDeleted(
            TestCluster cluster, @KafkaTopic String topic, Producer<String, String> producer) throws Exception {
        String servers = cluster.bootstrapServers();
        String group = topic + "-group";
        for (int i = 0; i < 3; i++) {
            producer.send(new ProducerRecord<>(topic, "record")).get(60, TimeUnit.SECONDS);
        }
        TopicPartition partition = new TopicPartition(topic, 0);
        cluster.admin()
                .alterConsumerGroupOffsets(group, Map.of(partition, new OffsetAndMetadata(3)))
                .all()
                .get(60, TimeUnit.SECONDS);

        assertThat(run("groups", "list", "--bootstrap-servers", servers)).contains(group, "Empty");
        assertThat(run("groups", "describe", group, "--bootstrap-servers", servers))
                .contains("commit 3", "total lag: 0");
        String[] reset = {"groups", "reset", group, "--to", "earliest", "--bootstrap-servers", servers};
        assertThat(run(reset)).contains("3 -> 0", "rereads 3", "Nothing was changed");
        String[] done = Arrays.copyOf(reset, reset.length + 1);
        done[reset.length] = "--yes";
        assertThat(run(done)).contains("Partitions reset: 1");
        assertThat(run("groups", "describe", group, "--bootstrap-servers", servers))
                .contains("commit 0", "total lag: 3");
        assertThat(run("groups", "transactions", "--bootstrap-servers", servers))
                .contains("No hanging transactions.");
        assertThat(run("groups", "delete", group, "--yes", "--bootstrap-servers", servers))
                .contains("Groups deleted: 1");
        assertThat(Examples.call("groups", "describe", group, "--bootstrap-servers", servers)
                        .exitCode())
                .isEqualTo(1);
    }

    private static String run(String... arguments) throws Exception {
        Examples.Ended ended = Examples.call(arguments);
        assertThat(ended.exitCode()).as(ended.out()).isZero();
        return ended.out();
    }

    private static void assertBad(String says, String... arguments) throws Exception {
        Examples.Ended ended = Examples.call(arguments);
        assertThat(ended.exitCode()).as(ended.out()).isEqualTo(2);
        assertThat(ended.out()).contains(says);
    }
}
