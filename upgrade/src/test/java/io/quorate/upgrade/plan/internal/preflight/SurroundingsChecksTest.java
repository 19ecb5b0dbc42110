// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.lifecycle.ConfigProblem;
import io.quorate.upgrade.plan.HostFacts;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightFinding.Severity;
import io.quorate.upgrade.plan.Sketch;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SurroundingsChecksTest {
    private static final KafkaVersion TARGET = KafkaVersion.of("4.3.1");

    private static Sketch healthy() {
        return Sketch.ofBrokers(3)
                .voters(1, 2, 3)
                .topic("t", 2)
                .partition("t", 1, 2, 3)
                .level("metadata.version", 21);
    }

    private static PreflightFinding finding(
            UpgradeSurveyBuilder survey, UpgradeRequest.Builder request, PreflightCheck check) {
        return UpgradePlanner.targeting(request.build()).plan(survey.build()).preflight().findings().stream()
                .filter(found -> found.check() == check)
                .findFirst()
                .orElseThrow();
    }

    private static PreflightFinding finding(Sketch sketch, PreflightCheck check) {
        return finding(sketch.survey(Era.KRAFT, "3.9.2"), UpgradeRequest.to(TARGET), check);
    }

    private static HostFacts host(int java, List<ConfigProblem> problems, double deprecated) {
        return new HostFacts(Observed.present(java), Observed.present(problems), Observed.present(deprecated));
    }

    private static Map<Integer, HostFacts> hosts(HostFacts facts) {
        return Map.of(1, facts, 2, facts, 3, facts);
    }

    @Test
    void onlyWarnsOfAnOldJavaThatTheNextStartMayNotUse() {
        Observed<Integer> running = Observed.of(11, List.of(new Gap("Java", Gap.Category.UNSUPPORTED, "a wrapper")));
        UpgradeSurveyBuilder survey = healthy()
                .survey(Era.KRAFT, "3.9.2")
                .hosts(hosts(new HostFacts(running, Observed.present(List.of()), Observed.present(0.0))));

        assertThat(finding(survey, UpgradeRequest.to(TARGET), PreflightCheck.JAVA)
                        .describe())
                .contains("WARNING", "runs Java 11");
    }

    @Test
    void needsTheJavaOfTheTarget() {
        UpgradeSurveyBuilder survey = healthy().survey(Era.KRAFT, "3.9.2");

        assertThat(finding(survey.hosts(hosts(host(11, List.of(), 0))), UpgradeRequest.to(TARGET), PreflightCheck.JAVA)
                        .severity())
                .isEqualTo(Severity.IMPOSSIBLE);
        assertThat(finding(survey.hosts(hosts(host(17, List.of(), 0))), UpgradeRequest.to(TARGET), PreflightCheck.JAVA)
                        .severity())
                .isEqualTo(Severity.PASSED);
        assertThat(finding(survey.hosts(Map.of()), UpgradeRequest.to(TARGET), PreflightCheck.JAVA)
                        .severity())
                .isEqualTo(Severity.WARNING);
    }

    @Test
    void looksForClientsThatFourDoesNotKnow() {
        UpgradeSurveyBuilder survey = healthy().survey(Era.KRAFT, "3.9.2");

        assertThat(finding(
                                survey.hosts(hosts(host(17, List.of(), 3))),
                                UpgradeRequest.to(TARGET),
                                PreflightCheck.CLIENTS)
                        .describe())
                .contains("FAILED: node 1 received 3 deprecated requests")
                .contains("KIP-896");
        assertThat(finding(
                                survey.hosts(hosts(host(17, List.of(), 0))),
                                UpgradeRequest.to(TARGET),
                                PreflightCheck.CLIENTS)
                        .severity())
                .isEqualTo(Severity.PASSED);
        assertThat(finding(survey.hosts(Map.of()), UpgradeRequest.to(TARGET), PreflightCheck.CLIENTS)
                        .severity())
                .isEqualTo(Severity.WARNING);
    }

    @Test
    void namesClientsThatAreTooOldAndBrokersThatDoNotCountThem() {
        Map<Integer, Observed<List<String>>> none =
                Map.of(1, Observed.present(List.of()), 2, Observed.present(List.of()), 3, Observed.present(List.of()));
        Map<Integer, Observed<List<String>>> one = new HashMap<>(none);
        one.put(2, Observed.present(List.of("apache-kafka-java 1.0.2 sent Fetch requests of version 3 (120)")));

        assertThat(clients("3.9.2", one).describe())
                .contains("FAILED: node 2: apache-kafka-java 1.0.2 sent Fetch requests of version 3 (120)")
                .contains("kafka.request.logger to INFO");
        assertThat(clients("3.9.2", none).severity()).isEqualTo(Severity.PASSED);
        assertThat(clients("3.6.2", none).describe())
                .contains("WARNING", "node 1 does not count clients older than 2.1");
    }

    private static PreflightFinding clients(String release, Map<Integer, Observed<List<String>>> clients) {
        return finding(
                healthy().survey(Era.KRAFT, release).oldClients(clients),
                UpgradeRequest.to(TARGET),
                PreflightCheck.CLIENTS);
    }

    @Test
    void saysWhatMakesAShutdownSlow() {
        assertThat(finding(healthy().brokerConfig(1, "replica.fetch.backoff.ms", "1000"), PreflightCheck.SHUTDOWN)
                        .describe())
                .contains("PASSED")
                .contains("set it to 50");
        assertThat(finding(healthy().brokerConfig(1, "controlled.shutdown.enable", "false"), PreflightCheck.SHUTDOWN)
                        .severity())
                .isEqualTo(Severity.FAILED);
    }

    @Test
    void remindsOfTheZookeeperServers() {
        UpgradeSurveyBuilder survey = healthy().survey(Era.ZOOKEEPER, "3.5.2");

        assertThat(finding(survey, UpgradeRequest.to(KafkaVersion.of("3.9.2")), PreflightCheck.ASSUMPTIONS)
                        .describe())
                .contains("KIP-902");
        assertThat(finding(survey, UpgradeRequest.to(KafkaVersion.of("3.5.2")), PreflightCheck.ASSUMPTIONS)
                        .describe())
                .doesNotContain("KIP-902")
                .contains("acks=1");
    }
}
