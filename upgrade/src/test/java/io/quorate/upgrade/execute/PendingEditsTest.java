// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.json.UpgradePlanJson;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.PendingEdits;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts of nodes whose files, releases or volumes differ from what they run with. They keep 30 days, and have ten-day-old records. */
class PendingEditsTest {

    private static final String HOURS = "log.retention.hours";
    private static final KafkaVersion TOO_OLD = KafkaVersion.of("3.8.1");

    private final SimulatedCluster cluster = Simulation.combined(SimulatedCluster.Weather.CALM);
    private Simulation simulation = Simulation.of(cluster);

    @BeforeEach
    void fill() {
        runWith(Map.of(HOURS, "720"));
        cluster.oldestRecords.put("t0", cluster.now().minus(Duration.ofDays(10)));
        cluster.surroundings = survey -> {
            Map<Integer, Map<String, List<ConfigValue>>> settings = new TreeMap<>();
            cluster.brokerSettings().orElse(Map.of()).forEach((node, broker) -> settings.put(node, broker.values()));
            return survey.brokerSettings(settings)
                    .oldestRecords(cluster.observeOldestRecords())
                    .statuses(byNode(simulation.lifecycle()::status))
                    .nextStarts(byNode(node -> simulation.lifecycle().nextStart(node, PendingEdits.COMPARED_KEYS)));
        };
    }

    private <T> Map<Integer, T> byNode(Function<Integer, T> read) {
        return cluster.nodes.keySet().stream().collect(Collectors.toMap(node -> node, read));
    }

    private void runWith(Map<String, String> file) {
        cluster.nodes.values().stream()
                .flatMap(node -> Stream.of(node.files, node.loaded))
                .forEach(values -> {
                    values.clear();
                    values.putAll(file);
                });
    }

    private void edit(String key, String value) {
        cluster.nodes.values().forEach(node -> node.files.put(key, value));
    }

    private UpgradePlan plan(UpgradeRequest.Builder request) {
        EnumSet.complementOf(EnumSet.of(PreflightCheck.CONFIGS, PreflightCheck.DATA_LOSS, PreflightCheck.NEXT_START))
                .forEach(check -> request.override(check, "simulated"));
        return UpgradePlanner.targeting(request.build()).plan(simulation.survey());
    }

    private UpgradePlan plan() {
        return plan(UpgradeRequest.restart());
    }

    private UpgradePlan consenting() {
        return plan(UpgradeRequest.restart().override(PreflightCheck.DATA_LOSS, "archived"));
    }

    private static UpgradeRequest.Builder setting(String key, String value) {
        return UpgradeRequest.restart().change(ConfigChange.setting(key, value));
    }

    private static List<String> losses(UpgradePlan plan) {
        return plan.preflight().blocking().stream()
                .filter(found -> found.check() == PreflightCheck.DATA_LOSS)
                .flatMap(found -> found.saw().stream())
                .toList();
    }

    private void storeAllIn(String directory) {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        cluster.partitions.forEach(partition -> sizes.put(new TopicPartition(partition.topic, 0), 5000L));
        cluster.details = state -> state.logDirs(Observed.present(
                byNode(node -> List.of(new LogDir(directory, Optional.empty(), Optional.empty(), sizes)))));
    }

    @Test
    @Tag("sweep")
    void aChangeGetsTheSameVerdictWhetherItIsRequestedOrInTheFile() {
        Map<String, List<String>> choices = new TreeMap<>(Map.of(
                HOURS,
                List.of("24", "239", "241", "720", "-1"),
                "log.retention.minutes",
                List.of("60", "50000"),
                "log.retention.ms",
                List.of("1000", "5000000000", "-1"),
                "log.retention.bytes",
                List.of("4999", "5000", "-1"),
                "log.cleanup.policy",
                List.of("delete", "compact", "compact,delete"),
                "log.dirs",
                List.of("/a", "/b", "/a,/b"),
                "num.replica.fetchers",
                List.of("1", "4")));
        Random random = new Random(20_270_101);
        storeAllIn("/a");
        int refused = 0;
        for (int turn = 0; turn < 400; turn++) {
            Map<String, String> file = new TreeMap<>();
            Map<String, String> set = new TreeMap<>();
            Set<String> unset = new TreeSet<>();
            choices.forEach((key, values) -> {
                if (random.nextBoolean()) {
                    file.put(key, values.get(random.nextInt(values.size())));
                }
                file.put("log.dirs", "/a");
                switch (random.nextInt(8)) {
                    case 0 -> set.put(key, values.get(random.nextInt(values.size())));
                    case 1 -> unset.add(key);
                    default -> {}
                }
            });
            runWith(file);
            cluster.dynamic.clear();
            if (random.nextInt(4) == 0) {
                cluster.dynamic.putAll(
                        Map.of("cluster/log.retention.ms", "7000000000", "cluster/num.replica.fetchers", "4"));
            }
            List<String> requested = losses(plan(UpgradeRequest.restart().change(ConfigChange.of(set, unset))));
            set.forEach(this::edit);
            cluster.nodes.values().forEach(node -> node.files.keySet().removeAll(unset));
            UpgradePlan edited = plan();

            assertThat(losses(edited))
                    .as("%s with %s, without %s", file, set, unset)
                    .isEqualTo(requested);
            assertThat(edited.isExecutable()).isEqualTo(requested.isEmpty());
            refused += requested.isEmpty() ? 0 : 1;
        }
        assertThat(refused).isBetween(80, 320);
    }

