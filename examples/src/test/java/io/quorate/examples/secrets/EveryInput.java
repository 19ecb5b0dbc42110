// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.secrets;

import static io.quorate.examples.secrets.MarkedSetting.MARK;
import static io.quorate.examples.secrets.Transcript.print;

import io.quorate.Quorate;
import io.quorate.client.AdminPreset;
import io.quorate.client.ClientAudit;
import io.quorate.client.ClientConfigFile;
import io.quorate.client.ClientRole;
import io.quorate.client.ClientSecurity;
import io.quorate.client.ProducerPreset;
import io.quorate.client.TlsStore;
import io.quorate.cluster.Endpoint;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.deploy.ComposeFile;
import io.quorate.deploy.KubernetesManifests;
import io.quorate.deploy.MirrorMakerProperties;
import io.quorate.deploy.lint.ManifestFile;
import io.quorate.deploy.lint.ManifestLint;
import io.quorate.observe.ConnectionDiagnosis;
import io.quorate.spring.QuorateAutoConfiguration;
import io.quorate.topic.yaml.ClusterPolicyFile;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.plan.UpgradeRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.config.types.Password;
import org.springframework.boot.autoconfigure.kafka.KafkaAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** Gives the marked secret to each input that can hold one, and prints what comes back. {@link NoSecretGetsOutTest} runs and reads it. */
final class EveryInput {
    static final String END = "All inputs were tried.";

    private static final Duration BRIEFLY = Duration.ofMillis(20);

    /** The address of this program's own socket, which never answers. */
    private final String address;

    private final Path directory;

    private EveryInput(String address, Path directory) {
        this.address = address;
        this.directory = directory;
    }

