// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.KafkaTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@KafkaTest(nodes = 1)
@Timeout(value = 240, unit = TimeUnit.SECONDS)
class BackupIT {
    @Test
    void whatWasSavedIsBroughtBackAfterItWasShown(TestCluster cluster, @TempDir Path directory) throws Exception {
        String servers = cluster.bootstrapServers();
        Path file = directory.resolve("cluster.json");
        cluster.admin()
                .createTopics(
                        List.of(new NewTopic("orders", 3, (short) 1).configs(Map.of("cleanup.policy", "compact"))))
                .all()
                .get(60, TimeUnit.SECONDS);

        Examples.Ended saved = Examples.call("backup", "--out", file.toString(), "--bootstrap-servers", servers);
        assertThat(saved.exitCode()).as(saved.out()).isZero();
        assertThat(saved.out()).contains("(topics: 1, groups: 0)", "Not saved: ACLs: UNSUPPORTED");
        assertThat(file).content().contains("\"cleanup.policy\" : \"compact\"");

        cluster.admin().deleteTopics(List.of("orders")).all().get(60, TimeUnit.SECONDS);
        Examples.Ended shown = Examples.call("restore", file.toString(), "--bootstrap-servers", servers);
        assertThat(shown.out())
                .contains("create topic orders: 3 partitions, replication factor 1", "Nothing was changed");
        Examples.Ended done = Examples.call("restore", file.toString(), "--bootstrap-servers", servers, "--yes");
        assertThat(done.exitCode()).as(done.out()).isZero();
        assertThat(done.out()).contains("done: create topic orders");

        Files.writeString(file, Files.readString(file).replace("\"compact\"", "\"delete\""));
        String subject = "configs of topic orders cleanup.policy";
        List<String> restore = List.of("restore", file.toString(), "--bootstrap-servers", servers, "--yes");
        assertEnds(1, "--consent 'SUBJECT=RISK'", restore, "--allow-partial");
        assertEnds(1, "refused: " + subject, restore, "--consent", subject + "=ORDERING");
        assertEnds(1, "Add --allow-partial", restore, "--skip-if-refused", subject);
        assertEnds(0, "skipped as requested", restore, "--skip-if-refused", subject, "--allow-partial");
        assertEnds(0, "done: change configs of topic orders", restore, "--consent", subject + "=ORDERING,data-loss");
    }

    private static void assertEnds(int exitCode, String says, List<String> command, String... flags) throws Exception {
        Examples.Ended ended =
                Examples.call(Stream.concat(command.stream(), Stream.of(flags)).toArray(String[]::new));

        assertThat(ended.exitCode()).as(ended.out()).isEqualTo(exitCode);
        assertThat(ended.out()).contains(says);
    }

    @Test
    void badArgumentsEndWithTwo(@TempDir Path directory) throws Exception {
        Path broken = Files.writeString(directory.resolve("broken.json"), "{");

        assertBad("Cannot read the backup", "restore", broken.toString(), "--bootstrap-servers", "127.0.0.1:1");
        assertBad("--out", "backup", "--bootstrap-servers", "127.0.0.1:1");
        assertBad("--consent expects", "restore", "b.json", "--consent", "ORDERING");
        assertBad("--consent expects", "restore", "b.json", "--consent", "topic orders=any");
        assertBad("--bootstrap-servers", "backup", "--out", "b.json");
        assertBad("--sections", "restore", "b.json", "--sections", "records", "--bootstrap-servers", "127.0.0.1:1");
    }

    private static void assertBad(String says, String... arguments) throws Exception {
        Examples.Ended ended = Examples.call(arguments);
        assertThat(ended.exitCode()).as(ended.out()).isEqualTo(2);
        assertThat(ended.out()).contains(says);
    }
}