    @ParameterizedTest
    @CsvSource({
        "log.retention.hours, 300",
        "message.max.bytes, 10485760",
        "num.io.threads, 0",
        "log.segment.bytes, 2000000"
    })
    void anEditThatDeletesNothingIsShownAndVoidsNoTicket(String key, String value) {
        cluster.dynamic.put("cluster/log.segment.bytes", "3000000");
        String ticket = plan().toJson();
        edit(key, value);
        UpgradePlan plan = plan();

        assertThat(plan.describe())
                .contains("set " + key + "=" + value, "A rollback does not undo")
                .doesNotContain("no config changes");
        plan.requireSameAs(ticket);
        assertThat(successful(simulation.start(plan)).warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"24", "2000"})
    void anEditMovesNoPin(String hours) {
        cluster.dynamic.put("cluster/log.retention.ms", "2592000000");
        edit(HOURS, hours);
        UpgradePlan plan = plan();

        assertThat(plan.describe()).contains("has no effect");
        simulation.start(plan).requireSuccess();
        assertThat(cluster.dynamic).isEqualTo(Map.of("cluster/log.retention.ms", "2592000000"));
    }

    @Test
    void anEditDuringTheRunStopsItBeforeThatNodeUntilANewPlanConsents() {
        simulation.lifecycle().misfortune = node -> cluster.node(1).files.remove(HOURS);

        assertThat(simulation.start(plan()).describe())
                .contains("BLOCKED", "Node 1 was not stopped", "Topics: t0", "remove " + HOURS);
        assertThat(simulation.start(plan()).outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(cluster.node(1).starts).isOne();

        cluster.losses.areExpected = true;
        simulation.start(consenting()).requireSuccess();
        assertThat(cluster.rounds).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUpgradeAndItsRollbackPassAHarmlessEditOrReplicatedEphemeralStorage(boolean ephemeral) {
        if (ephemeral) {
            simulation.lifecycle().ephemeral.add("/tmp");
        } else {
            edit(HOURS, "300");
        }
        UpgradePlan plan = plan(UpgradeRequest.to(Simulation.NEW));
        simulation.start(plan).requireSuccess();
        assertThat(cluster.nodes.values()).allMatch(node -> node.runs.equals(Simulation.NEW));

        edit(HOURS, "720");
        simulation.rollBack(plan).requireSuccess();
        assertThat(cluster.nodes.values()).allMatch(node -> node.runs.equals(Simulation.OLD));
    }

    @Test
    void anEditThatDeletesRecordsStopsAnUpgradeUntilANewPlanConsents() {
        simulation.lifecycle().misfortune = node -> cluster.node(1).files.remove(HOURS);

        assertThat(simulation.start(plan(UpgradeRequest.to(Simulation.NEW))).describe())
                .contains("BLOCKED", "Node 1 was not stopped", "Topics: t0");
        assertThat(cluster.node(1).starts).isOne();

        cluster.losses.areExpected = true;
        simulation
                .start(plan(UpgradeRequest.to(Simulation.NEW).override(PreflightCheck.DATA_LOSS, "archived")))
                .requireSuccess();
        assertThat(cluster.rounds).hasSize(3);
    }

    @Test
    void aConsentThatContinuesARunCoversNoFurtherLoss() {
        cluster.losses.areExpected = true;
        UpgradePlan harmless = plan();
        edit(HOURS, "200");
        assertThat(simulation.start(harmless).describe()).contains("BLOCKED", "Topics: t0");
        UpgradePlan consenting = consenting();
        simulation.lifecycle().readsFiles = false;
        edit(HOURS, "1");

        assertThat(simulation.start(consenting).describe()).contains("BLOCKED", "started with", "a new reason");
        assertThat(cluster.rounds).containsExactly(Set.of(2), Set.of(2));

        simulation.lifecycle().readsFiles = true;
        edit(HOURS, "200");
        UpgradePlan again = plan(UpgradeRequest.restart().override(PreflightCheck.DATA_LOSS, "seen, and spared"));
        simulation.lifecycle().readsFiles = false;
        edit(HOURS, "1");
        simulation.start(again).requireSuccess();
    }

    @Test
    void theConsentOfAStoredPlanOrATicketCoversOnlyTheEditThatItShowed() throws IOException {
        edit(HOURS, "200");
        ByteArrayOutputStream saved = new ByteArrayOutputStream();
        UpgradePlanJson.write(consenting(), saved);
        UpgradePlan stored = UpgradePlanJson.read(new ByteArrayInputStream(saved.toByteArray()));
        String ticket = plan().toJson();
        stored.requireSameAs(ticket);
        edit(HOURS, "1");

        assertThatThrownBy(() -> consenting().requireSameAs(ticket)).hasMessageContaining("retention.ms=3600000 ");
        assertThat(simulation.start(stored).outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(cluster.rounds).isEmpty();

        edit(HOURS, "200");
        cluster.losses.areExpected = true;
        simulation.start(stored).requireSuccess();
    }

    @Test
    void anUnreadableEditStopsTheRunBeforeTheBrokerLeadsUntilItIsCorrected() {
        simulation.lifecycle().readsFiles = false;
        cluster.losses.areExpected = true;
        edit(HOURS, "24");
        UpgradePlan plan = plan();
        assertThat(plan.describe()).contains("next-start PASSED", "too late");

        for (int call = 0; call < 2; call++) {
            assertThat(simulation.start(plan).describe()).contains("BLOCKED", "Broker 2 started with", "Topics: t0");
            // One stop for its restart, and in each call one for its settings.
            assertThat(cluster.rounds).containsOnly(Set.of(2)).hasSize(2 + call);
            assertThat(cluster.partitions).noneMatch(partition -> partition.leader == 2);
        }

        edit(HOURS, "720");
        simulation.start(plan).requireSuccess();
        assertThat(cluster.node(2).loaded).containsEntry(HOURS, "720");
    }

    @Test
    void anUnreadableEditOnlyWarnsIfItIsHarmlessOrAccepted() {
        simulation.lifecycle().readsFiles = false;
        edit(HOURS, "300");
        assertThat(successful(simulation.start(plan())).describe()).contains(HOURS + "=300");
        cluster.losses.areExpected = true;
        edit(HOURS, "24");
        assertThat(simulation.start(consenting()).describe()).contains("BLOCKED", "a new reason");
        UpgradePlan accepting = plan(UpgradeRequest.restart().override(PreflightCheck.DATA_LOSS, "seen, and spared"));
        assertThat(successful(simulation.start(accepting)).describe()).contains(HOURS + "=24");
    }

    @Test
    void aReferenceIsANoteAndNoRemoval() {
        edit(HOURS, "${file:/site:hours}");

        assertThat(plan().describe()).contains("Preflight: passed", "next-start PASSED", "edits of " + HOURS);
    }

    @Test
    void theRunsOwnEditsInASharedTemplateAreNotPending() {
        simulation = simulation.with(SwapOrder.INSTALL_STOP_START);
        simulation.lifecycle().sharesSettings = true;
        cluster.ignoredDefaults = node -> Observed.present(cluster.node(node).starts > 1 ? List.of("any") : List.of());
        assertThat(simulation.start(plan(setting(HOURS, "1000"))).outcome()).isEqualTo(Outcome.BLOCKED);
        cluster.ignoredDefaults = node -> Observed.present(List.of());
        UpgradePlan again = plan(setting(HOURS, "1000"));

        assertThat(again.describe()).doesNotContain("next-start");
        assertThat(successful(simulation.start(again)).warnings()).isEmpty();
        cluster.oldestRecords.put("t0", cluster.now().minus(Duration.ofDays(35)));
        assertThat(successful(simulation.rollBack(again)).warnings())
                .singleElement()
                .asString()
                .startsWith("The rollback keeps");
    }

    @Test
    void aRevertDoesNotBringBackTheEditThatTheRequestReplaced() {
        edit(HOURS, "1");
        ConfigChange change =
                ConfigChange.of(Map.of(HOURS, "720", "replica.selector.class", SimulatedLifecycle.FATAL), Set.of());

        assertThat(simulation
                        .start(plan(UpgradeRequest.restart().change(change)))
                        .describe())
                .contains("with its previous settings");
        assertThat(cluster.node(2).loaded).isEqualTo(Map.of(HOURS, "720"));
    }

    @Test
    void aRollbackIsStoppedForRecordsButNotForARelease() {
        UpgradePlan plan = plan(setting("num.io.threads", "9"));
        simulation.start(plan).requireSuccess();
        edit(HOURS, "24");
        cluster.node(3).installed = TOO_OLD;

        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "Topics: t0");
        assertThat(cluster.rounds).hasSize(3);

        edit(HOURS, "300");
        assertThat(simulation.rollBack(plan).describe()).contains("ROLLED_BACK", "installs 3.9.2 on node 3");
        assertThat(cluster.node(3).runs).isEqualTo(Simulation.OLD);
    }

    @ParameterizedTest
    @ValueSource(strings = {"720", "24"})
    void aNodeThatIsDownIsStartedIfThatIsHarmlessAndNoOtherIsStopped(String itsHours) {
        edit(HOURS, "24");
        cluster.node(2).installed = TOO_OLD;
        cluster.node(3).files.put(HOURS, itsHours);
        cluster.node(3).running = false;

        assertThat(simulation.start(plan()).describe())
                .contains("BLOCKED", itsHours.equals("24") ? "Broker 3 was not started" : "was not stopped");
        assertThat(cluster.node(3).running).isEqualTo(itsHours.equals("720"));
        assertThat(cluster.rounds).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"3.8.1, false", "3.9.1, true", "4.3.1, true", "4.99.0, true"})
    void anotherReleaseIsNamedAndRefusedOnlyIfItCannotReadTheMetadata(String release, boolean reads) {
        UpgradePlan earlier = plan();
        cluster.node(1).installed = KafkaVersion.of(release);

        assertThat(plan().describe()).contains("node 1 runs 3.9.2, but would start with " + release);
        assertThat(plan().isExecutable()).isEqualTo(reads);
        assertThat(plan(UpgradeRequest.to(Simulation.NEW)).describe()).doesNotContain("next-start");

        cluster.node(1).installed = Simulation.OLD;
        simulation.lifecycle().misfortune = node -> cluster.node(1).installed = KafkaVersion.of(release);
        assertThat(simulation.start(earlier).isSuccess()).isEqualTo(reads);
        assertThat(cluster.node(1).starts).isEqualTo(reads ? 2 : 1);
    }

    @ParameterizedTest
    @CsvSource({"4.0.1, 3.9, false", "3.8.1, 3.9-IV0, false", "3.8.1, 3.8, true"})
    void withZooKeeperTheReleaseMustSupportTheProtocol(String release, String protocol, boolean reads) {
        runWith(Map.of("inter.broker.protocol.version", protocol));
        cluster.node(1).installed = KafkaVersion.of(release);
        UpgradeSurvey survey = cluster.surroundings
                .apply(new UpgradeSurveyBuilder(cluster.observe(), Era.ZOOKEEPER)
                        .versions(simulation.survey().versions()))
                .build();

        assertThat(UpgradePlanner.targeting(UpgradeRequest.restart().build())
                        .plan(survey)
                        .describe())
                .contains(reads ? "next-start WARNING" : "next-start IMPOSSIBLE");
    }

    @Test
    void nothingIsFinalizedWhileANodeWouldStartWithTheOldRelease() {
        UpgradePlan plan = plan(UpgradeRequest.to(Simulation.NEW));
        simulation.start(plan).requireSuccess();
        cluster.node(2).installed = Simulation.OLD;
        edit(HOURS, "24");

        assertThat(plan(UpgradeRequest.to(Simulation.NEW)).describe())
                .contains("Preflight: passed", "would start with 3.9.2");
        assertThat(simulation
                        .run(coordinator -> coordinator.finalizeUpgrade(plan))
                        .describe())
                .contains("BLOCKED", "Node 2 would start with 3.9.2");
        assertThat(cluster.features).containsEntry("metadata.version", 21);

        cluster.node(2).installed = Simulation.NEW;
        simulation.run(coordinator -> coordinator.finalizeUpgrade(plan)).requireSuccess();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void ephemeralStorageNeedsConsentOnlyForTheOnlyCopy(boolean reportsLogDirs) {
        simulation.lifecycle().ephemeral.add("/tmp/kafka");
        assertThat(plan().describe()).doesNotContain("next-start");
        simulation.lifecycle().ephemeral.add("/tmp");
        assertThat(plan().describe()).contains("Preflight: passed", "loses /tmp/kafka-logs");

        cluster.addPartition(List.of(2));
        if (reportsLogDirs) {
            storeAllIn("/tmp/kafka-logs");
        }
        assertThat(losses(plan()))
                .containsExactly("the restart of broker 2 discards the only copy of its records. Topics: t6");

        cluster.node(2).running = false;
        cluster.node(3).running = false;
        assertThat(plan().describe()).contains("controller 1 discards the only copy of the metadata");
    }

    @Test
    void noBrokerIsStoppedForAnUnparsableValueUnlessItIsReplacedIgnoredOrOverridden() {
        edit("message.max.bytes", "10MB");
        assertThat(plan().isExecutable()).isFalse();
        assertThat(plan(setting("message.max.bytes", "2000000")).isExecutable()).isTrue();

        cluster.node(3).running = false;
        assertThat(simulation.start(plan()).describe()).contains("BLOCKED", "was not stopped", "expects an integer");
        assertThat(cluster.node(3).running).isTrue();
        assertThat(cluster.rounds).isEmpty();
        simulation
                .start(plan(UpgradeRequest.restart().override(PreflightCheck.NEXT_START, "replaced")))
                .requireSuccess();

        runWith(Map.of(HOURS, "720"));
        edit("log.message.downconversion.enable", "no");
        assertThat(plan().isExecutable()).isFalse();
        simulation.start(plan(UpgradeRequest.to(Simulation.NEW))).requireSuccess();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{{SIZE}}", "%SIZE%", "$SIZE", "MAX_SIZE"})
    void aPlaceholderOnlyWarns(String placeholder) {
        edit("message.max.bytes", placeholder);

        assertThat(plan().describe()).contains("next-start WARNING");
        simulation.start(plan()).requireSuccess();
    }

    @ParameterizedTest
    @CsvSource({"/b, false", "/a, true", "*, true"})
    void noRestartRemovesALogDirThatTheCordonNames(String cordon, boolean isExecutable) {
        runWith(Map.of(HOURS, "720", "log.dirs", "/a,/b"));
        storeAllIn("/a");
        cluster.dynamic.put("1/cordoned.log.dirs", cordon);

        assertThat(plan().isExecutable()).isTrue();
        assertThat(plan(setting("log.dirs", "/a")).isExecutable()).isEqualTo(isExecutable);
        edit("log.dirs", "/a");
        assertThat(plan().isExecutable()).isEqualTo(isExecutable);
        assertThat(plan().describe().contains("Take it out of cordoned.log.dirs"))
                .isEqualTo(!isExecutable);

        cluster.dynamic.clear();
        assertThat(plan().isExecutable()).isTrue();
    }

    @Test
    void aCordonThatIsStaleAlreadyBlocksNoRestart() {
        runWith(Map.of(HOURS, "720", "log.dirs", "/a"));
        storeAllIn("/a");
        cluster.dynamic.put("1/cordoned.log.dirs", "/b");

        assertThat(plan().isExecutable()).isTrue();
    }

    @Test
    void theRunStopsNoBrokerThatWouldLoseItsRetentionWithItsCordonedLogDir() {
        runWith(Map.of(HOURS, "168", "log.dirs", "/a,/b"));
        storeAllIn("/a");
        cluster.dynamic.putAll(Map.of("1/cordoned.log.dirs", "/b", "1/log.retention.ms", "-1"));
        UpgradePlan plan = plan();
        String process = cluster.node(1).startId();
        cluster.node(1).files.put("log.dirs", "/a");

        assertThat(simulation.start(plan).describe()).contains("BLOCKED", "cordoned.log.dirs");
        assertThat(cluster.node(1).startId()).isEqualTo(process);
    }
}
