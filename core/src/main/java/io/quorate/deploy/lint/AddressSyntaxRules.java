// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.config.ListenerEntry;
import io.quorate.internal.config.NodeListeners;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Checks for listeners that Kafka's parser refuses (K34), and for shell syntax in the addresses and the id of a pod (K02). */
final class AddressSyntaxRules implements Rules {
    private static final List<String> LISTENERS = List.of(NodeListeners.LISTENERS, NodeListeners.ADVERTISED);
    private static final List<String> OTHERS = List.of(Voters.KEY, VoterListRules.BOOTSTRAP, "node.id", "broker.id");
    private static final Pattern QUOTED_OR_UNKNOWN = Pattern.compile("^\".*\"$|^'.*'$|[${]|<%|(@|%|__)[\\w.]{1,80}\\1");

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        for (KafkaNode node : cluster.nodes()) {
            LISTENERS.forEach(key -> checkListeners(node, key, findings));
            // In other files, a dollar sign may belong to a template, or to a variable that Compose expands.
            if (node.origin == KafkaNode.Origin.KUBERNETES) {
                LISTENERS.forEach(key -> checkShellSyntax(node, key, cluster, findings));
                OTHERS.forEach(key -> checkShellSyntax(node, key, cluster, findings));
            }
        }
    }

    /** Empty also for a value with a reference or a marker of a template, and for one in quotes, which {@link KeyRules} reports. */
    static Optional<String> literalValue(KafkaNode node, String key) {
        return node.finalValue(key)
                .filter(text -> !QUOTED_OR_UNKNOWN.matcher(text).find());
    }

    private static void checkListeners(KafkaNode node, String key, LintFindingCollector findings) {
        ListenerEntry.parseAll(literalValue(node, key).orElse(""))
                .forEach(entry -> entry.refusal()
                        .ifPresent(why -> findings.error(
                                LintRule.K34,
                                node,
                                key,
                                "\"" + entry.text() + "\" in " + key + " is invalid, because " + why
                                        + ": Kafka does not start",
                                "Use NAME://host:port for each listener")));
    }

    private static void checkShellSyntax(
            KafkaNode node, String key, LintedCluster cluster, LintFindingCollector findings) {
        // PodVariables has reported undefined references, and ${...} unless it is for one of Kafka's config providers.
        node.finalValue(key)
                .filter(text -> text.replace("${", "").contains("$"))
                .filter(text -> cluster.found().readerFindings.stream()
                        .noneMatch(finding -> finding.rule() == LintRule.K02
                                && finding.place().equals(node.placeOf(key))))
                .ifPresent(text -> findings.error(
                        LintRule.K02,
                        node.placeOf(key),
                        key + " contains a $ that neither the kubelet nor a shell expands: Kafka reads it literally,"
                                + " and cannot use the value",
                        "In env, refer to an earlier variable as $(NAME), or export the value in a start script"));
    }
}
