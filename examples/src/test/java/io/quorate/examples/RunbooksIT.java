// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.testkit.security.Security;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The runbooks, judged by Kafka's own clients. */
@Timeout(180)
@Tag("full")
class RunbooksIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(TestCluster.builder()
            .nodes(1)
            .security(Security.saslScram().withAuthorizer())
            .property("broker.session.timeout.ms", "9000"));

    private final Admin admin = KAFKA.cluster().admin();
    private final Map<String, Object> root = KAFKA.cluster().clientConfig();
    private Path directory;

    @BeforeEach
    void writeCommandConfig(@TempDir Path temporary) throws Exception {
        directory = temporary;
        Properties properties = new Properties();
        root.forEach((key, value) ->
                properties.setProperty(key, value instanceof Password secret ? secret.value() : value.toString()));
        try (Writer writer = Files.newBufferedWriter(directory.resolve("admin.properties"))) {
            properties.store(writer, null);
        }
    }

    @Test
    void housekeepingDeletesOnlyOldRecordsAndMatchingGroups() throws Exception {
        TopicPartition audit = create("audit");
        long old = Instant.now().minus(Duration.ofDays(2)).toEpochMilli();
        send(
                root,
                List.of(
                        new ProducerRecord<>("audit", 0, old, "a", "old"),
                        new ProducerRecord<>("audit", 0, old, "b", "old"),
                        new ProducerRecord<>("audit", "c", "new")));
        for (String group : List.of("tmp-1", "reports")) {
            admin.alterConsumerGroupOffsets(group, Map.of(audit, new OffsetAndMetadata(1)))
                    .all()
                    .get();
        }
        String command = "housekeeping --trim audit --older-than P1D --delete-groups tmp-";

        assertThat(run(0, command)).contains("Topic audit: ", "reports", "[tmp-1]", "Nothing was changed");
        run(1, command.replace("audit", "audot") + " --yes");
        assertThat(offset(audit, OffsetSpec.earliest())).isZero();
        assertThat(groups()).contains("tmp-1");

        run(0, command + " --yes");
        assertThat(read(root, audit)).extracting(ConsumerRecord::value).containsExactly("new");
        assertThat(groups()).contains("reports").doesNotContain("tmp-1");
        assertThat(admin.listConsumerGroupOffsets("reports")
                        .partitionsToOffsetAndMetadata()
                        .get())
                .hasEntrySatisfying(audit, commit -> assertThat(commit.offset()).isEqualTo(2));
    }

    @Test
    void anOnboardedUserWritesAndReadsItsTopicAndKeepsItsPassword() throws Exception {
        Path password = Files.writeString(directory.resolve("password"), "\uFEFFfirst-secret\n");
        String mechanism = String.valueOf(root.get("sasl.mechanism")).replace('-', '_');
        String command = "onboard shop --topic shop.orders --partitions 2 --mechanism " + mechanism;
        String file = "--password-file=" + password;

        assertThat(run(0, command, file)).contains("Will create user shop", "User:shop", "Nothing was changed");
        assertThat(admin.listTopics().names().get()).doesNotContain("shop.orders");
        assertThat(admin.describeUserScramCredentials().users().get()).doesNotContain("shop");
        assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).isEmpty();

        assertThat(run(0, command + " --yes", file)).doesNotContain("first-secret");
        await(() -> admin.describeAcls(AclBindingFilter.ANY).values().get().size() >= 3);
        Files.writeString(password, "second-secret\n");
        assertThat(run(0, command + " --yes", file)).contains("keeps its password");

        assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
                .extracting(acl -> acl.entry().principal() + " " + acl.entry().operation() + " "
                        + acl.pattern().patternType() + " " + acl.pattern().name())
                .containsExactlyInAnyOrder(
                        "User:shop READ LITERAL shop.orders",
                        "User:shop WRITE LITERAL shop.orders",
                        "User:shop READ LITERAL shop");
        Map<String, Object> shop = new HashMap<>(root);
        shop.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"shop\""
                        + " password=\"first-secret\";");
        send(shop, List.of(new ProducerRecord<>("shop.orders", 1, "4711", "paid")));
        shop.put("group.id", "shop");
        assertThat(read(shop, new TopicPartition("shop.orders", 1)))
                .extracting(ConsumerRecord::value)
                .containsExactly("paid");
    }

    @Test
    void onCallReplaysEachDeadLetterOnce() throws Exception {
        TopicPartition payments = create("payments");
        create("payments.DLT");
        ProducerRecord<String, String> letter = new ProducerRecord<>("payments.DLT", "1", "declined");
        letter.headers().add("cause", "timeout".getBytes(UTF_8));
        send(root, List.of(letter, new ProducerRecord<>("payments.DLT", "2", null)));
        admin.alterConsumerGroupOffsets("billing", Map.of(payments, new OffsetAndMetadata(0)))
                .all()
                .get();
        String command = "on-call --topic payments --dead-letters payments.DLT --group billing";

        assertThat(run(0, command)).contains("billing", "offset 1, key 2", "Will copy 2 ", "Nothing was changed");
        run(1, command.replace("--topic payments", "--topic paymints") + " --yes");
        run(1, command.replace("--group billing", "--group biling") + " --yes");
        assertThat(offset(payments, OffsetSpec.latest())).isZero();
        assertThat(admin.listTopics().names().get()).doesNotContain("paymints");

        assertThat(run(0, command + " --yes")).contains("--from-offsets 0=2");
        assertThat(run(0, command + " --yes --from-offsets 0=2")).contains("Will copy 0 ", "--from-offsets 0=2");
        send(root, List.of(new ProducerRecord<>("payments.DLT", "3", "late")));
        assertThat(run(0, command + " --yes --from-offsets 0=2")).contains("--from-offsets 0=3");

        List<ConsumerRecord<String, String>> replayed = read(root, payments);
        assertThat(replayed)
                .extracting(ConsumerRecord::key, ConsumerRecord::value)
                .containsExactly(tuple("1", "declined"), tuple("2", null), tuple("3", "late"));
        assertThat(replayed.getFirst().headers()).containsExactlyElementsOf(letter.headers());
    }

    @Test
    void argumentsThatWouldSelectTooMuchAreRefused() throws Exception {
        String file = "--password-file=" + Files.writeString(directory.resolve("empty"), "\n");

        assertThat(run(2, "housekeeping --yes --delete-groups", "")).contains("a non-empty prefix");
        assertThat(run(2, "housekeeping --yes --trim audit")).contains("--older-than");
        assertThat(run(2, "housekeeping --yes --trim audit --older-than=-P1D")).contains("negative");
        assertThat(run(2, "onboard * --yes --topic a", file)).contains("wildcards");
        assertThat(run(2, "onboard a --yes --topic a.*", file)).contains("wildcards");
        assertThat(run(2, "onboard a --yes --topic a", file)).contains("one line");
        assertThat(run(2, "onboard a --topic a --password-file my-secret")).doesNotContain("my-secret");
        assertThat(run(2, "on-call --yes --topic a --dead-letters a")).contains("must differ");
    }

    private String run(int exitCode, String words, String... more) {
        List<String> arguments = new ArrayList<>(List.of(("runbook " + words).split(" ", -1)));
        arguments.addAll(List.of(more));
        arguments.add("--command-config=" + directory.resolve("admin.properties"));
        Examples.Ended ended = Examples.call(arguments.toArray(String[]::new));
        assertThat(ended.exitCode()).as(ended.out()).isEqualTo(exitCode);
        return ended.out();
    }

    private TopicPartition create(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        await(() -> admin.listTopics().names().get().contains(topic));
        return new TopicPartition(topic, 0);
    }

    private long offset(TopicPartition partition, OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(partition, spec))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private List<String> groups() throws Exception {
        return admin.listGroups().all().get().stream()
                .map(GroupListing::groupId)
                .toList();
    }

    /** Each turn is a request to the broker, and the timeout of the test ends the loop. */
    private static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.onSpinWait();
        }
    }

    private static void send(Map<String, Object> config, List<ProducerRecord<String, String>> records)
            throws InterruptedException, ExecutionException {
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (ProducerRecord<String, String> record : records) {
                producer.send(record).get();
            }
        }
    }

    /** Reads the whole partition, and commits if the settings name a group. */
    private static List<ConsumerRecord<String, String>> read(Map<String, Object> config, TopicPartition partition) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = Objects.requireNonNull(
                    consumer.endOffsets(List.of(partition)).get(partition));
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            }
            if (config.containsKey("group.id")) {
                consumer.commitSync();
            }
        }
        return records;
    }
}
