// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The section {@code defaults} of a document. Its values apply to each topic that is declared by name and does not set them itself. */
record TopicDefaults(Map<String, Declared> words) {
    static final TopicDefaults NONE = new TopicDefaults(Map.of());

    /** For each shorthand key, the Kafka config that it sets. A topic can override a default in either form. */
    private static final Map<String, String> CONFIG_OF = Map.of(
            "minInSyncReplicas", "min.insync.replicas",
            "retention", "retention.ms",
            "retentionBytes", "retention.bytes",
            "cleanupPolicy", "cleanup.policy",
            "compression", "compression.type");

    /**
     * Returns the defaults that the topic does not override. The entry {@code configs} is reduced to the configs that the topic does not
     * set.
     */
    Map<String, Declared> missingIn(Map<String, Declared> topic) {
        if (words.isEmpty()) {
            return Map.of();
        }
        Set<String> taken = new HashSet<>();
        topic.keySet().forEach(word -> taken.add(CONFIG_OF.getOrDefault(word, word)));
        Optional.ofNullable(topic.get("configs"))
                .flatMap(Declared::members)
                .ifPresent(
                        configs -> configs.forEach(config -> config.key().text().ifPresent(taken::add)));
        // 'retention: forever' also lifts the size limit, so a default for that must not apply.
        if (Optional.ofNullable(topic.get("retention"))
                .flatMap(Declared::text)
                .filter("forever"::equals)
                .isPresent()) {
            taken.add("retention.bytes");
        }
        Map<String, Declared> missing = new LinkedHashMap<>();
        words.forEach((word, value) -> {
            if (word.equals("configs")) {
                missing.put(word, new Rest(value, taken));
            } else if (!taken.contains(CONFIG_OF.getOrDefault(word, word))) {
                missing.put(word, value);
            }
        });
        return missing;
    }

    /** A mapping without some of its keys. */
    private record Rest(Declared whole, Set<String> taken) implements Declared {
        @Override
        public Optional<String> text() {
            return whole.text();
        }

        @Override
        public Optional<List<Member>> members() {
            return whole.members()
                    .map(all -> all.stream()
                            .filter(one ->
                                    one.key().text().filter(taken::contains).isEmpty())
                            .toList());
        }

        @Override
        public Optional<List<Declared>> items() {
            return whole.items();
        }

        @Override
        public String place() {
            return whole.place();
        }
    }
}
