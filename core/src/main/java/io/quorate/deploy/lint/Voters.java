// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.config.NodeListeners;
import io.quorate.internal.config.VoterEntry;
import java.util.List;
import java.util.stream.Stream;

/** Reads the controllers that a node names. */
final class Voters {
    static final String KEY = NodeListeners.VOTERS;

    private Voters() {}

    /** Returns the node's voters, without entries that are malformed or contain a variable. {@link VoterListRules} reports malformed ones. */
    static List<VoterEntry> of(KafkaNode node) {
        return entriesWithoutVariables(node, KEY).filter(Voters::hasAllParts).toList();
    }

    /** The host of each controller that a node names, as a static voter or else as a bootstrap server. */
    static List<String> hosts(KafkaNode node) {
        return node.isSet(KEY)
                ? of(node).stream().map(VoterEntry::host).toList()
                : entriesWithoutVariables(node, VoterListRules.BOOTSTRAP)
                        .map(VoterEntry::host)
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
