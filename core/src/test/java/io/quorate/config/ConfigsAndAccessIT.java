// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import static io.quorate.config.RawClients.await;
import static io.quorate.config.RawClients.commandConfig;
import static io.quorate.config.RawClients.createTopic;
import static io.quorate.config.RawClients.logsIn;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_256;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_512;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.access.AccessConsent;
import io.quorate.access.AccessGrant;
import io.quorate.access.AccessRole;
import io.quorate.access.Caller;
import io.quorate.access.apply.AccessOperations;
import io.quorate.cluster.ConfigSet;
import io.quorate.result.OperationResult;
import io.quorate.result.Results;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.security.Security;
import io.quorate.topic.Risk;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Configs, passwords and ACLs on one secured broker, beside Kafka's ConfigCommand and AclCommand. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConfigsAndAccessIT {
    private static final Pattern CONFIG_LINE =
            Pattern.compile("(?m)^ +(\\S+?)=(.*) sensitive=(true|false) synonyms=\\{(\\w*)");
    private static final Pattern ACL_LINE = Pattern.compile("\\(principal=[^)]*\\)");

    private TestCluster cluster;
    private Quorate quorate;
    private Configs configs;
    private KafkaTool configCommand;
    private KafkaTool aclCommand;
    private int broker;

    @BeforeAll
    void start() throws Exception {
        cluster = TestCluster.builder()
                .nodes(1)
                .security(Security.saslScram().overTls().withAuthorizer())
                .property("broker.session.timeout.ms", "9000")
                .property("log.retention.hours", "48")
                .property("log.segment.bytes", "50000000")
                // Brokers know loggers only with log4j's own context.
                .jvmArguments("-Dlog4j2.loggerContextFactory=org.apache.logging.log4j.core.impl.Log4jContextFactory")
                .start();
        broker = cluster.nodes().getFirst().nodeId();
        quorate = Quorate.using(cluster.admin());
        configs = quorate.configs();

        Path file = commandConfig(cluster);
        // The last release whose ConfigCommand is among the broker's jars.
        String jars = KafkaDistribution.of("4.3.1").jars().stream()
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        configCommand = new KafkaTool("kafka.admin.ConfigCommand", jars, cluster.bootstrapServers(), file);
        cluster.closeFirst(configCommand);
        aclCommand = new KafkaTool(
                "org.apache.kafka.tools.AclCommand",
                System.getProperty("java.class.path"),
                cluster.bootstrapServers(),
                file);
        cluster.closeFirst(aclCommand);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void describesEveryValueAsTheScriptDoes() throws Exception {
        createTopic(cluster, "described", Map.of("segment.ms", "700000"));

        assertSame(Configs.topic("described"), "--topic described");
        assertSame(Configs.broker(broker), "--broker " + broker);
        assertThat(configs.observe(Configs.topic("described")).overrides().entries())
                .extracting(ConfigEntry::name)
                .containsExactly("segment.ms");
        assertThat(configs.observe(Configs.broker(broker)).describe())
                .contains(
                        "log.segment.bytes=50000000 (STATIC_BROKER_CONFIG), overrides log.segment.bytes=1073741824",
                        "ssl.key.password=[hidden]");
        assertThatThrownBy(() -> configs.observe(Configs.broker(77)))
                .hasMessageContaining("broker 77 is down or does not exist");

        ConfigSet shown = quorate.topicOperations().configs("described");
        assertThat(shown.value("retention.ms")).contains("172800000");
        assertThat(shown.value("segment.bytes")).contains("50000000");
    }

    @Test
    void changesEachTypeOfResourceAsTheScriptDoes() throws Exception {
        createTopic(cluster, "altered", Map.of());

        alterBothWays(Configs.topic("altered"), "--topic altered", "segment.ms", "700000", "800000");
        alterBothWays(Configs.broker(broker), "--broker " + broker, "log.cleaner.backoff.ms", "20000", "30000");
        alterBothWays(
                Configs.broker(broker), "--broker " + broker, "leader.replication.throttled.rate", "20000", "30000");
        alterBothWays(Configs.cluster(), "--broker-defaults", "log.cleaner.backoff.ms", "20000", "30000");
        alterBothWays(Configs.group("billing"), "--group billing", "consumer.session.timeout.ms", "50000", "55000");
        alterBothWays(Configs.clientMetrics("apps"), "--client-metrics apps", "interval.ms", "20000", "30000");

        apply(ConfigUpdate.of(Configs.clientMetrics("listed"))
                .set("metrics", "org.apache.kafka.producer., org.apache.kafka.consumer."));
        assertThat(configs.listClientMetrics()).contains("listed");
        assertThat(configs.plan(ConfigUpdate.of(Configs.group("nobody")).set("consumer.session.timeout.ms", "50000"))
                        .notes()
                        .toString())
                .contains("does not exist");
    }

    private void alterBothWays(ConfigResource resource, String entity, String key, String first, String second) {
        configCommand.run(entity + " --alter --add-config " + key + "=" + first);
        await(() -> configs.observe(resource).overrides().value(key).equals(Optional.of(first)));
        apply(ConfigUpdate.of(resource).set(key, second));
        assertThat(configCommand.run(entity + " --describe")).contains(key + "=" + second);
        apply(ConfigUpdate.of(resource).remove(key));
        assertThat(configCommand.run(entity + " --describe")).doesNotContain(key + "=" + second);
    }

    @Test
    void aShorterRetentionNamesItsTopicsNeedsConsentAndCanBeUndone() throws Exception {
        createTopic(cluster, "inherits", Map.of());
        createTopic(cluster, "own", Map.of("retention.ms", "1000000"));
        ConfigUpdate shorter = ConfigUpdate.of(Configs.cluster()).set("log.retention.ms", "3600000");
        ConfigPlan stale = configs.plan(shorter);
        createTopic(cluster, "latecomer", Map.of());
        assertThat(configs.apply(stale, Risk.DATA_LOSS).describe()).contains("stale", "latecomer");

        ConfigPlan plan = configs.plan(shorter);
        assertThat(plan.describe())
                .contains("topic inherits", "172800000 (2d) (STATIC_BROKER) -> 3600000 (1h)")
                .doesNotContain("topic own");
        assertThat(configs.apply(plan).describe()).contains("no consent to [DATA_LOSS]");
        configs.apply(plan, Risk.DATA_LOSS).requireSuccess();
        assertThat(configCommand.run("--topic inherits --describe --all")).contains(" retention.ms=3600000 ");

        ConfigPlan undo = configs.planUndo(plan);
        assertThat(undo.describe()).contains("-> 172800000 (2d) (STATIC_BROKER)");
        configs.apply(undo).requireSuccess();
        await(() -> configCommand.run("--topic inherits --describe --all").contains(" retention.ms=172800000 "));
    }

    @Test
    void refusesWhatTheScriptAcceptsWithoutEffect() {
        ConfigUpdate one = ConfigUpdate.of(Configs.broker(broker));
        configCommand.run("--broker " + broker
                + " --alter --add-config num.io.treads=9,log.cleaner.io.max.bytes.per.second=2000000");
        await(() -> configs.observe(one.resource()).describe().contains("num.io.treads=[hidden]"));

        assertThat(refusal(one.set("num.io.treads", "9"))).contains("did you mean num.io.threads?");
        assertThat(refusal(one.set("log.retention.hours", "9"))).contains("is static: use log.retention.ms");
        assertThat(refusal(one.set("num.io.threads", "100"))).contains("brokers would reject");
        assertThat(refusal(one.set("min.insync.replicas", "2"))).contains("brokers would reject");
        assertThat(refusal(ConfigUpdate.of(Configs.cluster()).set("log.cleaner.io.max.bytes.per.second", "10000000")))
                .contains("its own log.cleaner.io.max.bytes.per.second=2000000");
        apply(ConfigUpdate.of(Configs.cluster())
                .set("log.cleaner.io.max.bytes.per.second", "10000000")
                .keepBrokerOverrides());
        // A key that brokers do not know may be that of a plug-in.
        ConfigUpdate removal = one.remove("num.io.treads").remove("log.cleaner.io.max.bytes.per.second");
        configs.apply(configs.plan(removal), Risk.DATA_LOSS).requireSuccess();
    }

    @Test
    void undoesALoggerLevel() {
        String logger = "kafka.server.KafkaConfig";
        String describe = "--broker-logger " + broker + " --describe";
        ConfigUpdate change = ConfigUpdate.of(Configs.loggers(broker));
        assertThat(refusal(change.set("kafka.server.KafkaConfg", "DEBUG"))).contains("did you mean " + logger);
        assertThat(refusal(change.set(logger, "LOUD"))).contains("brokers would reject");
        assertThat(refusal(change.remove("root"))).contains("brokers would reject");

        ConfigPlan plan = configs.plan(change.set(logger, "DEBUG"));
        assertThat(configCommand.run(describe)).contains(logger + "=WARN");
        configs.apply(plan).requireSuccess();
        assertThat(configCommand.run(describe)).contains(logger + "=DEBUG");
        configs.apply(configs.planUndo(plan)).requireSuccess();
        assertThat(configCommand.run(describe)).contains(logger + "=WARN");
        apply(change.remove(logger));
        assertThat(configCommand.run(describe)).contains(logger + "=INFO");
    }

    @Test
    void writesTheSameKeystorePathAgainAndShowsNoSecret() throws Exception {
        Map<String, String> file = cluster.properties(broker);
        String prefix = "listener.name.sasl_ssl.ssl.keystore.";
        ConfigUpdate one = ConfigUpdate.of(Configs.broker(broker));
        ConfigUpdate reload = one.set(prefix + "location", Objects.requireNonNull(file.get("ssl.keystore.location")));
        apply(reload);
        assertThat(Results.textOfSuccess(configs.apply(configs.plan(reload)))).startsWith("Changed");
        ConfigPlan beforeTheDamage = configs.plan(reload);
        Path store = Path.of(Objects.requireNonNull(file.get("ssl.keystore.location")));
        byte[] intact = Files.readAllBytes(store);
        try {
            Files.writeString(store, "not a keystore");
            assertThat(refusal(reload)).contains("Failed to load SSL keystore");
            assertThat(configs.apply(beforeTheDamage).describe()).contains("Did not", "Failed to load SSL keystore");
        } finally {
            Files.write(store, intact);
        }
        assertThat(refusal(one.set("ssl.keystore.location", "/none"))).contains("listener prefix");

        String secret = Objects.requireNonNull(file.get("ssl.keystore.password"));
        ConfigPlan plan = configs.plan(one.set(prefix + "password", secret));
        String result = Results.textOfSuccess(configs.apply(plan, Risk.AVAILABILITY));
        assertThat(plan + plan.toJson() + result).contains("[hidden]").doesNotContain(secret);
        configs.apply(configs.planUndo(plan), Risk.AVAILABILITY).requireSuccess();
    }

    @Test
    void setsAndDeletesPasswordsThatRealLoginsProve() {
        AccessOperations unnamed = quorate.access();
        AccessOperations access = unnamed.as(Caller.of("User:quorate")).brokersLogInAs("quorate");
        ScramMechanism used = ScramMechanism.fromMechanismName(
                String.valueOf(cluster.clientConfig().get("sasl.mechanism")));

        assertThatThrownBy(() -> unnamed.setPassword("alice", used, "first\n")).hasMessageContaining("line break");
        unnamed.setPassword("alice", used, "first").requireSuccess();
        await(() -> logsIn(cluster, "alice", "first"));
        configCommand.run("--user bob --alter --add-config " + used.mechanismName() + "=[password=other]");
        await(() -> access.listUsers().containsKey("bob"));
        assertThat(access.listUsers().get("alice")).isEqualTo(access.listUsers().get("bob"));

        assertThat(unnamed.setPassword("alice", used, "second").describe()).contains("brokersLogInAs");
        access.setPassword("alice", used, "second").requireSuccess();
        await(() -> logsIn(cluster, "alice", "second") && !logsIn(cluster, "alice", "first"));

        assertThat(access.deletePassword("quorate", used, Risk.AVAILABILITY).isSuccess())
                .isFalse();
        assertThat(access.deletePassword("alicx", used).describe()).contains("did you mean alice?");
        ScramMechanism other = used == SCRAM_SHA_256 ? SCRAM_SHA_512 : SCRAM_SHA_256;
        access.setPassword("alice", new ScramCredentialInfo(other, 8192), "third")
                .requireSuccess();
        assertThat(Results.textOfSuccess(access.deletePassword("alice", used))).contains("can still log in");
        await(() -> !logsIn(cluster, "alice", "second"));
        assertThat(configCommand.run("--user alice --describe"))
                .contains(other.mechanismName() + "=iterations=8192")
                .doesNotContain(used.mechanismName());
    }

    @Test
    void addsListsAndRemovesAclsAsTheScriptDoes() {
        AccessOperations access = quorate.access().as(Caller.superUser());
        aclCommand.run(
                "--add --allow-principal User:script --operation Read --topic shop. --resource-pattern-type prefixed");
        access.apply(access.planAdd(AccessGrant.toUser("java")
                        .role(AccessRole.READ_TOPICS, "shop.orders")
                        .build()
                        .acls()))
                .requireSuccess();

        AclBindingFilter applying = new AclBindingFilter(
                new ResourcePatternFilter(ResourceType.TOPIC, "shop.orders", PatternType.MATCH),
                AccessControlEntryFilter.ANY);
        String list = "--list --topic shop.orders --resource-pattern-type match";
        await(() -> access.listAcls(applying).size() == 2);
        assertThat(ACL_LINE.matcher(aclCommand.run(list)).results().map(match -> match.group()))
                .containsExactlyInAnyOrderElementsOf(access.listAcls(applying).stream()
                        .map(acl -> acl.entry().toString())
                        .toList());

        assertThat(access.apply(access.planRemove(of("User:script"))).describe())
                .contains("consent to UNKNOWN_OWNER is required");
        assertThat(access.apply(access.planRemove(of("User:scirpt"))).isSuccess())
                .isFalse();
        assertThat(access.apply(access.planRemove(AccessRole.READ_TOPICS.acls("User:jaav", "*", "shop.orders")))
                        .isSuccess())
                .isFalse();
        access.apply(access.planRemove(of("User:script"), new AccessConsent("User:script", Risk.UNKNOWN_OWNER)))
                .requireSuccess();
        assertThat(aclCommand.run(list)).contains("User:java").doesNotContain("User:script");
        aclCommand.run("--remove --force --allow-principal User:java --operation Read --topic shop.orders");
        await(() -> access.listAcls(applying).isEmpty());
    }

    @Test
    void aRestrictedPrincipalLearnsWhatItLacksAndCannotLockItselfOut() throws Exception {
        createTopic(cluster, "hidden", Map.of());
        try (Admin admin = Admin.create(cluster.principal("ops"))) {
            Quorate ops = Quorate.using(admin);
            assertThatThrownBy(() -> ops.configs().observe(Configs.cluster()))
                    .hasMessageContaining("Missing ACL: DESCRIBE_CONFIGS on the cluster");
            assertThat(ops.access().setPassword("eve", SCRAM_SHA_512, "secret").describe())
                    .contains("Missing ACL: DESCRIBE on the cluster");

            quorate.access()
                    .apply(quorate.access()
                            .planAdd(AccessGrant.toUser("ops")
                                    .role(AccessRole.OPERATE, "*")
                                    .build()
                                    .acls()))
                    .requireSuccess();
            ConfigPlan plan =
                    ops.configs().plan(ConfigUpdate.of(Configs.cluster()).set("log.retention.ms", "1000"));
            assertThat(plan.describe()).contains("hidden or unreadable topics", "DATA_LOSS");

            AccessOperations access = ops.access().as(Caller.of("User:ops"));
            OperationResult result =
                    access.apply(access.planRemove(of("User:ops"), new AccessConsent("User:ops", Risk.UNKNOWN_OWNER)));
            assertThat(result.describe()).contains("would lock the caller");
            assertThat(access.listAcls(of("User:ops"))).hasSize(3);
        }
    }

    private static AclBindingFilter of(String principal) {
        return new AclBindingFilter(
                ResourcePatternFilter.ANY,
                new AccessControlEntryFilter(principal, null, AclOperation.ANY, AclPermissionType.ANY));
    }

    private void assertSame(ConfigResource resource, String entity) {
        List<String> printed = CONFIG_LINE
                .matcher(configCommand.run(entity + " --describe --all"))
                .results()
                .map(line -> line.group(1) + "=" + line.group(2) + " " + line.group(3) + " " + line.group(4))
                .toList();
        assertThat(configs.observe(resource).entries().stream()
                        .map(entry -> entry.name() + "=" + entry.value() + " " + entry.isSensitive() + " "
                                + (entry.synonyms().isEmpty() ? "" : entry.source())))
                .hasSizeGreaterThan(20)
                .containsExactlyInAnyOrderElementsOf(printed);
    }

    private void apply(ConfigUpdate change) {
        configs.apply(configs.plan(change)).requireSuccess();
    }

    private String refusal(ConfigUpdate change) {
        OperationResult result = configs.apply(configs.plan(change), Risk.values());
        assertThat(result.isSuccess()).as(result.describe()).isFalse();
        return result.describe();
    }
}
