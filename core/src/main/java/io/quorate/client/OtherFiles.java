// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.internal.text.Text;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Rejects files that configure no client that the audit supports, with a message that says what to do instead. */
final class OtherFiles {
    /** A kind of file: the message for it, and the setting names that identify it. A name that ends with a dot is a prefix. */
    private record Kind(String sentence, List<String> names) {
        boolean has(String name) {
            return names.stream().anyMatch(one -> one.endsWith(".") ? name.startsWith(one) : name.equals(one));
        }
    }

    private static final List<Kind> KINDS = List.of(
            new Kind(
                    "it configures a broker or controller. Check it with ManifestLint or the lint command",
                    List.of("process.roles", "broker.id", "node.id", "log.dirs", "controller.quorum.voters")),
            new Kind(
                    "it is a Kubernetes resource. Check it with ManifestLint or the lint command",
                    List.of("apiVersion")),
            new Kind("it is a Compose file. Check it with ManifestLint or the lint command", List.of("services.")),
            new Kind(
                    "it configures librdkafka (Python, Go, C#, JavaScript), whose settings differ from those of"
                            + " the Java client",
                    List.of("metadata.broker.list", "sasl.username", "ssl.ca.location")),
            new Kind("it configures MirrorMaker, which the audit does not support", List.of("clusters")),
            new Kind(
                    "it configures Spring Cloud Stream, which the audit does not support. Audit the"
                            + " configuration maps of its clients instead",
                    List.of("spring.cloud.stream.")),
            new Kind(
                    "it configures Micronaut, which the audit does not support. Audit the configuration maps of"
                            + " its clients instead",
                    List.of("micronaut.", "kafka.producers.", "kafka.consumers.")));

    private OtherFiles() {}

    /**
     * Rejects a file that is recognized as another program's.
     *
     * @throws IllegalArgumentException with the kind of file, and what to do with it
     */
    static void refuseKnown(Set<String> names) {
        for (Kind kind : KINDS) {
            if (names.stream().anyMatch(kind::has)) {
                throw new IllegalArgumentException(kind.sentence());
            }
        }
    }

    /**
     * Rejects a file in which no name is a key of a Kafka client.
     *
     * @param inactive the Spring profiles whose documents were left out
     * @throws IllegalArgumentException with the reason
     */
    static void refuseUnknown(Set<String> names, List<String> inactive) {
        boolean isAClients = names.stream()
                .anyMatch(name -> Arrays.stream(ClientRole.values()).anyMatch(role -> KnownKeys.isKnown(role, name)));
        if (!isAClients && !inactive.isEmpty()) {
            List<String> profiles = inactive.stream().distinct().toList();
            throw new IllegalArgumentException("it has no settings for a Kafka client outside the inactive Spring "
                    + Text.plural(profiles.size(), "profile ", "profiles ") + Text.list(profiles)
                    + ". Pass the application's profiles to ClientConfigFile.read(file, profiles), or with --profiles");
        }
        if (names.isEmpty()) {
            throw new IllegalArgumentException("it has no settings");
        }
        if (!isAClients) {
            throw new IllegalArgumentException(
                    "it has " + Text.count(names.size(), "setting")
                            + ", but none for a Kafka client: expected Kafka's own keys, spring.kafka.*, kafka.* or mp.messaging.*");
        }
    }
}