    public static void main(String[] args) throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1000, InetAddress.ofLiteral("127.0.0.1"))) {
            EveryInput inputs = new EveryInput("127.0.0.1:" + silent.getLocalPort(), Path.of(args[0]));
            for (MarkedSetting setting : MarkedSetting.all()) {
                inputs.tryClientSettings(setting);
                inputs.tryClientFiles(setting);
                inputs.trySpring(setting);
                tryLint(setting);
                inputs.tryGenerators(setting);
                inputs.tryChanges(setting);
            }
            inputs.tryPasswords();
        }
        System.out.println(END);
    }

    private Map<String, String> clientWith(MarkedSetting setting) {
        Map<String, String> client = new HashMap<>(Map.of(
                "bootstrap.servers",
                address,
                "security.protocol",
                "SASL_SSL",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                MarkedSetting.LOGIN + "password=\"" + MARK + "\";"));
        client.put(setting.key(), setting.value());
        return client;
    }

    private void tryClientSettings(MarkedSetting setting) {
        Map<String, String> client = clientWith(setting);
        for (ClientRole role : ClientRole.values()) {
            print("audit", () -> ClientAudit.of(role).audit(client));
        }
        print(
                "preset",
                () -> ProducerPreset.zeroLoss(address, "app")
                        .with(setting.key(), setting.value())
                        .build());
        print(
                "preset with a key twice",
                () -> AdminPreset.operations(address, "app")
                        .with(setting.key(), setting.value())
                        .with(setting.key(), setting.value() + "2"));
        print("diagnosis", () -> ConnectionDiagnosis.of(client, BRIEFLY));
        print("connect", () -> {
            try (Quorate quorate = Quorate.connector().callTimeout(BRIEFLY).connect(client)) {
                return quorate;
            }
        });
    }

    private void tryClientFiles(MarkedSetting setting) {
        String servers = "bootstrap.servers=" + address + "\n";
        tryClientFile("client.properties", servers + setting.line());
        tryClientFile(
                "application.properties", "spring.kafka." + servers + "spring.kafka.properties." + setting.line());
        for (String value : setting.yamlValues()) {
            tryClientFile(
                    "application.yml",
                    "spring.kafka:\n  bootstrap-servers: " + address + "\n  properties:\n    " + setting.key() + ": "
                            + value);
        }
        print("command config", () -> {
            try (Quorate quorate = Quorate.connect(
                    address, Files.writeString(directory.resolve("admin.properties"), setting.line()))) {
                return quorate;
            }
        });
    }

    private void tryClientFile(String name, String content) {
        print(name, () -> {
            ClientConfigFile file = ClientConfigFile.read(Files.writeString(directory.resolve(name), content));
            List<Object> results = new ArrayList<>(List.of(file, file.clients()));
            for (ClientRole role : ClientRole.values()) {
                file.clients(role)
                        .forEach(client -> results.add(ClientAudit.of(role).audit(client)));
            }
            return results;
        });
    }

    private void trySpring(MarkedSetting setting) {
        Map<String, Object> properties = new HashMap<>(Map.of(
                "spring.kafka.bootstrap-servers", address,
                "spring.kafka.admin.auto-create", "false",
                "quorate.clients.producer", "zero-loss",
                "quorate.health.enabled", "false",
                "quorate.startup.timeout", "20ms"));
        clientWith(setting).forEach((key, value) -> properties.put("spring.kafka.properties[" + key + "]", value));
        print("Spring", () -> {
            try (var context = new AnnotationConfigApplicationContext()) {
                context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", properties));
                context.registerBean(NewTopic.class, () -> new NewTopic("orders", 1, (short) 1));
                context.register(KafkaAutoConfiguration.class, QuorateAutoConfiguration.class);
                context.refresh();
                return "started";
            }
        });
    }

    private static void tryLint(MarkedSetting setting) {
        String variable = setting.variable();
        lint("server.properties", "node.id=1\n" + setting.line());
        lint("kafka.env", "KAFKA_NODE_ID=1\n" + variable + "=" + setting.value());
        String service = "services:\n  kafka:\n    image: apache/kafka:4.1.0\n";
        String pod = """
                kind: StatefulSet
                metadata: {name: kafka}
                spec:
                  template:
                    spec:
                      containers:
                      - image: apache/kafka:4.1.0
                """;
        String strimzi =
                "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: kafka}\nspec:\n  kafka:\n    replicas: 1\n";
        for (String value : setting.yamlValues()) {
            lint("compose.yaml", service + "    environment:\n      " + variable + ": " + value);
            lint("pod.yaml", pod + "        env:\n        - name: " + variable + "\n          value: " + value);
            lint("strimzi.yaml", strimzi + "    config:\n      " + setting.key() + ": " + value);
        }
        lint("compose.yaml", service + "    environment:\n    - " + variable + "=" + setting.value());
        lint(
                "compose.yaml",
                service + "    command: |\n"
                        + ("kafka-server-start.sh config/server.properties --override " + setting.line()).indent(6));
        lint(
                "map.yaml",
                pod
                        + "        command: [kafka-server-start.sh, /config/server.properties]\n        volumeMounts: [{name: config, mountPath: /config}]\n"
                        + "      volumes: [{name: config, configMap: {name: config}}]\n---\nkind: ConfigMap\nmetadata: {name: config}\ndata:\n  server.properties: |\n"
                        + ("node.id=1\n" + setting.line()).indent(4));
    }

    private static void lint(String name, String content) {
        ManifestFile file = new ManifestFile(name, content);
        print("lint of " + name, () -> ManifestLint.lint(List.of(file)));
        print("file for the lint", () -> file);
    }

    private void tryGenerators(MarkedSetting setting) {
        String key = setting.key();
        String value = setting.value();
        print("topology", () -> {
            ClusterTopology topology = topology().property(key, value).build();
            return List.of(
                    topology,
                    topology.changeFrom(topology().build()),
                    KubernetesManifests.builder(topology).build(),
                    ComposeFile.of(topology));
        });
        print("topology with a key twice", () -> topology().property(key, value).property(key, value + "2"));
        print(
                "MirrorMaker's client",
                () -> mirror().sourceClient(Map.of(key, value)).build());
        print(
                "MirrorMaker's property",
                () -> mirror().property("target." + key, value).build());
        print(
                "MirrorMaker's provider",
                () -> mirror().configProvider("vault", "example.Vault", Map.of("token", MARK))
                        .build());
    }

    private static ClusterTopologyBuilder topology() {
        return ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ")
                .release("4.4.0")
                .combined(1);
    }

    private MirrorMakerProperties.Builder mirror() {
        return MirrorMakerProperties.builder(address, "target.invalid:9092");
    }

    private void tryChanges(MarkedSetting setting) {
        String key = setting.key();
        String value = setting.value();
        print("config update", () -> ConfigUpdate.of(Configs.broker(1)).set(key, value));
        print(
                "config update with a key twice",
                () -> ConfigUpdate.of(Configs.broker(1)).set(key, value).setUnchecked(key, value));
        print("ConfigChange", () -> ConfigChange.setting(key, value));
        print(
                "restart",
                () -> UpgradeRequest.restart()
                        .change(1, ConfigChange.setting(key, value))
                        .build());
        print(
                "migration",
                () -> MigrationRequest.to(Map.of(9, new Endpoint("controller.invalid", 9093)))
                        .brokerSetting(key, value)
                        .controllerSetting(key, value)
                        .build());
        for (String yaml : setting.yamlValues()) {
            print("policy", () -> ClusterPolicyFile.parse("users:\n  app:\n    " + key + ": " + yaml, "policy.yaml"));
        }
    }

    private void tryPasswords() {
        Password password = new Password(MARK);
        URI endpoint = URI.create("https://app:" + MARK + "@" + address + "/token");
        for (ClientSecurity security : List.of(
                ClientSecurity.plain("app", password),
                ClientSecurity.scramSha512("app", password).withoutTls(),
                ClientSecurity.sasl("PLAIN", password),
                ClientSecurity.oauthBearer(endpoint, "app", password),
                ClientSecurity.mutualTls(TlsStore.pemKey(password, "chain")),
                ClientSecurity.tls().trusting(TlsStore.javaStore(directory.resolve("missing.p12"), password)))) {
            print(
                    "security",
                    () -> List.of(
                            security,
                            security.toString(),
                            AdminPreset.operations(address, "app")
                                    .security(security)
                                    .build()));
        }
        String withLogin = "app:" + MARK + "@" + address;
        print(
                "address of a preset",
                () -> ProducerPreset.zeroLoss(withLogin, "app").build());
        print(
                "address of an audit",
                () -> ClientAudit.of(ClientRole.ADMIN).audit(Map.of("bootstrap.servers", "SASL_SSL://" + withLogin)));
        print("address to connect to", () -> Quorate.connect(withLogin));
        lint("server.properties", "node.id=1\nlisteners=SASL_SSL://" + withLogin);
        try (Quorate quorate = Quorate.connector().callTimeout(BRIEFLY).connect(address)) {
            for (String written : List.of(MARK, MARK + "\n")) {
                print(
                        "SCRAM password",
                        () -> quorate.access().setPassword("app", ScramMechanism.SCRAM_SHA_512, written));
            }
            print(
                    "config plan",
                    () -> quorate.configs()
                            .plan(ConfigUpdate.of(Configs.broker(1)).set("ssl.key.password", MARK)));
        }
    }
}
