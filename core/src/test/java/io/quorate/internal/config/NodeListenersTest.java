// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.distribution.KafkaDistribution;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.network.SocketServerConfigs;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the model of listeners, protocols and voters with Kafka's own classes, on seeded values. */
class NodeListenersTest {
    private static final String[] NAMES = {"CONTROLLER", "controller", "Inner", "PLAINTEXT", "SSL", "sasl_ssl"};

    private final Random random = new Random(1);

    @Test
    void aListenerIsRefusedOrReadAsKafkaDoes() {
        for (int i = 0; i < 1000; i++) {
            String text = oneOf(NAMES) + oneOf("://", "://", "://", ":") + address();
            ListenerEntry entry = ListenerEntry.parse(text);
            Endpoint expected;
            try {
                expected = SocketServerConfigs.listenerListToEndPoints(List.of(text), name -> SecurityProtocol.SSL)
                        .getFirst();
            } catch (KafkaException | NumberFormatException refused) {
                assertThat(entry.refusal()).as(text).isPresent();
                continue;
            }
            assertThat(entry.refusal()).as(text).isEmpty();
            assertThat(entry.name() + " " + entry.address().endpoint().orElseThrow())
                    .isEqualTo(
                            expected.listener() + " " + Objects.toString(expected.host(), "") + ":" + expected.port());
        }
    }

    @Test
    void aVoterIsRefusedOrReadAsKafkaDoes() throws ReflectiveOperationException {
        Method parse =
                Class.forName("org.apache.kafka.raft.QuorumConfig").getMethod("quorumVoterStringsToNodes", List.class);
        for (int i = 0; i < 1000; i++) {
            String text = oneOf("1@", "02@", "2147483647@", "2147483648@", "x@", "@", "", "1@2@", "3@CONTROLLER://")
                    + address();
            Map<Integer, String> expected = new HashMap<>();
            try {
                for (Object voter : (List<?>) parse.invoke(null, List.of(text))) {
                    Node node = (Node) voter;
                    expected.put(node.id(), node.host() + ":" + node.port());
                }
            } catch (InvocationTargetException refused) {
                assertThat(VoterEntry.parse(text).refusal()).as(text).isPresent();
            }
            assertThat(VoterEntry.endpoints(text)).as(text).hasToString(expected.toString());
        }
    }

    /** Kafka's config class needs libraries that only its distribution has, so {@link KafkaSettings} is loaded beside those. */
    @Test
    @Tag("sweep")
    void aListenerHasTheProtocolThatKafkaGivesIt() throws Exception {
        List<URL> classPath = new ArrayList<>(
                List.of(getClass().getProtectionDomain().getCodeSource().getLocation()));
        for (Path jar : KafkaDistribution.of(KafkaDistribution.CURRENT).jars()) {
            classPath.add(jar.toUri().toURL());
        }
        try (URLClassLoader kafka =
                new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Method protocols =
                    kafka.loadClass(getClass().getName() + "$KafkaSettings").getDeclaredMethod("protocols", Map.class);
            protocols.setAccessible(true);
            compareProtocols(protocols);
        }
    }

    private void compareProtocols(Method protocols) throws ReflectiveOperationException {
        for (int i = 0; i < 300; i++) {
            Map<String, String> settings = new HashMap<>(Map.of(
                    "process.roles",
                    "controller",
                    "node.id",
                    "1",
                    "listeners",
                    oneOf(NAMES) + "://:9092" + oneOf("", ", OUTER://:9094", ",SASL_PLAINTEXT://:9094"),
                    "controller.listener.names",
                    oneOf("CONTROLLER", "CONTROLLER, INNER", "SSL", "PLAINTEXT")));
            if (random.nextInt(3) == 0) {
                settings.put(
                        "listener.security.protocol.map",
                        oneOf(NAMES) + oneOf(":SSL", " : plaintext") + oneOf("", ", OUTER:SASL_SSL"));
            }
            Map<?, ?> expected = (Map<?, ?>) protocols.invoke(null, settings);
            for (String name : NAMES) {
                assertThat(NodeListeners.of(settings).protocol(name))
                        .as("%s in %s", name, settings)
                        .isEqualTo(Optional.ofNullable(
                                expected.get(ListenerName.normalised(name).value())));
            }
        }
    }

    private String address() {
        return oneOf(
                        "",
                        "kafka-1",
                        "a_b.example.com",
                        "10.0.0.1",
                        "[::1]",
                        "::1",
                        "[fe80::1%eth0]",
                        "$(hostname -f)",
                        "a b")
                + oneOf(":9092", ":9092", ":0", ":-1", ":70000", ":99999999999", ":port", ":", "");
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    static final class KafkaSettings extends AbstractKafkaConfig {
        KafkaSettings(Map<String, String> settings) {
            super(CONFIG_DEF, settings, Map.of(), false);
        }

        static Map<String, String> protocols(Map<String, String> settings) {
            Map<String, String> protocols = new HashMap<>();
            new KafkaSettings(settings)
                    .effectiveListenerSecurityProtocolMap()
                    .forEach((name, protocol) -> protocols.put(name.value(), protocol.name()));
            return protocols;
        }

        @Override
        public void addReconfigurable(Reconfigurable reconfigurable) {}

        @Override
        public void removeReconfigurable(Reconfigurable reconfigurable) {}
    }
}
