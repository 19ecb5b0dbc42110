// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import io.quorate.deploy.lint.LintFinding.Severity;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Collects the findings of the rules. Equal findings about several nodes are merged into one that lists the nodes, and has the place of the
 * first. In the fix of a node's finding, properties are written as variables if the node's image takes them so.
 */
final class LintFindingCollector {

    private final List<KafkaNode> nodes;
    private final Map<String, Long> nodeCountByName;
    private final List<LintFinding> ofPlaces = new ArrayList<>();
    private final Map<FindingText, Subjects> ofNodes = new LinkedHashMap<>();

    private record FindingText(LintRule rule, Severity severity, String breaks, String fix) {}

    private record Subjects(Place first, Set<String> names) {}

    /**
     * Creates an empty collector.
     *
     * @param nodes the nodes of the cluster; if there is only one, findings do not name it
     */
    LintFindingCollector(List<KafkaNode> nodes) {
        this.nodes = nodes;
        this.nodeCountByName = nodes.stream().collect(Collectors.groupingBy(node -> node.name, Collectors.counting()));
    }

    void error(LintRule rule, Place place, String breaks, String fix) {
        ofPlaces.add(new LintFinding(rule, Severity.ERROR, place, breaks, fix));
    }

    void warning(LintRule rule, Place place, String breaks, String fix) {
        ofPlaces.add(new LintFinding(rule, Severity.WARNING, place, breaks, fix));
    }

    /** Adds an error about a node, at the line that sets the property {@code key}, or else at the node's own line. */
    void error(LintRule rule, KafkaNode node, String key, String breaks, String fix) {
        add(new FindingText(rule, Severity.ERROR, breaks, fix), node, node.placeOf(key));
    }

    void warning(LintRule rule, KafkaNode node, String key, String breaks, String fix) {
        add(new FindingText(rule, Severity.WARNING, breaks, fix), node, node.placeOf(key));
    }

    void error(LintRule rule, KafkaNode node, Place place, String breaks, String fix) {
        add(new FindingText(rule, Severity.ERROR, breaks, fix), node, place);
    }

    void warning(LintRule rule, KafkaNode node, Place place, String breaks, String fix) {
        add(new FindingText(rule, Severity.WARNING, breaks, fix), node, place);
    }

    private void add(FindingText message, KafkaNode node, Place place) {
        FindingText inNodeSyntax =
                new FindingText(message.rule(), message.severity(), message.breaks(), node.inNodeSyntax(message.fix()));
        ofNodes.computeIfAbsent(inNodeSyntax, _ -> new Subjects(place, new LinkedHashSet<>()))
                .names()
                .add(name(node));
    }

    private String name(KafkaNode node) {
        return nodeCountByName.getOrDefault(node.name, 0L) > 1 ? node.name + " of " + node.place.file() : node.name;
    }

    List<LintFinding> all() {
        List<LintFinding> all = new ArrayList<>(ofPlaces);
        ofNodes.forEach((message, subjects) -> all.add(new LintFinding(
                message.rule(),
                message.severity(),
                subjects.first(),
                nodes.size() < 2 ? message.breaks() : message.breaks() + " (" + names(subjects.names()) + ")",
                message.fix())));
        return all;
    }

    static String names(Set<String> names) {
        return Text.list(names);
    }
}
