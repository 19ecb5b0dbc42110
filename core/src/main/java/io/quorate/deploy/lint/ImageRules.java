// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that a node's image is available and pinned, supports the node's mode, reads the variables that are set, and gets those that it
 * requires: K03, K04, K25.
 *
 * <p>It reads these keys of the image's section in {@code images.properties}:
 *
 * <ul>
 *   <li>{@code gone.image}, {@code gone} and {@code instead}: the repository that can no longer be pulled, why, and what to use instead.
 *   <li>{@code ignores.VARIABLE}: the variable to set instead of one that the image overwrites.
 *   <li>{@code file}: the properties file of an image that derives no properties from {@code KAFKA_*} variables.
 *   <li>{@code needs}: variables without which the image exits. Of those that a bar separates, one is enough.
 *   <li>{@code needs.broker}, {@code needs.ssl} and {@code needs.sasl}: the same for a broker, for an advertised listener whose name ends
 *       with {@code SSL}, and for one whose name contains {@code SASL_}.
 *   <li>{@code needs.kraft}: the same for KRaft mode, from the release {@code since.kraft} on.
 *   <li>{@code refuses}: variables with which the image exits. Those of {@code refuses.controller} count only on a dedicated controller.
 * </ul>
 */
final class ImageRules implements Rules {
    static final List<String> OF_ZOOKEEPER =
            List.of("zookeeper.connect", "inter.broker.protocol.version", "log.message.format.version");
    private static final KafkaImage OFFICIAL_IMAGE = KafkaImage.of("apache/kafka");
    private static final Set<String> EXTRA_PROPERTY_VARIABLES =
            Set.of("KAFKA_CONTROLLER_LISTENER_NAMES", "KAFKA_MIN_INSYNC_REPLICAS");

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        for (KafkaNode node : cluster.nodes()) {
            if (node.image.name.isMissing()) {
                continue;
            }
            checkImageReference(node, findings);
            checkLeftoverZooKeeperSettings(node, findings);
            checkIgnoredVariables(node, findings);
            if (node.stockEntryPoint && node.image.isKnown()) {
                checkRequiredAndRefusedVariables(node, findings);
            }
        }
    }

    private static void checkImageReference(KafkaNode node, LintFindingCollector findings) {
        Yaml image = node.workload
                .map(workload -> workload.container().at("image"))
                .orElseGet(() -> node.service.at("image"));
        ImageName name = node.image.name;
        ImageFacts facts = node.image.facts;
        if (name.registry().isEmpty() && name.repository().equals(facts.text("gone.image"))) {
            findings.error(
                    LintRule.K25,
                    node,
                    image.place(),
                    "image " + name.text() + " cannot be pulled: " + facts.text("gone"),
                    "Use " + facts.text("instead")
                            + "; an existing node must keep its release, log.dirs and cluster id");
        } else if (node.image.lacksZooKeeper() && node.usesZooKeeper() && node.stockEntryPoint) {
            reportZooKeeperUnsupported(node, findings);
        } else if (name.isUnpinned() && !name.text().contains("$")) {
            findings.warning(
                    LintRule.K25,
                    node,
                    image.place(),
                    "image " + name.text()
                            + " is not pinned to a release: a restart may upgrade a node, which cannot be rolled back",
                    "Pin the image to a release; for an existing node, pin the one that it runs, which it logs at startup");
        }
    }

    private static void reportZooKeeperUnsupported(KafkaNode node, LintFindingCollector findings) {
        findings.error(
                LintRule.K25,
                node,
                "zookeeper.connect",
                "image " + node.image.name.text()
                        + " no longer supports ZooKeeper mode: it exits because KAFKA_PROCESS_ROLES is not set",
                "If the cluster has data, pin the image that it last ran with, and then migrate (docs/zookeeper-to-kraft.md),"
                        + " because KRaft settings alone erase its topics. Only for a new cluster, set node.id, process.roles,"
                        + " controller.listener.names and " + Voters.KEY + " instead of ZooKeeper"
                        + (node.image.name.isOf("confluentinc/cp-kafka")
                                ? ", or use release 7.9, the last with ZooKeeper mode"
                                : ""));
    }

    private static void checkLeftoverZooKeeperSettings(KafkaNode node, LintFindingCollector findings) {
        if (node.isSet("process.roles") && node.image.lacksZooKeeper()) {
            OF_ZOOKEEPER.stream()
                    .filter(node::isSet)
                    .forEach(key -> findings.warning(
                            LintRule.K25,
                            node,
                            key,
                            key + " belongs to ZooKeeper mode, which image " + node.image.name.text()
                                    + " does not support: it has no effect",
                            "Remove it"));
        }
    }

    private static void checkIgnoredVariables(KafkaNode node, LintFindingCollector findings) {
        List<LintedSetting> variables = List.copyOf(node.variables.values());
        if (node.image.isBitnami()) {
            reportWrongPrefix(
                    node,
                    variables.stream()
                            .filter(variable -> isIgnoredByBitnami(node, variable.key()))
                            .toList(),
                    new Renaming("ignored by Bitnami's image", "KAFKA_", "KAFKA_CFG_"),
                    findings);
        } else if (node.image.isKnown()) {
            checkOverwrittenVariables(node, findings);
            reportWrongPrefix(
                    node,
                    variables.stream()
                            .filter(variable -> variable.key().startsWith("KAFKA_CFG_"))
                            .toList(),
                    new Renaming("for Bitnami's image only, and ignored by this one", "KAFKA_CFG_", "KAFKA_"),
                    findings);
        }
    }

    /**
     * Reports variables that the image overwrites, unless the property has that value anyway. If the image reads only a file, also reports
     * all variables that name a broker property.
     */
    private static void checkOverwrittenVariables(KafkaNode node, LintFindingCollector findings) {
        node.image.facts.below("ignores").forEach((name, instead) -> {
            LintedSetting variable = node.variables.get(name);
            if (variable != null && !node.has(OFFICIAL_IMAGE.property(name).orElse(name), variable.value())) {
                findings.error(
                        LintRule.K25,
                        node,
                        variable.place(),
                        name + " is ignored: the image sets it itself, from " + instead,
                        "For a new node, use " + instead + "; an existing node must keep the value that it runs with");
            }
        });
        String file = node.image.facts.text("file");
        Set<String> ignored = new LinkedHashSet<>();
        node.variables.values().stream()
                .filter(variable -> !file.isEmpty() && isProperty(variable.key()))
                .forEach(variable -> ignored.add(variable.key()));
        if (!ignored.isEmpty()) {
            findings.error(
                    LintRule.K25,
                    node,
                    node.place,
                    LintFindingCollector.names(ignored) + Text.plural(ignored.size(), " is", " are")
                            + " ignored: the image reads only " + file,
                    "Mount an edited copy of that file at the same path. "
                            + LintRemedies.checkValues(ignored.toString()));
        }
    }

    /** Why variables with the wrong prefix have no effect, that prefix, and the correct one. */
    private record Renaming(String wrong, String begins, String should) {}

    private static void reportWrongPrefix(
            KafkaNode node, List<LintedSetting> variables, Renaming renaming, LintFindingCollector findings) {
        if (variables.isEmpty()) {
            return;
        }
        Set<String> names = new LinkedHashSet<>();
        variables.forEach(variable -> names.add(variable.key()));
        LintedSetting first = variables.getFirst();
        findings.error(
                LintRule.K25,
                node,
                first.place(),
                LintFindingCollector.names(names) + Text.plural(names.size(), " is ", " are ") + renaming.wrong(),
                "Use " + first.key().replaceFirst(renaming.begins(), renaming.should())
                        + (names.size() == 1 ? "" : " instead of " + first.key() + ", and rename the others likewise")
                        + ". " + LintRemedies.checkValues(names.toString()));
    }

    /** Whether the variable names a broker property, but Bitnami's image ignores it because it lacks the prefix {@code KAFKA_CFG_}. */
    private static boolean isIgnoredByBitnami(KafkaNode node, String variable) {
        if (!variable.startsWith("KAFKA_") || node.image.property(variable).isPresent()) {
            return false;
        }
        return EXTRA_PROPERTY_VARIABLES.contains(variable) || isProperty(variable);
    }

    /** Whether the official image would turn the variable into a broker property that Kafka 3.9 knows. */
    private static boolean isProperty(String variable) {
        return OFFICIAL_IMAGE
                .property(variable)
                .filter(key -> BrokerKeys.isKnown(key, 3, 9))
                .isPresent();
    }

    /** Reports variables that make the image's entry point exit, because they are missing or because they are set. */
    private static void checkRequiredAndRefusedVariables(KafkaNode node, LintFindingCollector findings) {
        List<String> needs = new ArrayList<>(node.image.facts.words("needs"));
        if (node.isBroker()) {
            needs.addAll(node.image.facts.words("needs.broker"));
        }
        boolean kraftNeedsApply = MinorRelease.in(node.image.facts.text("since.kraft"))
                .flatMap(first -> node.image.release().map(own -> own.compareTo(first) >= 0))
                .orElse(true);
        if (node.isSet("process.roles") && kraftNeedsApply) {
            needs.addAll(node.image.facts.words("needs.kraft"));
        }
        String advertised = node.value("advertised.listeners").orElse("");
        if (advertised.contains("SSL://")) {
            needs.addAll(node.image.facts.words("needs.ssl"));
        }
        if (advertised.matches(".*SASL_.*://.*")) {
            needs.addAll(node.image.facts.words("needs.sasl"));
        }
        List<String> missing = needs.stream()
                .filter(need -> Arrays.stream(need.split("\\|", -1)).noneMatch(node.variables::containsKey))
                .map(need -> need.replace("|", " or "))
                .toList();
        // Stay silent if something unread may set the variables, or if K25 already reports the missing ZooKeeper mode.
        boolean skipsMissingVariables = !node.isComplete || (node.image.lacksZooKeeper() && node.usesZooKeeper());
        if (!missing.isEmpty() && !skipsMissingVariables) {
            boolean lacksClusterId = missing.contains("CLUSTER_ID");
            findings.error(
                    lacksClusterId ? LintRule.K03 : LintRule.K04,
                    node,
                    node.place,
                    String.join(", ", missing) + Text.plural(missing.size(), " is", " are")
                            + " not set: the image exits at startup",
                    "Set "
                            + String.join(", ", missing)
                                    .replace("KAFKA_OPTS", "KAFKA_OPTS=-Djava.security.auth.login.config=<file>")
                            + (lacksClusterId
                                    ? "; for a new cluster, generate one id for all nodes with kafka-storage random-uuid"
                                            + LintRemedies.KEEP_ID
                                    : ""));
        }
        Stream<String> refused = node.image.facts.words("refuses").stream();
        if (node.isSet("process.roles") && !node.isBroker()) {
            refused = Stream.concat(refused, node.image.facts.words("refuses.controller").stream());
        }
        refused.filter(node.variables::containsKey)
                .forEach(name -> findings.error(
                        LintRule.K25,
                        node,
                        node.variables
                                .getOrDefault(name, LintedSetting.of(name, "", node.place))
                                .place(),
                        "the image exits at startup if " + name + " is set",
                        "Remove it"));
    }
}
