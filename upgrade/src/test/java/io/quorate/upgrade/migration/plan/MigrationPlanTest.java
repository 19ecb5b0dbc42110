// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan;

import static io.quorate.upgrade.migration.state.BrokerMode.KRAFT;
import static io.quorate.upgrade.migration.state.BrokerMode.MIGRATION;
import static io.quorate.upgrade.migration.state.BrokerMode.ZOOKEEPER;
import static io.quorate.upgrade.plan.PlanSamples.assertOutput;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.problem.Problem;
import io.quorate.result.PlanChangedException;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.HostLimits;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import io.quorate.upgrade.migration.plan.internal.MigrationStep;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class MigrationPlanTest {
    private static final Map<Integer, Endpoint> CONTROLLERS =
            Map.of(11, new Endpoint("c1", 9093), 12, new Endpoint("c2", 9093), 13, new Endpoint("c3", 9093));

    private final Map<Integer, Map<String, String>> files = new TreeMap<>();
    private final List<Integer> replicas = new ArrayList<>(List.of(1, 2, 3));
    private final MigrationRequest.Builder request = MigrationRequest.to(CONTROLLERS);
    private final Map<String, ConfigValue> dynamic = new HashMap<>();
    private final Map<Integer, Observed<HostLimits>> limits = new HashMap<>();
    private String reportedHost = "b%d";
    private Instant oldestRecord = Instant.parse("2026-11-11T08:00:00Z");
    private String release = "3.9.2";
    private Optional<String> obstacle = Optional.empty();
    private Optional<String> note = Optional.empty();
    private Map<Integer, Boolean> controllers = Map.of();
    private BrokerMode mode = ZOOKEEPER;

    MigrationPlanTest() {
        for (int node = 1; node <= 3; node++) {
            files.put(
                    node,
                    new HashMap<>(Map.of(
                            "broker.id", String.valueOf(node),
                            "zookeeper.connect", "zk:2181",
                            "inter.broker.protocol.version", "3.9-IV0",
                            "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT")));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "sasl.enabled.mechanisms, 'PLAIN,SCRAM-SHA-512', true",
        "listener.name.clients.sasl.enabled.mechanisms, SCRAM-SHA-256, true",
        "listener.name.clients.scram-sha-256.sasl.jaas.config, hidden, true",
        "sasl.enabled.mechanisms, PLAIN, false"
    })
    void withScramThePlanWarnsOfDeletionsAndControllersTakeEarlySnapshots(String key, String value, boolean isScram) {
        String interval = "metadata.log.max.snapshot.interval.ms";
        file(2).put(key, value);

        assertThat(plan().isExecutable()).isTrue();
        assertThat(plan().describe().contains("Delete SCRAM users before")).isEqualTo(isScram);
        assertThat(MigrationSettings.of(plan()).controller(11).set().get(interval))
                .isEqualTo(isScram ? "60000" : null);
        assertThat(MigrationSettings.of(plan()).finalized().unset().contains(interval))
                .isEqualTo(isScram);

        request.controllerSetting(interval, "5000");
        assertThat(MigrationSettings.of(plan()).controller(11).set()).containsEntry(interval, "5000");
        assertThat(MigrationSettings.of(plan()).finalized().unset()).doesNotContain(interval);
    }

    @Test
    void aFinalizedMigrationSaysWhyItIsNotExecutable() {
        mode = BrokerMode.KRAFT;
        controllers = Map.of(11, false, 12, false, 13, false);

        assertThat(plan().isExecutable()).isFalse();
        assertThat(plan().problems())
                .map(Problem::message)
                .containsExactly("The migration is finalized and cannot be rolled back.");
        assertThat(plan().findings()).containsAll(plan().problems());
    }

    /** A run takes nothing from the ticket of a migration, so only its facts can mislead. */
    @Test
    void anEditOfAnyFactVoidsTheTicket() {
        MigrationPlan plan = plan();
        plan.requireSameAs(plan.toJson());
        assertThat(plan.facts().keySet()).isNotEmpty().allSatisfy(fact -> {
            String edited = plan.toJson().replaceAll("\"" + Pattern.quote(fact) + "\": ?\"", "$0x");
            assertThatThrownBy(() -> plan.requireSameAs(edited))
                    .as(fact)
                    .isInstanceOfAny(PlanChangedException.class, IllegalArgumentException.class);
        });
    }

    @Test
    void describesThePlan() {
        assertOutput("migration-plan", plan().describe());
    }

    @Test
    void showsPhasesRestartsAndTheLastMomentOfReturn() {
        MigrationPlan plan = plan();

        assertThat(plan.isExecutable()).as(plan.describe()).isTrue();
        assertThat(plan.toJson()).contains("\"executable\": true", "\"findings\": [");
        assertThat(plan.describe())
                .contains("Now: phase 0", "each broker twice, each controller once")
                .contains("phase 5: every broker runs in KRaft mode, and metadata is still written to ZooKeeper")
                .contains(
                        "Point of no return: when a controller that was restarted without ZooKeeper becomes the active controller");
    }

    @Test
    void namesEverythingThatWouldBreakTheCopy() {
        release = "3.8.1";
        assertThat(blocking()).contains("Upgrade every node to 3.9.2 first");
        release = "3.9.2";
        obstacle = Optional.of("this place cannot");
        assertThat(blocking()).contains("this place cannot");
        obstacle = Optional.empty();
        note = Optional.of("{\"version\":0,\"kraft_metadata_offset\":1234,\"kraft_controller_id\":11}");
        assertThat(blocking())
                .contains("an earlier attempt copied the metadata up to offset 1234", "delete /migration");
        note = Optional.of("{\"version\":0,\"kraft_metadata_offset\":-1}");
        assertThat(plan().isExecutable()).isTrue();
        controllers = Map.of(11, false);
        assertThat(blocking()).contains("controllers [11] run without zookeeper.metadata.migration.enable");
        controllers = Map.of();
        replicas.add(4);
        assertThat(blocking()).contains("brokers [4] have replicas but are offline");
    }

    @Test
    void namesSettingsThatNodesWouldNotStartWith() {
        file(1).remove("broker.id");
        file(2).put("inter.broker.protocol.version", "3.6-IV2");

        assertThat(blocking())
                .contains("broker 1 has a generated id: set broker.id=1 and broker.id.generation.enable=false")
                .contains("broker 2 uses inter.broker.protocol.version=3.6-IV2")
                .contains("upgrades.finalizeUpgrade(plan)");
    }

    @Test
    void refusesAnAnonymousSuperUserOnlyBeforeTheControllersRun() {
        files.values()
                .forEach(file -> file.putAll(Map.of(
                        "authorizer.class.name", MigrationSettings.OLD_AUTHORIZER, "listeners", "PLAINTEXT://:9092")));
        request.controllerSetting("authorizer.class.name", MigrationSettings.NEW_AUTHORIZER)
                .controllerSetting("super.users", "User:ANONYMOUS");
        assertThat(blocking()).contains("ANONYMOUS_ACCESS");

        controllers = Map.of(11, true, 12, true, 13, true);
        assertThat(plan().isExecutable()).isTrue();
        assertThat(plan().describe()).contains("anonymous-access WARNING");
    }

    @ParameterizedTest
    @CsvSource({"2, broker.id", "2, node.id", "1001, broker.id"})
    void givesTheWholeRemedyForAnIdOfMinusOne(int node, String key) {
        files.put(node, new HashMap<>(file(1)));
        file(node).remove("broker.id");
        file(node).put(key, "-1");

        assertThat(blocking())
                .contains(
                        "set broker.id=" + node + " and broker.id.generation.enable=false",
                        "remove any node.id=-1",
                        "Restart it");
        assertOnlyWarnsOnceControllersRun("has a generated id");
    }

    @Test
    void refusesASecretThatAHostWillNotWrite() {
        limits.put(2, Observed.present(HostLimits.NONE.withWorldReadableFile("/etc/broker", Set.of("old.password"))));
        limits.put(12, Observed.present(HostLimits.NONE.withWorldReadableFile("/etc/controller", Set.of())));
        request.brokerSetting("old.password", "hunter2");
        assertThat(plan().describe()).contains("Preflight: passed", "a different value of old.password");

        request.brokerSetting("ssl.key.password", "hunter2").controllerSetting("ssl.keystore.password", "hunter2");
        assertThat(blocking())
                .contains(
                        "ssl.key.password cannot be written on node 2",
                        "ssl.keystore.password cannot be written on node 12")
                .doesNotContain("hunter2");
        assertOnlyWarnsOnceControllersRun("ssl.key.password cannot be written");
        mode = MIGRATION;
        assertThat(plan().describe()).doesNotContain("cannot be written");
    }

    @Test
    void refusesASettingThatTheStartCommandOverrides() {
        limits.put(2, Observed.present(HostLimits.of(List.of(), List.of(), Map.of("num.io.threads", "overridden"))));
        request.brokerSetting("num.io.threads", "4");

        assertThat(blocking()).contains("num.io.threads cannot be changed on node 2: overridden");
        assertOnlyWarnsOnceControllersRun("num.io.threads cannot be changed");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            zookeeper.connect    | localhost:2181                                | c1        | FAILED
            zookeeper.connect    | 127.0.0.1:2181, [::1]:2182/kafka              | c1        | FAILED
            zookeeper.connect    | LOCALHOST/kafka                               | c1        | FAILED
            zookeeper.connect    | localhost:2181,zk2:2181                       | c1        | PASSED
            zookeeper.connect    | localhost.example.com:2181                    | c1        | PASSED
            zookeeper.connect    | localhost:2181                                | B2        | WARNING
            zookeeper.connect    | localhost:2181                                | 127.0.0.1 | PASSED
            advertised.listeners | PLAINTEXT://localhost:9092                    | c1        | FAILED
            listeners            | plaintext://[::1]:9092                        | c1        | FAILED
            listeners            | PLAINTEXT://:9092                             | c1        | PASSED
            advertised.listeners | PLAINTEXT://b1:9092,LOCAL://localhost:9094    | c1        | PASSED
            advertised.listeners | PLAINTEXT://localhost:9092,OUTSIDE://c1:9094  | c1        | WARNING
            advertised.listeners | PLAINTEXT://localhost:9092                    | ::1       | PASSED
            """)
    void judgesALoopbackAddressByTheHostsOfTheControllers(
            String key, String value, String controllerHost, PreflightFinding.Severity expected) {
        file(1).put(key, value);
        MigrationRequest onThatHost = MigrationRequest.to(Map.of(
                        11,
                        new Endpoint(controllerHost, 9093),
                        12,
                        new Endpoint(controllerHost, 9095),
                        13,
                        new Endpoint(controllerHost, 9097)))
                .build();

        assertThat(MigrationPlan.of(survey(), onThatHost).preflight().findings())
                .filteredOn(finding -> finding.check() == PreflightCheck.CONFIGS)
                .last()
                .extracting(PreflightFinding::severity)
                .isEqualTo(expected);
    }

    @Test
    void acceptsLoopbackAddressesThatTheRequestReplaces() {
        file(1).putAll(Map.of("zookeeper.connect", "localhost:2181", "listeners", "PLAINTEXT://:9092"));
        reportedHost = "localhost";
        assertThat(blocking())
                .contains("zookeeper.connect=localhost:2181", "broker 1 advertises PLAINTEXT://localhost:9092");

        request.controllerSetting("zookeeper.connect", "b1:2181")
                .brokerSetting("advertised.listeners", "PLAINTEXT://b1:9092");
        assertThat(plan().describe()).contains("Preflight: passed").doesNotContain("localhost");
    }

    @Test
    void aLoopbackAddressBlocksNeitherAMigrationThatHasBegunNorOneWithAnOverride() {
        file(1).put("advertised.listeners", "PLAINTEXT://localhost:9092");
        assertOnlyWarnsOnceControllersRun("broker 1 advertises");
        mode = MIGRATION;
        controllers = Map.of();
        assertThat(plan().describe())
                .as("the controllers are down")
                .contains("Preflight: passed", "broker 1 advertises");

        mode = ZOOKEEPER;
        request.override(PreflightCheck.CONFIGS, "c1, c2 and c3 are names of the broker's host");
        assertThat(plan().isExecutable()).isTrue();
    }

    @Test
    void removesTheBrokerIdOfKafkasSampleFileFromAController() {
        assertThat(MigrationSettings.of(plan()).controller(11).unset()).containsExactly("broker.id");

        request.controllerSetting("broker.id", "11");
        assertThat(MigrationSettings.of(plan()).controller(11).unset()).isEmpty();
    }

    @Test
    void warnsIfTheControllersOwnFilesChooseTheirStorage() {
        assertThat(plan().describe()).contains("Preflight: passed", "/tmp/kafka-logs");

        request.controllerSetting("metadata.log.dir", "/var/lib/kafka/metadata");
        assertThat(plan().describe()).doesNotContain("/tmp/kafka-logs");
    }

    private void assertOnlyWarnsOnceControllersRun(String text) {
        assertThat(blocking()).contains(text);
        controllers = Map.of(11, true, 12, true, 13, true);
        assertThat(plan().describe()).contains("Preflight: passed", text);
    }

    @ParameterizedTest
    @EnumSource(names = {"DYNAMIC_BROKER", "DYNAMIC_CLUSTER_DEFAULT"})
    void refusesAThreadCountThatCostsRecordsWithKraft(ConfigValue.Source level) {
        doubleTwice(level);
        assertThat(blocking()).contains("DATA_LOSS", "Topics: t");
        assertThat(plan().describe()).contains("put num.replica.fetchers=4");

        request.brokerSetting("num.replica.fetchers", "4");
        assertThat(plan().describe()).contains("Preflight: passed").doesNotContain("KAFKA-20890");
        mode = MIGRATION; // too late for the request's settings
        assertThat(blocking()).contains("DATA_LOSS");
        files.values().forEach(file -> file.put("process.roles", "broker"));
        assertThat(plan().describe()).doesNotContain("KAFKA-20890");
    }

    @Test
    void onlyWarnsOfAThreadCountWithoutAVictimOrWithConsent() {
        doubleTwice(ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT);
        oldestRecord = Instant.parse("2026-11-20T08:00:00Z");
        assertThat(plan().describe()).contains("Preflight: passed", "KAFKA-20890");

        oldestRecord = Instant.parse("2026-11-11T08:00:00Z");
        request.override(PreflightCheck.DATA_LOSS, "agreed");
        assertThat(plan().isExecutable()).isTrue();
    }

    private void doubleTwice(ConfigValue.Source level) {
        files.values().forEach(file -> file.putAll(Map.of("num.replica.fetchers", "1", "log.retention.hours", "168")));
        dynamic.put("num.replica.fetchers", new ConfigValue("4", level));
        dynamic.put("log.retention.ms", new ConfigValue("2592000000", level));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            advertised.listeners           | A://h:1,B://other:2     | b://h:2, A://h:1                 | false
            listeners                      | A://h:1,B://h:2,C://h:3 | A://h:1,B://h:2                  | false
            listener.security.protocol.map | A:SSL,B:SSL             | A:SSL,B:SSL,CONTROLLER:PLAINTEXT | false
            listener.name.b.ssl.client.auth | required               | none                             | true
            """)
    void namesDynamicListenerConfigsThatKraftIgnores(
            String key, String ignored, String harmless, boolean isExecutable) {
        files.values().forEach(file -> file.putAll(Map.of("listeners", "A://h:1,B://h:2", "ssl.client.auth", "none")));
        String stock = plan().describe();

        dynamic.put(key, new ConfigValue(ignored, ConfigValue.Source.DYNAMIC_BROKER));
        assertThat(plan().describe()).contains(key);
        assertThat(plan().isExecutable()).isEqualTo(isExecutable);

        dynamic.put(key, new ConfigValue(harmless, ConfigValue.Source.DYNAMIC_BROKER));
        assertThat(plan().describe()).isEqualTo(stock);
    }

    @Test
    void refusesAControllerListenerWhoseNameABrokerUses() {
        file(2).put("control.plane.listener.name", "controller");
        request.override(PreflightCheck.CONFIGS, "it cannot hold");

        assertThat(blocking())
                .contains("broker 2 already has a listener named CONTROLLER", "MigrationRequest.Builder.listener");
        request.listener("quorum", "PLAINTEXT");
        assertThat(plan().isExecutable()).isTrue();
        file(1).put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,QUORUM:SSL");
        assertThat(blocking()).contains("broker 1 has QUORUM:SSL");
    }

    @Test
    void wantsTheBrokersSecurityForTheControllers() {
        file(1).put("authorizer.class.name", MigrationSettings.OLD_AUTHORIZER);
        file(1).put("zookeeper.ssl.client.enable", "true");
        file(1).put("password.encoder.secret", "[hidden]");

        assertThat(blocking())
                .contains("authorizer.class.name", "zookeeper.ssl.client.enable", "password.encoder.secret");
        request.controllerSetting("authorizer.class.name", MigrationSettings.NEW_AUTHORIZER)
                .controllerSetting("zookeeper.ssl.client.enable", "true")
                .controllerSetting("password.encoder.secret", "x");
        assertThat(plan().isExecutable()).isTrue();
    }

    @Test
    void warnsWithoutTheInterBrokerMechanismOrALogin() {
        file(1).put("listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT");
        file(1).put("sasl.mechanism.inter.broker.protocol", "PLAIN");

        assertThat(plan().describe())
                .contains("configs WARNING", "sasl.mechanism.inter.broker.protocol", "the run stops");
        request.controllerSetting("sasl.mechanism.inter.broker.protocol", "PLAIN")
                .controllerSetting("sasl.enabled.mechanisms", "PLAIN");
        assertThat(plan().isExecutable()).isTrue();
        assertThat(plan().describe())
                .contains("configs WARNING: listener.name.plaintext.plain.sasl.jaas.config", "outage");
    }

    @Test
    void givesTheControllersTheSettingsThatTheyApplyAfterTheMigration() {
        files.values()
                .forEach(file -> file.putAll(Map.of(
                        "default.replication.factor",
                        "3",
                        "delete.topic.enable",
                        "false",
                        "num.partitions",
                        "6",
                        "log.dirs",
                        "/data")));
        file(1).put("log.retention.hours", "1");
        request.controllerSetting("num.partitions", "12");

        MigrationPlan plan = plan();

        assertThat(plan.isExecutable()).as(plan.describe()).isTrue();
        assertThat(plan.describe()).contains("default.replication.factor=3");
        assertThat(MigrationSettings.of(plan).controller(11).set())
                .containsEntry("default.replication.factor", "3")
                .containsEntry("delete.topic.enable", "false")
                .containsEntry("num.partitions", "12")
                .doesNotContainKeys("log.dirs", "log.retention.hours");
    }

    @Test
    void blocksOnSettingsThatItCannotCopy() {
        file(1).put("unclean.leader.election.enable", "true");
        file(2).put("create.topic.policy.class.name", "com.example.Policy");
        file(3).put("delegation.token.secret.key", "hunter2");

        assertThat(blocking())
                .contains("the brokers disagree: {1=true", "com.example.Policy", "delegation.token.secret.key")
                .doesNotContain("hunter2");
        request.controllerSetting("unclean.leader.election.enable", "false")
                .controllerSetting("create.topic.policy.class.name", "com.example.Policy")
                .controllerSetting("delegation.token.secret.key", "hunter2");
        assertThat(plan().isExecutable()).isTrue();
        assertThat(plan().describe() + request.build()).doesNotContain("hunter2");
    }

    @Test
    void plansTheWholeWayInThreeParts() {
        KafkaVersion target = KafkaVersion.of("4.4.0");
        release = "2.8.2";
        WayToKafka4 old = WayToKafka4.of(survey(), request.build(), target);
        release = "3.9.2";
        WayToKafka4 ready = WayToKafka4.of(survey(), request.build(), target);
        mode = KRAFT;
        controllers = Map.of(11, true, 12, true, 13, true);
        WayToKafka4 dualWrite = WayToKafka4.of(survey(), request.build(), target);
        controllers = Map.of(11, false, 12, false, 13, false);

        assertThat(old.part()).isEqualTo(WayToKafka4.Part.BRIDGE);
        assertThat(old.upgrade().orElseThrow().isExecutable())
                .as(old.describe())
                .isTrue();
        assertThat(ready.part()).isEqualTo(WayToKafka4.Part.MIGRATION);
        assertThat(ready.describe()).contains("done 1. upgrade to 3.9.2", "> 2. migrate from ZooKeeper to KRaft");
        assertThat(dualWrite.part()).isEqualTo(WayToKafka4.Part.MIGRATION);
        assertThat(WayToKafka4.of(survey(), request.build(), target).next()).contains(target);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> WayToKafka4.of(survey(), request.build(), KafkaVersion.of("3.9.2")))
                .withMessageContaining("supports ZooKeeper");
    }

    @Test
    void canBeToldThatOneControllerIsEnough() {
        MigrationRequest.Builder one = MigrationRequest.to(Map.of(11, new Endpoint("c1", 9093)));
        MigrationPlan filed = MigrationPlan.of(survey(), one.build());

        MigrationPlan approved = MigrationPlan.of(
                survey(), one.override(PreflightCheck.QUORUM, "a test").build());

        assertThat(filed.isExecutable()).isFalse();
        assertThat(approved.isExecutable()).isTrue();
        approved.requireSameAs(filed.toJson());
    }

    @Test
    void givesEachNodeTheSettingsOfItsPhase() {
        file(1).putAll(Map.of("authorizer.class.name", MigrationSettings.OLD_AUTHORIZER, "zookeeper.set.acl", "true"));
        MigrationSettings settings = new MigrationSettings(request.build(), survey().settings());
        ConfigChange entering = settings.intoMigration(1, "3.9");
        ConfigChange kraft = settings.intoKraft(1);

        assertThat(settings.controller(11).set())
                .containsEntry("listeners", "CONTROLLER://c1:9093")
                .containsEntry("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT")
                .containsEntry("inter.broker.listener.name", "PLAINTEXT")
                .containsEntry("controller.quorum.voters", "11@c1:9093,12@c2:9093,13@c3:9093")
                .containsEntry("zookeeper.connect", "zk:2181");
        assertThat(entering.set())
                .containsEntry("zookeeper.metadata.migration.enable", "true")
                .containsEntry("controller.listener.names", "CONTROLLER");
        assertThat(kraft.set())
                .containsEntry("node.id", "1")
                .containsEntry("authorizer.class.name", MigrationSettings.NEW_AUTHORIZER);
        assertThat(kraft.unset())
                .contains("broker.id", "zookeeper.set.acl", "zookeeper.connect", "inter.broker.protocol.version");
        assertThat(settings.finalized().unset())
                .containsExactly(
                        "inter.broker.listener.name", "zookeeper.connect", "zookeeper.metadata.migration.enable");
    }

    @ParameterizedTest
    @CsvSource({"SASL_SSL, sasl.kerberos.principal.to.local.rules", "SSL, ssl.principal.mapping.rules"})
    void namesTheRulesForPrincipalsThatTheControllersNeed(String protocol, String key) {
        file(1).put(key, "RULE:own");
        assertThat(plan().describe()).doesNotContain(key);

        request.listener("CONTROLLER", protocol);
        assertThat(plan().isExecutable()).isTrue();
        assertThat(plan().describe()).contains(key + ": the brokers derive principals");

        request.controllerSetting(key, "RULE:own");
        assertThat(plan().describe()).doesNotContain("derive principals");
    }

    @Test
    void decidesTheNextStepFromWhatIsSeen() {
        MigrationSigns half = signs(Map.of(1, MIGRATION, 2, ZOOKEEPER));
        MigrationSigns all = signs(Map.of(1, MIGRATION, 2, MIGRATION));

        assertThat(MigrationStep.forward(half, MigrationPhase.ENTERING)).contains(MigrationStep.ENTER_MIGRATION);
        assertThat(MigrationStep.forward(all, MigrationPhase.ENTERING)).contains(MigrationStep.AWAIT_COPY);
        assertThat(MigrationStep.forward(signs(Map.of(1, KRAFT)), MigrationPhase.DUAL_WRITE))
                .isEmpty();
    }

    private Map<String, String> file(int node) {
        return java.util.Objects.requireNonNull(files.get(node));
    }

    private MigrationPlan plan() {
        return MigrationPlan.of(survey(), request.build());
    }

    private String blocking() {
        MigrationPlan plan = plan();
        assertThat(plan.isExecutable()).isFalse();
        return plan.preflight().blocking().toString();
    }

    private MigrationSigns signs(Map<Integer, BrokerMode> brokers) {
        return new MigrationSigns(brokers, controllers, OptionalInt.empty(), Optional.of(false), List.of());
    }

    private MigrationSurvey survey() {
        List<Broker> brokers = new ArrayList<>();
        Map<Integer, DetectedVersion> versions = new HashMap<>();
        Map<Integer, NodeSettings> settings = new HashMap<>();
        Map<Integer, BrokerMode> modes = new HashMap<>();
        Map<Integer, Map<String, List<ConfigValue>>> bySource = new HashMap<>();
        files.forEach((node, file) -> {
            Map<String, List<ConfigValue>> values = new HashMap<>();
            dynamic.forEach((key, value) -> values.put(key, new ArrayList<>(List.of(value))));
            file.forEach((key, value) -> values.computeIfAbsent(key, _ -> new ArrayList<>())
                    .add(new ConfigValue(value, ConfigValue.Source.STATIC_BROKER)));
            bySource.put(node, values);
            brokers.add(new Broker(node, new Endpoint(reportedHost.replace("%d", node.toString()), 9092), null, false));
            versions.put(node, DetectedVersion.ofExact(node, KafkaVersion.of(release), "the test says so"));
            settings.put(node, new NodeSettings(file, new HashSet<>(file.keySet())));
            modes.put(node, mode);
        });
        Topic topic = Topic.builder("t")
                .partition(Partition.builder(0)
                        .replicas(replicas)
                        .isr(replicas)
                        .leader(1)
                        .build())
                .build();
        ConfigSet minIsr =
                new ConfigSet(Map.of("min.insync.replicas", new ConfigValue("2", ConfigValue.Source.DYNAMIC_TOPIC)));
        ClusterState state = ClusterState.builder("cluster", Instant.parse("2026-11-21T08:00:00Z"))
                .brokers(Observed.present(brokers))
                .topics(Observed.present(Map.of("t", topic)))
                .topicConfigs(Observed.present(Map.of("t", minIsr)))
                .reassignments(Observed.present(List.of()))
                .brokerConfigs(Observed.present(Map.of()))
                .logDirs(Observed.present(Map.of()))
                .build();
        return new MigrationSurvey(
                new UpgradeSurveyBuilder(state, Era.ZOOKEEPER)
                        .versions(versions)
                        .brokerSettings(bySource)
                        .hostLimits(limits)
                        .oldestRecords(Observed.present(Map.of("t", new OldestRecord.At(oldestRecord))))
                        .groups(Observed.present(Set.of()))
                        .build(),
                signs(modes),
                settings,
                obstacle,
                Observed.present(note));
    }
}
