// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Repeats;
import io.quorate.observe.ConnectionDiagnosis;
import io.quorate.observe.ConnectionProblem;
import io.quorate.topic.apply.StartUpResult;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.springframework.boot.SpringBootVersion;

/** Builds the {@link StartRefusedException}s, which say why the application does not start and what to do about it. */
final class Refusals {
    private static final String WITHOUT_CHECK =
            "quorate.startup.enabled=false starts the application without the check.";

    private Refusals() {}

    static StartRefusedException drift(StartUpResult result, List<String> hints) {
        return new StartRefusedException(
                result.describe(),
                Repeats.similar(hints).stream().map(hint -> hint + "\n").collect(Collectors.joining())
                        + "Apply the fixes above, or correct the declaration (quorate.topics, or the NewTopic bean). Set"
                        + " the mode with quorate.startup.mode. To accept a risk, set"
                        + " quorate.startup.consents.<topic>=<risk> together with"
                        + " quorate.startup.mode=reconcile.\nquorate.startup.on-drift=warn starts the application with a"
                        + " warning; " + WITHOUT_CHECK,
                result.problems());
    }

    static StartRefusedException topicKey(String written, String bound) {
        return new StartRefusedException(
                "The key '" + written + "' under quorate.topics would declare the topic '" + bound
                        + "': Spring does not resolve placeholders in keys, and removes special characters from them.",
                "Use a plain key, and set the topic name with the property 'name': quorate.topics.<key>.name="
                        + written);
    }

    static StartRefusedException ambiguousVariable(String variable, List<String> topics) {
        return new StartRefusedException(
                "The environment variable " + variable + " is ambiguous: it matches " + String.join(", ", topics) + ".",
                "Give the topics keys that differ in more than case and separators, and set their names with the"
                        + " property 'name'.");
    }

    static StartRefusedException unknownAdmin(String name, List<String> names) {
        return new StartRefusedException(
                "A topic has kafka-admin: " + name + ", but there is no KafkaAdmin bean of that name.",
                names.isEmpty() ? "Define the bean." : "Use one of " + String.join(", ", names) + ".");
    }

    static StartRefusedException noAdmin(List<String> names) {
        if (names.size() > 1) {
            return new StartRefusedException(
                    "Topics, rules or a cluster id are declared for Quorate, but there are several KafkaAdmin beans: "
                            + String.join(", ", names) + ".",
                    "Mark the KafkaAdmin of their cluster with @Primary, or set quorate.topics.<key>.kafka-admin for"
                            + " each topic. " + WITHOUT_CHECK);
        }
        String missing = SpringBootVersion.getVersion().startsWith("3.")
                ? "Enable KafkaAutoConfiguration (it may be excluded), or define a KafkaAdmin bean. "
                : "Add the dependency org.springframework.boot:spring-boot-starter-kafka: since Spring Boot 4,"
                        + " spring-kafka alone is not auto-configured. If you already have it, check that"
                        + " KafkaAutoConfiguration is not excluded. ";
        return new StartRefusedException(
                "Topics are declared for Quorate (quorate.topics), but there is no KafkaAdmin bean to connect to"
                        + " the cluster.",
                missing + "In tests without Kafka, " + WITHOUT_CHECK);
    }

    static StartRefusedException unreachable(
            SettingOrigins origins, UnreachableException cause, ConnectionDiagnosis diagnosis) {
        // If no client could be created, the address is not shown: it may hold a password.
        String failure = cause.getCause() instanceof KafkaException client && !AdminErrors.isTransient(client)
                ? ". " + cause.getMessage()
                : ", because the Kafka cluster at "
                        + origins.source().settings().get(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG)
                        + " could not be reached (" + cause.getMessage() + ").";
        // The summary names an invalid setting.
        String textNamingSettings = diagnosis.problem().orElse(null) == ConnectionProblem.INVALID_SETTINGS
                ? diagnosis.summary() + " " + diagnosis.remedy()
                : diagnosis.remedy();
        return new StartRefusedException(
                "The topics could not be checked" + failure
                        + (diagnosis.isSuccess() ? "" : "\n\n" + diagnosis.describe()) + "\n"
                        + origins.describe(textNamingSettings),
                (diagnosis.isDefinite()
                                ? "Correct these settings. With"
                                : "Start the cluster, or correct these settings. quorate.startup.timeout sets how long to wait; with")
                        + " quorate.startup.on-unreachable=background, the application starts anyway.\nIn tests without Kafka, "
                        + WITHOUT_CHECK,
                cause);
    }

    static StartRefusedException newTopics(String problems) {
        return new StartRefusedException(
                "Invalid topic declaration: " + problems,
                "Correct the declaration. quorate.startup.new-topics=false leaves all NewTopic beans to Spring; "
                        + WITHOUT_CHECK);
    }

    static StartRefusedException notPossible(SettingOrigins origins, IllegalArgumentException cause) {
        return new StartRefusedException(
                "The topics could not be checked: " + cause.getMessage(),
                "Correct the address, or quorate.cluster-id if this is the right cluster. "
                        + origins.describe(ClientSource.SERVERS) + " " + WITHOUT_CHECK,
                cause);
    }
}
