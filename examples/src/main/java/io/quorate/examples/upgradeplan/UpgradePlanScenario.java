// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.upgradeplan;

import io.quorate.Quorate;
import io.quorate.cluster.Endpoint;
import io.quorate.examples.connection.Connection;
import io.quorate.examples.connection.VisibilityOption;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.json.UpgradePlanJson;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.observe.UpgradeObserver;
import io.quorate.upgrade.plan.Parallelism;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.report.UpgradePlanReport;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Prints what an upgrade of a cluster would do. */
@Command(
        name = "upgrade-plan",
        description = {
            "Prints the preflight checks and the plan of an upgrade. Changes nothing.",
            "",
            "Detects each node's version, runs the preflight checks, and shows the restart order, what would be"
                    + " finalized, and the point after which the upgrade cannot be rolled back.",
            ""
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit code:%n",
        exitCodeList = {
            "0:the upgrade may start",
            "1:the upgrade is blocked; the preflight checks say why",
            "2:bad arguments"
        })
public final class UpgradePlanScenario implements Callable<Integer> {
    private static final Pattern CONTROLLER = Pattern.compile("(\\d+)@(.+):(\\d+)");

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private Connection connection = new Connection();

    @Mixin
    private VisibilityOption visibility = new VisibilityOption();

    @Option(names = "--to", required = true, paramLabel = "VERSION", description = "the release, for example 4.3.1")
    private @Nullable String to;

    @Option(
            names = "--from",
            paramLabel = "VERSION",
            description = "the current version, including the patch number, which the protocol does not report")
    private @Nullable String from;

    @Option(
            names = "--max-parallel",
            paramLabel = "N",
            description = "how many brokers of a rack restart at a time (default: 1)")
    private int maxParallel = 1;

    @Option(
            names = "--controller",
            paramLabel = "ID@HOST:PORT",
            description = "the endpoint of a controller that the brokers do not report, or of one that will replace"
                    + " ZooKeeper. May be repeated")
    private List<String> controllers = new ArrayList<>();

    @Option(
            names = "--finalize",
            paramLabel = "FEATURE",
            description = "a feature that is finalized only on request. May be repeated")
    private List<String> features = new ArrayList<>();

    @Option(
            names = "--override",
            paramLabel = "CHECK=REASON",
            description = "a check whose failure is accepted, and the reason. May be repeated")
    private List<String> overrides = new ArrayList<>();

    @Option(
            names = "--safety-level",
            paramLabel = "LEVEL",
            description = "what the RestartPolicy demands of partitions before a stop: ${COMPLETION-CANDIDATES}"
                    + " (default: ${DEFAULT-VALUE})")
    private SafetyLevel level = RestartPolicy.DEFAULT.level();

    @Option(
            names = "--quorum-rule",
            paramLabel = "RULE",
            description = "what it demands of the quorum: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})")
    private RestartPolicy.QuorumRule quorumRule = RestartPolicy.DEFAULT.quorumRule();

    @Option(
            names = "--report",
            paramLabel = "FILE.html",
            description = "where to write an HTML report with the restart waves")
    private @Nullable Path report;

    @Option(names = "--json", paramLabel = "FILE.json", description = "where to write the plan as JSON")
    private @Nullable Path json;

    /** Made by picocli. */
    public UpgradePlanScenario() {}

    @Override
    public Integer call() throws IOException {
        UpgradeRequest request = request();
        try (Quorate quorate = connection.connect(visibility.connector())) {
            UpgradeObserver.Builder observer = UpgradeObserver.builder(quorate);
            request.target().ifPresent(observer::target);
            controllers.forEach(text -> addController(observer, text));

            UpgradePlan plan =
                    UpgradePlanner.targeting(request).plan(observer.build().observe());

            UpgradePlanReport planReport = UpgradePlanReport.of(plan);
            System.out.println(planReport.describe());
            if (plan.era() == Era.ZOOKEEPER && !plan.path().isOpen()) {
                System.out.println(describeMigration(quorate, KafkaVersion.of(Objects.requireNonNull(to))));
            }
            if (report != null) {
                Files.writeString(report, planReport.html());
                System.out.println("Report: " + report);
            }
            if (json != null) {
                try (OutputStream file = Files.newOutputStream(json)) {
                    UpgradePlanJson.write(plan, file);
                }
                System.out.println("Plan: " + json);
            }
            System.out.println(
                    plan.isExecutable()
                            ? "Nothing was changed. The upgrade may start."
                            : "Nothing was changed. The upgrade may not start: "
                                    + plan.preflight().blocking().stream()
                                            .map(found -> found.check().id())
                                            .toList());
            return plan.isExecutable() ? 0 : 1;
        }
    }

    /** Plans and describes the way from a ZooKeeper cluster to the target, including the migration to KRaft. Needs {@code --controller}. */
    private String describeMigration(Quorate quorate, KafkaVersion target) {
        if (controllers.isEmpty()) {
            return "To see the migration plan too, use --controller to name the controllers that will replace ZooKeeper.";
        }
        Map<Integer, Endpoint> endpoints = new TreeMap<>();
        controllers.forEach(text -> endpoints.putAll(endpoint(text)));
        MigrationRequest request = MigrationRequest.to(endpoints).build();
        String bootstrap = endpoints.values().stream().map(Endpoint::toString).collect(Collectors.joining(","));
        return Upgrades.previewWayToKafka4(
                        quorate, request, () -> Admin.create(Map.of("bootstrap.controllers", bootstrap)), target)
                .describe();
    }

    private UpgradeRequest request() {
        try {
            UpgradeRequest.Builder request = UpgradeRequest.to(KafkaVersion.of(Objects.requireNonNull(to)))
                    .policy(new RestartPolicy(level, 0, quorumRule, Set.of()))
                    .parallelism(Parallelism.withinOneRack(maxParallel));
            if (from != null) {
                request.source(KafkaVersion.of(from));
            }
            features.forEach(request::alsoFinalize);
            overrides.forEach(text -> override(request, text));
            return request.build();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(Objects.requireNonNull(spec).commandLine(), e.getMessage());
        }
    }

    private static void override(UpgradeRequest.Builder request, String text) {
        int equals = text.indexOf('=');
        String id = equals < 0 ? text : text.substring(0, equals);
        for (PreflightCheck check : PreflightCheck.values()) {
            if (check.id().equals(id)) {
                request.override(check, equals < 0 ? "" : text.substring(equals + 1));
                return;
            }
        }
        throw new IllegalArgumentException("--override " + text + ": unknown check " + id);
    }

    private void addController(UpgradeObserver.Builder observer, String text) {
        endpoint(text).forEach(observer::controller);
    }

    private Map<Integer, Endpoint> endpoint(String text) {
        Matcher form = CONTROLLER.matcher(text);
        if (!form.matches()) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), "--controller " + text + ": expected ID@HOST:PORT");
        }
        return Map.of(Integer.parseInt(form.group(1)), new Endpoint(form.group(2), Integer.parseInt(form.group(3))));
    }
}
