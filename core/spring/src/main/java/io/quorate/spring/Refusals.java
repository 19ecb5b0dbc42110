// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.springframework.boot.SpringBootVersion;
import org.springframework.kafka.core.KafkaAdmin;

/** Why an application does not start, and what to do about it, which always ends with the switch. */
final class Refusals {
    private static final String WITHOUT_CHECK =
            "quorate.startup.enabled=false starts the application without the check.";

    private Refusals() {}

    static StartRefusedException drift(String drifts, List<String> hints) {
        return new StartRefusedException(
                drifts,
                hints.stream().map(hint -> hint + "\n").collect(Collectors.joining())
                        + "Apply the fixes above, or correct the declaration (quorate.topics, or the NewTopic bean). A mode is set by"
                        + " quorate.startup.mode. Consent is given by quorate.startup.consents.<topic>=<risk>, and counts with"
                        + " quorate.startup.mode=reconcile.\n"
                        + "quorate.startup.on-drift=warn starts the application with a warning, " + WITHOUT_CHECK);
    }

    static StartRefusedException topicKey(String written, String bound) {
        return new StartRefusedException(
                "The key '" + written + "' below quorate.topics would declare the topic '" + bound
                        + "': Spring resolves no placeholders in keys, and drops other characters from them.",
                "Use a plain key, and put the topic's name into its property 'name': quorate.topics.<key>.name="
                        + written);
    }

    static StartRefusedException ambiguousVariable(String variable, List<String> topics) {
        return new StartRefusedException(
                "The variable " + variable + " could mean any of " + String.join(", ", topics) + ".",
                "Give the topics keys that differ in more than case and separators, with their names in the property 'name'.");
    }

    static StartRefusedException unknownAdmin(String name, List<String> names) {
        return new StartRefusedException(
                "A topic has kafka-admin: " + name + ", and there is no KafkaAdmin bean of that name.",
                names.isEmpty() ? "Define the bean." : "Use one of " + String.join(", ", names) + ".");
    }

    static StartRefusedException noAdmin(List<String> names) {
        if (names.size() > 1) {
            return new StartRefusedException(
                    "Topics, rules or a cluster id are declared for Quorate, and there are several KafkaAdmin beans: "
                            + String.join(", ", names) + ".",
                    "Mark the one of their cluster with @Primary, or set quorate.topics.<key>.kafka-admin for each topic. "
                            + WITHOUT_CHECK);
        }
        String missing = SpringBootVersion.getVersion().startsWith("3.")
                ? "Let KafkaAutoConfiguration take part (it may be excluded), or define a KafkaAdmin bean. "
                : "Add the dependency org.springframework.boot:spring-boot-starter-kafka: since Spring Boot 4 spring-kafka alone"
                        + " configures nothing. If it is there, KafkaAutoConfiguration may be excluded. ";
        return new StartRefusedException(
                "Topics are declared for Quorate (quorate.topics), and there is no KafkaAdmin bean to reach the cluster with.",
                missing + "In tests without Kafka, " + WITHOUT_CHECK);
    }

    static StartRefusedException unreachable(KafkaAdmin admin, UnreachableException cause) {
        return new StartRefusedException(
                "The topics could not be checked, because the Kafka cluster at "
                        + admin.getConfigurationProperties().get(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG)
                        + " could not be reached (" + cause.getMessage() + ").",
                "Start the cluster, or correct spring.kafka.bootstrap-servers and the security settings beside it."
                        + " quorate.startup.timeout is how long to wait, and quorate.startup.on-unreachable=background starts the"
                        + " application after that.\nIn tests without Kafka, " + WITHOUT_CHECK,
                cause);
    }

    static StartRefusedException newTopics(String problems) {
        return new StartRefusedException(
                "Invalid topic declaration: " + problems,
                "Correct it. quorate.startup.new-topics=false leaves all NewTopic beans to Spring, " + WITHOUT_CHECK);
    }

    static StartRefusedException notPossible(IllegalArgumentException cause) {
        return new StartRefusedException(
                "The topics could not be checked: " + cause.getMessage(),
                "Correct spring.kafka.bootstrap-servers, or quorate.cluster-id if this is the right cluster. "
                        + WITHOUT_CHECK,
                cause);
    }
}
