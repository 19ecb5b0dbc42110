// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.poll.Poller;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.time.Time;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.errors.SaslAuthenticationException;

/** What the tests do with Kafka's own clients. */
final class RawClients {
    private RawClients() {}

    /** Writes the file for {@code --command-config}. */
    static Path commandConfig(TestCluster cluster) throws IOException {
        Properties client = new Properties();
        cluster.clientConfig()
                .forEach((key, value) ->
                        client.setProperty(key, value instanceof Password secret ? secret.value() : value.toString()));
        Path file = cluster.directory().resolve("command.properties");
        try (Writer writer = Files.newBufferedWriter(file)) {
            client.store(writer, null);
        }
        return file;
    }

    static boolean logsIn(TestCluster cluster, String user, String password) throws Exception {
        Map<String, Object> client = new HashMap<>(cluster.clientConfig());
        client.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + user + "\" password=\""
                        + password + "\";");
        try (Admin admin = Admin.create(client)) {
            return admin.describeCluster().clusterId().get() != null;
        } catch (ExecutionException e) {
            assertThat(e).hasCauseInstanceOf(SaslAuthenticationException.class);
            return false;
        }
    }

    static void createTopic(TestCluster cluster, String name, Map<String, String> values) throws Exception {
        cluster.admin()
                .createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(values)))
                .all()
                .get();
        await(() -> cluster.admin().listTopics().names().get().contains(name));
    }

    static void await(Callable<Boolean> condition) {
        Supplier<Boolean> poll = () -> {
            try {
                return condition.call();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        };
        assertThat(Poller.every(Duration.ofMillis(100), Time.system())
                        .timeout(Duration.ofMinutes(1))
                        .until("the broker", poll, met -> met)
                        .isMet())
                .isTrue();
    }
}
