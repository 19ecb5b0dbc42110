// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.quorate.upgrade.version.KafkaVersion;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of an image. For example, {@code registry.corp/apache/kafka:4.2.1-jammy} has release 4.2.1, and is {@code
 * registry.corp/apache/kafka:4.3.1-jammy} for 4.3.1: registry, name and variant stay.
 */
record KafkaImage(String name) {
    private static final Pattern TAG =
            Pattern.compile("(?<before>.+:v?)(?<release>\\d+\\.\\d+\\.\\d+)(?<after>[-_+@][^/]*)?");

    /** Tags of these are releases of another product. */
    private static final Pattern OTHER_TAGS =
            Pattern.compile("(^|.*/)(confluentinc/[^/]+|debezium/kafka|strimzi/kafka)[:@].*");

    private static final Pattern APACHE = Pattern.compile("(^|.*/)apache/kafka(-native)?([:@].*)?");

    /** Tags of these are releases of Confluent Platform. */
    private static final Pattern CONFLUENT =
            Pattern.compile("(^|.*/)(cp-kafka|cp-server|cp-enterprise-kafka|confluent-local)([:@].*)?");

    private static final Pattern BITNAMI = Pattern.compile("(^|.*/)bitnami(legacy|secure)?/kafka([:@].*)?");

    Optional<KafkaVersion> release() {
        Matcher tag = TAG.matcher(name);
        return tag.matches() && !isConfluent() && !OTHER_TAGS.matcher(name).matches()
                ? Optional.of(KafkaVersion.of(tag.group("release")))
                : Optional.empty();
    }

    /** Returns the same image of another release; empty if its tag is no Kafka release, or a digest makes the tag meaningless. */
    Optional<KafkaImage> withRelease(KafkaVersion other) {
        Matcher tag = TAG.matcher(name);
        if (release().isEmpty() || name.contains("@") || !tag.matches()) {
            return Optional.empty();
        }
        String after = tag.group("after");
        return Optional.of(new KafkaImage(tag.group("before") + other + (after == null ? "" : after)));
    }

    /** The name without its tag and digest. */
    String repository() {
        return name.replaceFirst("(:[^/@]*)?(@.*)?$", "");
    }

    boolean isApache() {
        return APACHE.matcher(name).matches();
    }

    boolean isConfluent() {
        return CONFLUENT.matcher(name).matches();
    }

    /** Whether it is known how its start script turns variables into settings. */
    boolean isKnown() {
        return isApache() || isConfluent();
    }

    /** Whether owner and tag are the vendor's, in any registry. Another build may set variables with {@code ENV}. */
    boolean isVendorsBuild() {
        return name.matches("(.*/)?(apache|confluentinc)/[\\w-]+(:[\\d.]+|:latest)?(@.*)?");
    }

    boolean declaresDataVolume() {
        return isKnown() && !name.contains("apache/kafka-native");
    }

    /** The defaults for storage, topics and groups that its start script adds to the variables. */
    Map<String, String> defaults() {
        if (isConfluent() && name.contains("confluent-local")) {
            return Map.ofEntries(
                    Map.entry("log.dirs", "/tmp/kraft-combined-logs"),
                    Map.entry("offsets.topic.replication.factor", "1"),
                    Map.entry("transaction.state.log.replication.factor", "1"),
                    Map.entry("transaction.state.log.min.isr", "1"),
                    Map.entry("group.initial.rebalance.delay.ms", "0"));
        }
        return isConfluent() ? Map.of("log.dirs", "/var/lib/kafka/data") : Map.of();
    }

    /** Whether its entry point reads {@code KAFKA_*} variables as Kafka's own image does. */
    boolean readsVariables() {
        return !BITNAMI.matcher(name).matches();
    }
}
