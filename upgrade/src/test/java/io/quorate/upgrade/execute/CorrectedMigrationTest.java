// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.error.RefusedException;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.journal.UpgradeRecord;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.MigrationSurvey;
import io.quorate.upgrade.migration.plan.NodeSettings;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A migration's settings must pass their checks. The brokers enforce ACLs, have a listener without a login, and keep 30 days. */
class CorrectedMigrationTest {
    private static final String HOURS = "log.retention.hours";

    private final MigrationOperator operator = new MigrationOperator();
    private final SimulatedCluster cluster = operator.cluster;

    @BeforeEach
    void configureBrokers() {
        for (int node : List.of(1, 2, 3)) {
            cluster.node(node)
                    .files
                    .putAll(Map.of(
                            "listeners", "OPEN://:9092",
                            "listener.security.protocol.map", "OPEN:PLAINTEXT",
                            "authorizer.class.name", "kafka.security.authorizer.AclAuthorizer",
                            "super.users", "User:node"));
            cluster.node(node).files.put(HOURS, "720");
            cluster.node(node).loaded.putAll(cluster.node(node).files);
        }
        cluster.surroundings = survey -> {
            Map<Integer, Map<String, List<ConfigValue>>> settings = new TreeMap<>();
            cluster.brokerSettings().orElse(Map.of()).forEach((node, broker) -> settings.put(node, broker.values()));
            return survey.brokerSettings(settings).oldestRecords(cluster.observeOldestRecords());
        };
        cluster.oldestRecords.put("t0", cluster.now().minus(Duration.ofDays(10)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAnonymousSuperUserNeedsAnOverrideWhetherOrNotTheControllersRun(boolean areStopped) {
        blockFirstStart(request());
        if (areStopped) {
            operator.stopControllers();
        }

        assertRefused(withAnonymous(), "User:ANONYMOUS is a super user");
        assertRefused(withAnonymous(), "User:ANONYMOUS is a super user");

        operator.stopControllers();
        operator.run(
                plan(withAnonymous().override(PreflightCheck.ANONYMOUS_ACCESS, "firewall")), Mode.ROLL, Outcome.ROLLED);
    }

    @Test
    void aResumeWithAnAnonymousSuperUserNeedsAnOverride() {
        crashFirstStart(request());

        assertThatThrownBy(() -> operator.resume(plan(withAnonymous())))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("User:ANONYMOUS is a super user");

        MigrationPlan accepted = plan(withAnonymous().override(PreflightCheck.ANONYMOUS_ACCESS, "firewall"));
        assertThat(operator.resume(accepted).outcome()).isEqualTo(Outcome.ROLLED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aResumeWithUnchangedSettingsIsNotChecked(boolean isOfEarlierRelease) {
        crashFirstStart(withAnonymous().override(PreflightCheck.ANONYMOUS_ACCESS, "firewall"));
        operator.stopControllers();
        if (isOfEarlierRelease) {
            removeDigest();
        }

        assertThat(operator.resume(plan(withAnonymous())).outcome()).isEqualTo(Outcome.ROLLED);
    }

    @Test
    void withoutADigestTheControllersFilesShowTheChange() {
        crashFirstStart(request());
        removeDigest();

        assertRefused(withAnonymous(), "User:ANONYMOUS is a super user");
        assertThatThrownBy(() -> operator.resume(plan(withAnonymous())))
                .hasMessageContaining("User:ANONYMOUS is a super user");

        assertThat(operator.resume(plan(request())).outcome()).isEqualTo(Outcome.ROLLED);
    }

    @Test
    void unreadableSuperUsersRefuseAStartButNoCorrectionOfAnotherSetting() {
        assertThatThrownBy(() -> operator.run(planWithUnreadableSuperUsers(withAnonymous()), Mode.ROLL))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("super.users could not be read");
        crashFirstStart(withAnonymous().override(PreflightCheck.ANONYMOUS_ACCESS, "the brokers list it"));

        MigrationPlan corrected =
                planWithUnreadableSuperUsers(withAnonymous().controllerSetting("num.io.threads", "4"));

        assertThat(operator.resume(corrected).outcome()).isEqualTo(Outcome.ROLLED);
    }

    @Test
    void unreadableSuperUsersRefuseACorrectionThatAddsTheAnonymousSuperUser() {
        crashFirstStart(request());

        assertThatThrownBy(() -> operator.resume(planWithUnreadableSuperUsers(withAnonymous())))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("super.users could not be read");

        MigrationRequest.Builder accepted =
                withAnonymous().override(PreflightCheck.ANONYMOUS_ACCESS, "the brokers list it");
        assertThat(operator.resume(planWithUnreadableSuperUsers(accepted)).outcome())
                .isEqualTo(Outcome.ROLLED);
    }

    /** The brokers also replicate without a login here, so their hidden list probably has the anonymous user. */
    private MigrationPlan planWithUnreadableSuperUsers(MigrationRequest.Builder request) {
        MigrationSurvey seen = plan(request).survey();
        Map<Integer, NodeSettings> settings = new TreeMap<>();
        seen.settings().forEach((node, broker) -> {
            Map<String, String> values = new TreeMap<>(broker.values());
            values.remove("super.users");
            values.put("inter.broker.listener.name", "OPEN");
            settings.put(node, new NodeSettings(values, broker.inFile()));
        });
        return MigrationPlan.of(
                new MigrationSurvey(seen.cluster(), seen.signs(), settings, seen.obstacle(), seen.note()),
                request.build());
    }

    @Test
    void logDirsAreRefusedOnlyIfTheyLeaveOneOut() {
        for (int node : List.of(1, 2, 3)) {
            cluster.node(node).files.put("log.dirs", "/data");
            cluster.node(node).loaded.put("log.dirs", "/data");
        }
        List<LogDir> dirs = List.of(
                new LogDir("/data", Optional.empty(), Optional.empty(), Map.of(new TopicPartition("t0", 0), 100L)));
        cluster.details = state -> state.logDirs(Observed.present(Map.of(1, dirs, 2, dirs, 3, dirs)));

        assertRefused(request().brokerSetting("log.dirs", "/other"), "would no longer use /data");
        assertThat(plan(request().brokerSetting("log.dirs", "/data,/other"))
                        .preflight()
                        .blocking())
                .isEmpty();
    }

    @Test
    void aLossDoesNotKeepAResumeFromStartingTheBrokerThatIsDown() {
        operator.access = operator.migration.accessWithDetails();
        crashAfter("stop 2", request().brokerSetting(HOURS, "480"));
        assertThat(cluster.node(2).running).isFalse();
        cluster.losses.areExpected = true;
        cluster.oldestRecords.put("t0", cluster.now().minus(Duration.ofDays(25)));

        operator.resume(plan(request().brokerSetting(HOURS, "480")));

        assertThat(cluster.node(2).running).isTrue();
        operator.run(plan(request().brokerSetting(HOURS, "480")), Mode.ROLL_BACK, Outcome.ROLLED_BACK);
    }

    @Test
    void aRollbackAcceptsThePlanThatAStartRefuses() {
        blockFirstStart(request());
        operator.stopControllers();

        operator.run(plan(withAnonymous()), Mode.ROLL_BACK, Outcome.ROLLED_BACK);
    }

    @Test
    void unchangedSettingsAreNotCheckedAgain() {
        blockFirstStart(withAnonymous().override(PreflightCheck.ANONYMOUS_ACCESS, "firewall"));
        operator.stopControllers();
        MigrationPlan failing = plan(withAnonymous());
        assertThat(failing.isExecutable()).isFalse();

        operator.run(failing, Mode.ROLL, Outcome.ROLLED);
    }

    @Test
    void aShorterRetentionIsRefusedOnlyIfItDeletesRecords() {
        assertRefused(request().brokerSetting(HOURS, "24"), "Topics: t0");
        blockFirstStart(request());
        operator.stopControllers();
        assertRefused(request().brokerSetting(HOURS, "24"), "Topics: t0");

        operator.run(plan(request().brokerSetting(HOURS, "480")), Mode.ROLL, Outcome.ROLLED);
    }

    @Test
    void aShorterRetentionRunsWithConsent() {
        cluster.losses.areExpected = true;
        operator.access = operator.migration.accessWithDetails();

        operator.run(
                plan(request().brokerSetting(HOURS, "24").override(PreflightCheck.DATA_LOSS, "seen")),
                Mode.ROLL,
                Outcome.ROLLED);
    }

    @Test
    void aLossThatAroseAfterThePlanBlocksTheRun() {
        operator.access = operator.migration.accessWithDetails();
        MigrationPlan harmless = plan(request().brokerSetting(HOURS, "480"));
        cluster.oldestRecords.put("t0", cluster.now().minus(Duration.ofDays(25)));

        assertThat(operator.run(harmless, Mode.ROLL, Outcome.BLOCKED).describe())
                .contains("Topics: t0");
        assertThat(operator.calls).isEmpty();
    }

    private void blockFirstStart(MigrationRequest.Builder request) {
        operator.breakStart(5, settings -> true);
        operator.run(plan(request), Mode.ROLL, Outcome.BLOCKED);
        operator.afterCall = call -> {};
    }

    private void crashFirstStart(MigrationRequest.Builder request) {
        crashAfter("start 6", request);
    }

    private void crashAfter(String lastCall, MigrationRequest.Builder request) {
        operator.afterCall = call -> {
            if (call.equals(lastCall)) {
                throw new KillingJournal.Killed();
            }
        };
        assertThatThrownBy(() -> operator.run(plan(request), Mode.ROLL))
                .hasCauseInstanceOf(KillingJournal.Killed.class);
        operator.afterCall = call -> {};
    }

    /** Makes the journal one without a digest. */
    private void removeDigest() {
        UpgradeJournal earlier = new MemoryUpgradeJournal();
        try (UpgradeJournalSession session = earlier.open(SimulatedCluster.ID)) {
            for (UpgradeRecord record : operator.journal.read(SimulatedCluster.ID)) {
                Map<String, String> values = new TreeMap<>(record.values());
                values.remove("settingsDigest");
                session.append(new UpgradeRecord(record.at(), record.kind(), values));
            }
        }
        operator.journal = earlier;
    }

    private void assertRefused(MigrationRequest.Builder request, String reason) {
        operator.calls.clear();
        assertThatThrownBy(() -> operator.run(plan(request), Mode.ROLL))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(reason);
        assertThat(operator.calls).isEmpty();
    }

    private MigrationRequest.Builder withAnonymous() {
        return request().controllerSetting("super.users", "User:node;User:ANONYMOUS");
    }

    private MigrationRequest.Builder request() {
        MigrationRequest simulated = operator.migration.request().build();
        MigrationRequest.Builder request = MigrationRequest.to(simulated.controllers());
        simulated.overrides().keySet().stream()
                .filter(check -> check != PreflightCheck.ANONYMOUS_ACCESS)
                .forEach(check -> request.override(check, "simulated"));
        return request.controllerSetting("super.users", "User:node");
    }

    private MigrationPlan plan(MigrationRequest.Builder request) {
        return operator.migration.plan(request);
    }
}
