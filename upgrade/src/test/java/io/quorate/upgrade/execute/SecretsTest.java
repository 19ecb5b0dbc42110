// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.error.RefusedException;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.secret.PlanDigestCache;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.journal.FileUpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.journal.UpgradeRecord;
import io.quorate.upgrade.json.UpgradePlanJson;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretsTest {
    private static final String KEY = "listener.name.internal.plain.sasl.jaas.config";
    private static final String SECRET = "made-up-secret";
    private static final String VALUE = "PlainLoginModule required username=\"a\" password=\"" + SECRET + "\";";

    private final Simulation simulation = Simulation.small();
    private final UpgradePlan plan = simulation.restart(KEY, VALUE);

    @TempDir
    private Path directory;

    @Test
    @Tag("sweep")
    void areInNoTextAndNoFile() throws IOException {
        Simulation onDisk = simulation.with(FileUpgradeJournal.in(directory));
        List<String> texts = new ArrayList<>(
                List.of(plan.describe(), plan.toString(), plan.rolls().toString(), json(plan)));

        UpgradeResult result = onDisk.coordinator()
                .listener(event -> texts.add(event + event.describe()))
                .build()
                .start(plan)
                .await(Duration.ofMinutes(1));

        texts.add(successful(result).toString());
        texts.add(onDisk.coordinator().build().status().orElseThrow().describe());
        texts.add(Files.readString(file()));
        texts.addAll(List.of(plan.toJson(), result.toJson()));
        assertThat(plan.toJson()).contains("\"executable\": true", "\"preflight\": {", "\"passed\": true");
        assertThat(result.toJson()).contains("\"success\": true", "\"outcome\": \"" + result.outcome() + "\"");
        assertThat(texts).noneMatch(text -> text.contains(SECRET));
        if (!OS.WINDOWS.isCurrentOs()) {
            assertThat(Files.getPosixFilePermissions(file())).doesNotContain(PosixFilePermission.OTHERS_READ);
        }
        assertThat(simulation.cluster().node(1).loaded).containsEntry(KEY, VALUE);
    }

    @Test
    @Tag("sweep")
    void aSavedPlanNeedsThemAgain() throws IOException {
        byte[] saved = json(plan).getBytes(StandardCharsets.UTF_8);

        assertThat(json(plan))
                .as("an earlier release must not configure the placeholder")
                .contains("\"format\" : 2");
        assertThatThrownBy(() -> simulation.start(UpgradePlanJson.read(new ByteArrayInputStream(saved))))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(KEY);
        assertThatThrownBy(() -> UpgradePlanJson.read(new ByteArrayInputStream(saved), Map.of("other", VALUE)))
                .hasMessageContaining(KEY);
        simulation
                .start(UpgradePlanJson.read(new ByteArrayInputStream(saved), Map.of(KEY, VALUE)))
                .requireSuccess();
        assertThat(simulation.cluster().node(1).loaded).containsEntry(KEY, VALUE);
        simulation
                .rollBack(UpgradePlanJson.read(new ByteArrayInputStream(saved)))
                .requireSuccess();
        assertThat(simulation.cluster().node(1).loaded).isEmpty();
    }

    @Test
    @Tag("sweep")
    void areHashedOncePerPlanAndSalt() {
        Secrets secrets = new Secrets(Map.of(KEY, VALUE));
        String corrected = VALUE.replace(SECRET, "corrected");

        String digest = PlanDigestCache.of(plan).digest(secrets, "run");

        assertThat(digest).isEqualTo(secrets.digest("run"));
        assertThat(PlanDigestCache.of(plan).digest(new Secrets(Map.of(KEY, VALUE)), "run"))
                .isSameAs(digest);
        assertThat(PlanDigestCache.of(plan).digest(secrets, "next run")).isNotEqualTo(digest);
        assertThat(PlanDigestCache.of(plan).digest(new Secrets(Map.of()), "run"))
                .isEmpty();
        assertThat(PlanDigestCache.of(simulation.restart(KEY, corrected))
                        .digest(new Secrets(Map.of(KEY, corrected)), "run"))
                .isNotEqualTo(digest);
    }

    @Test
    void areNotQuotedFromAMalformedJaasConfig() {
        Secrets secrets = new Secrets(Map.of(KEY, "Module required user_a=\"\"hunter2!x\";"));

        assertThat(secrets.redact("Value not specified for key 'hunter2' in JAAS config"))
                .doesNotContain("hunter2");
    }

    @Test
    void areHiddenWholeIfOneContainsAnother() {
        Secrets secrets =
                new Secrets(Map.of("ssl.key.password", "made-up", "ssl.keystore.password", "made-up-and-longer"));

        assertThat(secrets.redact("Invalid value made-up-and-longer")).isEqualTo("Invalid value [hidden]");
    }

    @ParameterizedTest
    @CsvSource({
        "ssl.key.password, abc, true",
        "ssl.keystore.pasword, abc, true",
        "ssl.keystore.key, abc, true",
        "delegation.token.master.key, abc, true",
        "rsm.config.azure.account.key, abc, true",
        "audit.login, Module required password=abc;, true",
        "rsm.config.storage.azure.connection.string, AccountName=a;AccountKey=b, true",
        "ssl.principal.mapping.rules, jdbc://user:abc@host, true",
        "acme.reporter.license, abc, true",
        "sasl.oauthbearer.client.credentials.client.id, abc, true",
        "listener.name.a.plain.sasl.jaas.config, Module required;, true",
        "listener.name.a.ssl.client.auth, required, false",
        "rsm.config.storage.s3.bucket.name, logs, false",
        "acme.db.pass, abc, true",
        "acme.db.url, jdbc:oracle:thin:kafka/abc@host:1521/x, true",
        "acme.db.url, jdbc:oracle:thin:@host:1521/x, false",
        "acme.webhook.url, https://host/abc, true",
        "acme.headers, Authorization=abc, true",
        "acme.s3.accessKey, abc, true",
        "acme.headers, Authorization: Bearer made-up-value, true",
        "acme.url, https://host/push?token=abc, true",
        "acme.pem, -----BEGIN PRIVATE KEY-----, true",
        "acme.url, https://host/push?job=kafka, false",
        "acme.bypass, internal, false",
        "acme.license.topic, licenses, false",
        "prometheus.metrics.reporter.allowlist, kafka_server.*, false",
        "acme.reporter.batch, 500, false",
        "super.users, User:admin, false",
        "ssl.key.password, ${file:/etc/kafka/secrets:key}, false",
        "delegation.token.max.lifetime.ms, 1000, false",
        "ssl.keystore.location, /etc/kafka/a.p12, false"
    })
    void areRecognized(String key, String value, boolean hidden) {
        assertThat(ConfigChange.setting(key, value).describe())
                .isEqualTo("set " + key + "=" + (hidden ? "[hidden]" : value));
    }

    @ParameterizedTest
    @CsvSource({
        "acme.filter, kafka.*, 1",
        "acme.filter, ${file:/etc/kafka/acme:filter}, 0",
        "acme.password, abc, 0",
        "acme.batch, 500, 0",
        "super.users, User:admin, 0",
        "compression.type, lz4, 0"
    })
    void aPlanSaysOnceThatItStoresTheTextOfAPlugin(String key, String value, int times) {
        UpgradePlan restart = simulation.restart(key, value);

        assertThat(restart.describe().split(key + " as given", -1)).hasSize(times + 1);
        assertThat(restart.unverified())
                .filteredOn(reason -> reason.subject().equals(new Subject.Other("value of " + key)))
                .hasSize(times)
                .noneMatch(reason -> reason.message().contains(value));
    }

    /** The first record is the one that both releases write for this plan. */
    @Test
    @Tag("sweep")
    void leaveAReleasedJournalWhoseRunStillResumes() throws IOException {
        simulation
                .with(new FullDisk(
                        simulation.journal(), () -> simulation.cluster().rounds.size() == 2))
                .start(plan);
        List<UpgradeRecord> records = simulation.journal().read(SimulatedCluster.ID);
        String runId = records.getFirst().value("runId");
        UpgradeJournal files = FileUpgradeJournal.in(directory);
        try (UpgradeJournalSession released = files.open(SimulatedCluster.ID)) {
            String key = "simulated KRAFT to restart, nodes [1, 2, 3], set " + KEY + "=" + VALUE;
            released.append(new UpgradeRecord(
                    Instant.EPOCH,
                    UpgradeRecord.Kind.RUN_BEGUN,
                    Map.of("runId", runId, "clusterId", "simulated", "plan", key)));
            records.stream()
                    .skip(1)
                    .filter(record -> !record.value("action").equals("SETTINGS"))
                    .forEach(released::append);
            released.append(new UpgradeRecord(
                    Instant.EPOCH, UpgradeRecord.Kind.ENDED, Map.of("outcome", "BLOCKED", "why", "Invalid " + SECRET)));
        }
        long lines = Files.readString(file()).lines().count();
        assertThat(Files.readString(file())).contains(SECRET);

        try (UpgradeJournalSession migrated = files.open(SimulatedCluster.ID)) {
            assertThat(migrated.read()).hasSize((int) lines);
        }
        UpgradeResult resumed = simulation.with(files).start(plan);

        assertThat(resumed.runId()).isEqualTo(runId);
        assertThat(resumed.timings()).hasSize(2);
        assertThat(simulation.cluster().nodes.values()).allMatch(node -> VALUE.equals(node.loaded.get(KEY)));
        assertThat(Files.readString(file())).doesNotContain(SECRET);
    }

    /** The stored record hides the password, and has the value of the plugin's key. */
    @Test
    @Tag("sweep")
    void aRunAndATicketThatShowAValueWhichIsHiddenNowStillApply() {
        String plugin = "acme.reporter.license";
        UpgradePlan both = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .change(ConfigChange.of(Map.of(KEY, VALUE, plugin, "gold"), Set.of()))
                        .build())
                .plan(simulation.survey());
        SortedMap<String, String> facts = new TreeMap<>(both.facts());
        facts.replaceAll((subject, value) -> subject.startsWith(plugin) ? "set to gold" : value);
        String ticket = JsonWriter.lines(PlanFacts.beginJson(true, facts));
        try (UpgradeJournalSession released = simulation.journal().open(SimulatedCluster.ID)) {
            released.append(new UpgradeRecord(
                    Instant.EPOCH,
                    UpgradeRecord.Kind.RUN_BEGUN,
                    Map.of(
                            "runId",
                            "earlier",
                            "clusterId",
                            "simulated",
                            "plan",
                            "simulated KRAFT to restart, nodes [1, 2, 3], set " + plugin + "=gold, set " + KEY
                                    + "=[hidden]",
                            "secrets",
                            new Secrets(Map.of(KEY, VALUE)).digest("earlier"))));
        }

        both.requireSameAs(ticket);

        assertThat(successful(simulation.start(both)).runId()).isEqualTo("earlier");
        assertThatThrownBy(() -> simulation.restart(plugin, "silver").requireSameAs(ticket))
                .hasMessageContaining(plugin)
                .hasMessageNotContaining("silver");
    }

    private Path file() {
        return directory.resolve(SimulatedCluster.ID).resolve("upgrade.journal");
    }

    private static String json(UpgradePlan plan) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        UpgradePlanJson.write(plan, out);
        return out.toString(StandardCharsets.UTF_8);
    }
}
