// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.deploy.PrometheusRules;
import io.quorate.deploy.RenderedFile;
import io.quorate.topology.ClusterTopology;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever needs action fires an alert, however many clusters and monitors one Prometheus scrapes. Its own tool is the judge. */
@Tag("sweep")
class EveryFindingAlertsTest {
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-z-]+)` \\|([^|]*)\\|");
    private static final Pattern SEVERITY = Pattern.compile("INFO|WARNING|UNKNOWN|CRITICAL");

    private static final String ONLY = "job=\"kafka\",instance=\"a\"";
    private static final String ORDERS_A = "cluster=\"orders\",job=\"kafka\",instance=\"a\"";
    private static final String ORDERS_B = "cluster=\"orders\",job=\"kafka\",instance=\"b\"";
    private static final String PAYMENTS_A = "cluster=\"payments\",job=\"kafka\",instance=\"a\"";
    private static final String PAYMENTS_B = "cluster=\"payments\",job=\"kafka\",instance=\"b\"";

    private static final String HEALTHY = scraped(Faults.none());

    /** The warnings whose alerts read other metrics than the finding's, or wait longer. */
    private static final Map<String, OwnAlert> OWN_ALERTS = Map.of(
            "quorum-degraded",
                    new OwnAlert("KafkaQuorumVoterLagging", Faults.none().dead(3)),
            "brokers-missing", new OwnAlert("KafkaBrokerOffline", Faults.none().dead(3)),
            "racks-missing", new OwnAlert("KafkaBrokerOffline", Faults.none().dead(3)),
            "partitions-at-min-isr",
                    new OwnAlert("KafkaPartitionsAtMinIsr", Faults.none().dead(3)),
            "throttles-left-behind",
                    new OwnAlert(
                            "KafkaThrottleLeftBehind",
                            Faults.none().throttleLeft("orders").throttledRate()));

    private record OwnAlert(String name, Faults faults) {}

    /** A kind of finding with one of the words in its column "Severity". */
    private record Documented(String id, String severity) {}

    @TempDir
    Path directory;

    static Stream<Arguments> layouts() {
        RenderedFile shipped = PrometheusRules.forAnyCluster();
        List<String> orders = List.of(ORDERS_A, ORDERS_B);
        List<String> payments = List.of(PAYMENTS_A, PAYMENTS_B);
        return Stream.of(
                Arguments.of("one cluster, one monitor", shipped, List.of(ONLY), List.of()),
                Arguments.of("one cluster, two monitors", shipped, orders, List.of()),
                Arguments.of("two clusters, one monitor", shipped, List.of(ORDERS_A), List.of(PAYMENTS_A)),
                Arguments.of("two clusters, two monitors each", shipped, orders, payments),
                Arguments.of("the rules of one of two clusters", rulesOfOrders(1, 2, 3), orders, payments));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("layouts")
    void eachFindingThatNeedsActionFiresAnAlertForItsClusterOnly(
            String layout, RenderedFile rules, List<String> troubled, List<String> others) throws Exception {
        List<Documented> findings = documentedFindings();
        assertThat(findings)
                .hasSizeGreaterThan(45)
                .contains(
                        new Documented("certificates-expiring", "WARNING"),
                        new Documented("transactions-hanging", "WARNING"));
        List<AlertScenario> scenarios = new ArrayList<>();
        for (Documented finding : findings) {
            AlertScenario scenario = new AlertScenario(finding.toString());
            String scrape = scrapeWith(finding);
            int minutes = finding.id().equals("throttles-left-behind") ? 30 : 10;
            troubled.forEach(monitor -> scenario.scraped(monitor, scrape, 0, minutes));
            others.forEach(monitor -> scenario.scraped(monitor, HEALTHY, 0, minutes));
            scenario.firing(minutes, "cluster=\"payments\"", List.of());
            scenarios.add(
                    finding.severity().equals("INFO")
                            ? scenario.silent(minutes)
                            : scenario.firing(minutes, named(alertOf(finding)), troubled));
        }

        assertPass(rules, scenarios);
    }

    @Test
    void theAlertOfOneClusterHidesNoFindingOfAnother() throws Exception {
        assertPass(
                PrometheusRules.forAnyCluster(),
                List.of(new AlertScenario("only the policy of payments asks for more than 15 % of free space")
                        .scraped(ORDERS_A, scraped(Faults.none().disk(0.1)), 0, 15)
                        .scraped(PAYMENTS_A, scrapeWith(new Documented("log-dirs-filling", "WARNING")), 0, 15)
                        .firing(15, named("KafkaLogDirFilling"), List.of(ORDERS_A))
                        .firing(15, named("KafkaHealthFinding"), List.of(PAYMENTS_A))));
    }

    @Test
    void aClusterWhoseMonitorsAreAllDeadFiresAnAlertBesideAnotherCluster() throws Exception {
        String dead = named("KafkaHealthNotReported");
        AlertScenario oneOfTwoClusters = new AlertScenario("both monitors of orders die, one after the other")
                .scraped(ORDERS_A, HEALTHY, 0, 10)
                .scraped(ORDERS_B, HEALTHY, 0, 30)
                .scraped(PAYMENTS_A, HEALTHY, 0, 60)
                .silent(30)
                .firing(40, dead, List.of("cluster=\"orders\""))
                .firing(60, dead, List.of("cluster=\"orders\""));

        assertPass(rulesOfOrders(1, 2, 3), List.of(oneOfTwoClusters));
        assertPass(
                PrometheusRules.forAnyCluster(),
                List.of(
                        oneOfTwoClusters,
                        new AlertScenario("clusters without a name are told apart by their jobs")
                                .scraped("job=\"orders\",instance=\"a\"", HEALTHY, 0, 10)
                                .scraped("job=\"payments\",instance=\"b\"", HEALTHY, 0, 20)
                                .firing(20, dead, List.of("job=\"orders\"")),
                        new AlertScenario("a cluster with a name hides none without one")
                                .scraped(ONLY, HEALTHY, 0, 10)
                                .scraped(PAYMENTS_B, HEALTHY, 0, 20)
                                .firing(20, dead, List.of("job=\"kafka\"")),
                        new AlertScenario("the only monitor dies, which fires one alert, also after a day")
                                .scraped(ORDERS_A, HEALTHY, 0, 10)
                                .firing(20, dead, List.of("cluster=\"orders\""))
                                .firing(25 * 60, dead, List.of(""))));
    }

    @Test
    void aMonitorThatIsReplacedFiresNoAlert() throws Exception {
        assertPass(
                PrometheusRules.forAnyCluster(),
                List.of(
                        new AlertScenario("by another pod")
                                .scraped(ONLY + ",pod=\"old\"", HEALTHY, 0, 10)
                                .scraped("job=\"kafka\",instance=\"b\",pod=\"new\"", HEALTHY, 13, 30)
                                .silent(15)
                                .silent(30),
                        new AlertScenario("by another job")
                                .scraped(ORDERS_A, HEALTHY, 0, 10)
                                .scraped("cluster=\"orders\",job=\"other\",instance=\"b\"", HEALTHY, 13, 30)
                                .silent(15)
                                .silent(30)));
    }

    @Test
    void twoMonitorsDoNotHideAMissingVoter() throws Exception {
        assertPass(
                rulesOfOrders(1, 2, 3, 4, 5),
                List.of(new AlertScenario("each monitor sees three of five voters")
                        .scraped(ORDERS_A, HEALTHY, 0, 10)
                        .scraped(ORDERS_B, HEALTHY, 0, 10)
                        .scraped(PAYMENTS_A, HEALTHY, 0, 10)
                        .firing(10, named("KafkaFewerVotersThanDeclared"), List.of(ORDERS_A, ORDERS_B))));
    }

    /** {@code FindingsDocumentedTest} checks that the table has a row for each kind of finding. */
    private static List<Documented> documentedFindings() throws IOException {
        List<Documented> findings = new ArrayList<>();
        ROW.matcher(Files.readString(Path.of("../docs/health.md"))).results().forEach(row -> {
            List<Documented> severities = SEVERITY.matcher(row.group(2))
                    .results()
                    .map(word -> new Documented(row.group(1), word.group()))
                    .toList();
            assertThat(severities).as(row.group()).isNotEmpty();
            findings.addAll(severities);
        });
        return findings;
    }

    private static String alertOf(Documented finding) {
        OwnAlert own = OWN_ALERTS.get(finding.id());
        return switch (finding.severity()) {
            case "CRITICAL" -> "KafkaHealthCritical";
            case "UNKNOWN" -> "KafkaHealthUnknown";
            default -> own == null ? "KafkaHealthFinding" : own.name();
        };
    }

    /** Unless a warning has an alert of its own, nothing but the finding and the status differs from a healthy cluster. */
    private static String scrapeWith(Documented finding) {
        OwnAlert own = OWN_ALERTS.get(finding.id());
        if (own != null && finding.severity().equals("WARNING")) {
            String scrape = scraped(own.faults());
            assertThat(scrape).contains("finding=\"" + finding.id() + "\"");
            return scrape;
        }
        String word = finding.severity().toLowerCase(Locale.ROOT);
        String status = Map.of("info", "healthy", "warning", "degraded").getOrDefault(word, word);
        String severity = word.equals("unknown") ? "warning" : word;
        return HEALTHY.lines()
                        .filter(line -> !line.startsWith("kafka_health_findings"))
                        .map(line -> line.startsWith("kafka_health_status")
                                ? line.substring(0, line.lastIndexOf(' ')) + (line.contains(status) ? " 1" : " 0")
                                : line)
                        .collect(Collectors.joining("\n"))
                + "\nkafka_health_findings{finding=\"" + finding.id() + "\",severity=\"" + severity + "\"} 1";
    }

    private static RenderedFile rulesOfOrders(int... nodeIds) {
        return PrometheusRules.of(ClusterTopology.builder("4L6g3nShT-eMCtK--X86sw")
                .name("orders")
                .combined(nodeIds)
                .build());
    }

    private static String named(String alert) {
        return "alertname=\"" + alert + "\"";
    }

    private static String scraped(Faults faults) {
        Scrapes scrapes = new Scrapes();
        scrapes.see(faults.snapshot());
        // Loading series takes much of promtool's time, so those that no rule reads are left out.
        String rules = PrometheusRules.forAnyCluster().content();
        return Promtool.samples(scrapes.scrape()).stream()
                .filter(line -> rules.contains(line.split("[{ ]", 2)[0]))
                .collect(Collectors.joining("\n"));
    }

    private void assertPass(RenderedFile rules, List<AlertScenario> scenarios) throws Exception {
        Files.writeString(directory.resolve("quorate-alerts.yml"), rules.content());
        Promtool.assertPasses(directory, AlertScenario.unitTest(scenarios));
    }
}
