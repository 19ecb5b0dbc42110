// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognises the files of tools whose formats are not read, so that the error names the tool and the way out. */
final class OtherTools {
    static final String EXPORT = "export the cluster instead (export-topics, or ExistingTopics in a program)";

    private static final Pattern TERRAFORM =
            Pattern.compile("(?m)^[ \\t]*+(resource[ \\t]++\"[\\w-]++\"|provider|module)[ \\t]++\"[\\w-]++\"\\s*+\\{");
    private static final Set<String> GITOPS_SERVICES = Set.of("application", "kafka-connect", "kafka-streams");

    private OtherTools() {}

    static String refusal(String tool) {
        return "this looks like a file for " + tool + ", which Quorate does not read; " + EXPORT;
    }

    /** The line at which a text shows that it is Terraform's. */
    static OptionalInt terraform(String text, String name) {
        Matcher block = TERRAFORM.matcher(text);
        if (block.find()) {
            return OptionalInt.of((int) text.substring(0, block.end(1)).lines().count());
        }
        return name.endsWith(".tf") || name.endsWith(".tf.json") ? OptionalInt.of(1) : OptionalInt.empty();
    }

    /** The tool that a YAML document is for. None of these is a valid policy document. */
    static Optional<String> detectTool(Declared document) {
        if (document.textAt("apiVersion").contains("jikkou")) {
            return Optional.of("Jikkou");
        }
        if (document.at("meta").isPresent() && document.at("spec").isPresent()) {
            return Optional.of("topicctl");
        }
        if (Stream.of("customServiceAcls", "customUserAcls")
                        .anyMatch(key -> document.at(key).isPresent())
                || document.at("settings", "topics").isPresent()
                || document.at("settings", "ccloud").isPresent()
                || document.at("settings", "files").isPresent()
                || values(document, "services").anyMatch(one -> GITOPS_SERVICES.contains(one.textAt("type")))
                || values(document, "users").anyMatch(one -> one.at("roles").isPresent())) {
            return Optional.of("kafka-gitops");
        }
        // Only the key 'replication' tells these kafka-gitops files from a policy file, in which it may be a typo.
        return values(document, "topics").findAny().isPresent()
                        && values(document, "topics")
                                .allMatch(topic -> topic.at("replication").isPresent())
                ? Optional.of("kafka-gitops (a policy file has 'replicationFactor' instead of 'replication')")
                : Optional.empty();
    }

    private static Stream<Declared> values(Declared document, String key) {
        return document.at(key).flatMap(Declared::members).orElse(List.of()).stream()
                .map(Declared.Member::value);
    }
}
