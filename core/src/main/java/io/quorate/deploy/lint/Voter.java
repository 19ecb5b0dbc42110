// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.config.NodeListeners;
import io.quorate.internal.config.VoterEntry;
import java.util.List;
import java.util.stream.Stream;

/** An entry of {@code controller.quorum.voters} that has all its parts, and no variable. */
record Voter(String id, String host, String port) {
    static final String KEY = NodeListeners.VOTERS;

    /** Returns the node's voters, without entries that are malformed or contain a variable. {@link VoterListRules} reports malformed ones. */
    static List<Voter> of(KafkaNode node) {
        return entriesWithoutVariables(node, KEY)
                .filter(Voter::hasAllParts)
                .map(entry -> new Voter(
                        entry.id(), entry.address().host(), entry.address().port()))
                .toList();
    }

    /** The host of each controller that a node names, as a static voter or else as a bootstrap server. */
    static List<String> hosts(KafkaNode node) {
        return node.isSet(KEY)
                ? of(node).stream().map(Voter::host).toList()
                : entriesWithoutVariables(node, VoterListRules.BOOTSTRAP)
                        .map(entry -> entry.address().host())
                        .toList();
    }

    static boolean hasAllParts(VoterEntry entry) {
        return !entry.id().isEmpty() && !entry.address().port().isEmpty();
    }

    private static Stream<VoterEntry> entriesWithoutVariables(KafkaNode node, String key) {
        return VoterEntry.parseAll(node.value(key).orElse("")).stream()
                .filter(entry -> !entry.text().contains("$"));
    }
}
