// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Checks pods for harmful service link variables (K21), missing anti-affinity (K23), and being killed during shutdown (K26). */
final class PodRules implements Rules {
    private static final int MIN_GRACE_SECONDS = 31;
    private static final int DEFAULT_GRACE_SECONDS = 30;
    private static final String IF_ROOM =
            "If each pod can have its own machine, and reach its volume from there (otherwise it stays Pending), ";

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        for (Workload workload : cluster.workloads()) {
            checkServiceLinks(workload, cluster, findings);
            checkAntiAffinity(workload, cluster, findings);
            checkShutdown(workload, findings);
        }
    }

    /**
     * Kubernetes gives each pod variables for each Service, such as {@code KAFKA_PORT=tcp://...} for one called kafka. An image's entry
     * point can mistake them for Kafka settings.
     */
    private static void checkServiceLinks(Workload workload, LintedCluster cluster, LintFindingCollector findings) {
        Optional<KafkaNode> stock =
                workload.nodes().stream().filter(node -> node.stockEntryPoint).findFirst();
        if (workload.pod().at("enableServiceLinks").isFalse() || stock.isEmpty()) {
            return;
        }
        List<Manifests.Resource> harmless = new ArrayList<>();
        for (Manifests.Resource service : cluster.resources("Service")) {
            String portVariable = service.name().toUpperCase(Locale.ROOT).replace('-', '_') + "_PORT";
            boolean headless = service.document().at("spec", "clusterIP").is("None");
            String harm = headless ? "" : describeHarm(stock.get(), portVariable);
            if (!harm.isEmpty()) {
                findings.error(
                        LintRule.K21,
                        service.place(service.document().at("metadata", "name")),
                        "service " + service.name() + " gives the pods of " + workload.name() + " the variable "
                                + portVariable + ", " + harm,
                        "Set enableServiceLinks: false in the pods of " + workload.name());
            } else if (!headless && stock.get().image.property(portVariable).isPresent()) {
                harmless.add(service);
            }
        }
        if (!harmless.isEmpty()) {
            Manifests.Resource first = harmless.getFirst();
            findings.warning(
                    LintRule.K21,
                    first.place(first.document().at("metadata", "name")),
                    "the image turns service link variables into unknown Kafka properties. These Services add"
                            + " them to the pods of "
                            + workload.name() + ": "
                            + harmless.stream().map(Manifests.Resource::name).collect(Collectors.joining(", ")),
                    "Set enableServiceLinks: false in the pods of " + workload.name());
        }
    }

    /** What a variable like KAFKA_PORT does to an image; empty if Kafka starts in spite of it. */
    private static String describeHarm(KafkaNode node, String portVariable) {
        if (node.image.facts.words("refuses").contains(portVariable)) {
            return "which makes image " + node.image.name.text() + " exit at startup";
        }
        Optional<String> property = node.image.property(portVariable);
        boolean needsNumber = List.of("port", "advertised.port").contains(property.orElse(""))
                && node.image
                        .kafkaRelease()
                        .filter(kafka -> kafka.isBefore(3, 0))
                        .isPresent();
        if (needsNumber) {
            return "which is not a number, so Kafka does not start";
        }
        // The "untold" defaults apply only while no variable sets a property, and this variable would be the first.
        boolean dropsImageDefaults = property.isPresent()
                && !node.image.facts.below("untold").isEmpty()
                && node.settings.values().stream().allMatch(LintedSetting::ofImage);
        return dropsImageDefaults ? "which makes the image drop its default configuration" : "";
    }

    private static void checkAntiAffinity(Workload workload, LintedCluster cluster, LintFindingCollector findings) {
        if (workload.replicas() < 2 && cluster.workloads().size() < 2) {
            return;
        }
        Yaml anti = workload.pod().at("affinity", "podAntiAffinity");
        boolean required = !anti.at("requiredDuringSchedulingIgnoredDuringExecution")
                .items()
                .isEmpty();
        boolean preferred = !anti.at("preferredDuringSchedulingIgnoredDuringExecution")
                .items()
                .isEmpty();
        List<Yaml> constraints = workload.pod().at("topologySpreadConstraints").items();
        boolean soft = constraints.stream()
                .anyMatch(constraint -> constraint.at("whenUnsatisfiable").is("ScheduleAnyway"));
        boolean hard = constraints.stream()
                .anyMatch(constraint -> !constraint.at("whenUnsatisfiable").is("ScheduleAnyway"));
        if (required || hard) {
            return;
        }
        if (!preferred && !soft) {
            findings.warning(
                    LintRule.K23,
                    workload.place(workload.pod()),
                    "nothing keeps pods of " + workload.name() + " apart: they may all be scheduled on one machine",
                    IF_ROOM + "require podAntiAffinity by kubernetes.io/hostname");
        } else if (workload.hasControllers()) {
            findings.warning(
                    LintRule.K23,
                    workload.place(workload.pod()),
                    "pods of " + workload.name()
                            + " have only soft anti-affinity: if two of three controllers share a machine, losing it loses"
                            + " the quorum",
                    IF_ROOM + "make the anti-affinity required for controllers");
        }
    }

    private static void checkShutdown(Workload workload, LintFindingCollector findings) {
        Yaml grace = workload.pod().at("terminationGracePeriodSeconds");
        int seconds = grace.number().orElse(DEFAULT_GRACE_SECONDS);
        if (seconds < MIN_GRACE_SECONDS) {
            findings.warning(
                    LintRule.K26,
                    workload.place(grace.isMissing() ? workload.pod() : grace),
                    "pods of " + workload.name() + " are killed after " + seconds
                            + " s: a slower shutdown causes log recovery on the next start",
                    "Set terminationGracePeriodSeconds: 120");
        }
        String words = workload.container().at("command").words()
                + workload.container().at("args").words();
        if (Commands.wrapsWithoutExec(words)) {
            findings.warning(
                    LintRule.K26,
                    workload.place(workload.container().at("command")),
                    "Kafka runs under a shell that does not forward SIGTERM: the broker is killed without a"
                            + " controlled shutdown",
                    "Add exec before the command that starts Kafka");
        }
    }
}
