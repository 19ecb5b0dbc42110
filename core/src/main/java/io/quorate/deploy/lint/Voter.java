// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.List;
import java.util.Optional;

/** One entry of {@code controller.quorum.voters}. */
record Voter(String id, String host, String port) {
    static final String KEY = "controller.quorum.voters";

    /** Returns the node's voters, without entries that are malformed or contain a variable. {@link VoterListRules} reports malformed ones. */
    static List<Voter> of(KafkaNode node) {
        return node.list(KEY).stream()
                .filter(text -> !text.contains("$"))
                .flatMap(text -> parse(text).stream())
                .toList();
    }

    /** The host of each controller that a node names, as a static voter or else as a bootstrap server. */
    static List<String> hosts(KafkaNode node) {
        return node.isSet(KEY)
                ? of(node).stream().map(Voter::host).toList()
                : node.list(VoterListRules.BOOTSTRAP).stream()
                        .filter(text -> !text.contains("$"))
                        .map(text -> text.replaceFirst(":\\d+$", ""))
                        .toList();
    }

    static Optional<Voter> parse(String text) {
        int at = text.indexOf('@');
        int colon = text.lastIndexOf(':');
        return at < 1 || colon < at
                ? Optional.empty()
                : Optional.of(
                        new Voter(text.substring(0, at), text.substring(at + 1, colon), text.substring(colon + 1)));
    }
}
