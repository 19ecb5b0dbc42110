// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A container image, and how it turns variables into Kafka properties, as far as {@code images.properties} describes it. */
final class KafkaImage {
    /** For a file of properties, which Kafka reads itself. */
    static final KafkaImage NONE = new KafkaImage(ImageName.of(""), new ImageFacts(Map.of()), true);

    private static final List<ImageFacts> KNOWN = Stream.of(
                    "apache",
                    "confluent",
                    "local",
                    "bitnami",
                    "wurstmeister",
                    "debezium",
                    "ubuntu",
                    "lenses",
                    "strimzi")
            .map(ImageFacts::of)
            .toList();
    private static final ImageFacts ALL = ImageFacts.of("all");
    private static final ImageFacts OTHERS = ImageFacts.of("others");

    final ImageName name;
    final ImageFacts facts;
    private final boolean known;

    private KafkaImage(ImageName name, ImageFacts facts, boolean known) {
        this.name = name;
        this.facts = facts;
        this.known = known;
    }

    static KafkaImage of(String text) {
        ImageName name = ImageName.of(text);
        return KNOWN.stream()
                .filter(facts -> facts.words("images").stream().anyMatch(name::isOf))
                .findFirst()
                .map(facts -> new KafkaImage(name, facts, true))
                .orElseGet(() -> new KafkaImage(name, new ImageFacts(Map.of("prefix", "KAFKA_")), false));
    }

    /** Whether {@code images.properties} describes the image, so that its defaults are known. */
    boolean isKnown() {
        return known;
    }

    /** Whether the image holds a different product that implements Kafka's protocol. */
    boolean isOtherProduct() {
        return OTHERS.words("images").stream().anyMatch(name::isOf);
    }

    boolean isBitnami() {
        return prefix().equals("KAFKA_CFG_");
    }

    String prefix() {
        return facts.text("prefix");
    }

    /** The release of the image, if its tag tells. */
    Optional<MinorRelease> release() {
        return name.isUnpinned() ? MinorRelease.in(facts.text("latest")) : MinorRelease.in(name.release());
    }

    /** The release of Kafka in it. */
    Optional<MinorRelease> kafkaRelease() {
        if (!known || release().isEmpty()) {
            return Optional.empty();
        }
        MinorRelease image = release().get();
        TreeMap<MinorRelease, MinorRelease> releases = new TreeMap<>();
        // Each pair is IMAGE:KAFKA, such as 7.9:3.9. Without pairs, the image is numbered like Kafka.
        for (String pair : facts.words("kafka")) {
            String[] both = pair.split(":", 2);
            MinorRelease.in(both[0])
                    .ifPresent(from -> MinorRelease.in(both[1]).ifPresent(to -> releases.put(from, to)));
        }
        return releases.isEmpty()
                ? Optional.of(image)
                : Optional.ofNullable(releases.floorEntry(image)).map(Map.Entry::getValue);
    }

    /** Whether it is known to have no ZooKeeper mode. */
    boolean lacksZooKeeper() {
        Optional<MinorRelease> first = MinorRelease.in(facts.text("zookeeper"));
        // The first release without ZooKeeper mode is 0.0 for an image that never had it, so its tag does not matter.
        return first.isPresent()
                && (first.get().major() == 0
                        || release()
                                .filter(own -> own.compareTo(first.get()) >= 0)
                                .isPresent());
    }

    /** Returns the Kafka property that the image derives from the variable, or empty if it derives none. */
    Optional<String> property(String variable) {
        String named = alias(variable);
        if (prefix().isEmpty() || !named.startsWith(prefix()) || (!isBitnami() && named.startsWith("KAFKA_CFG_"))) {
            return Optional.empty();
        }
        // The "own" variables configure the image or Kafka's scripts, such as KAFKA_HEAP_OPTS.
        if (ALL.words("own").contains(variable) || facts.words("own").contains(variable)) {
            return Optional.empty();
        }
        String dotted =
                named.substring(prefix().length()).toLowerCase(Locale.ROOT).replace('_', '.');
        if (facts.isTrue("plain")) {
            return Optional.of(dotted.replace("sasl.ssl", "sasl_ssl").replace("sasl.plaintext", "sasl_plaintext"));
        }
        // Three underscores in the variable stand for a dash, and two for an underscore.
        return Optional.of(dotted.replace("...", "-").replace("..", "_"));
    }

    /** Returns the variable that sets the property in this image. */
    String variable(String property) {
        String name =
                facts.isTrue("plain") ? property : property.replace("_", "__").replace("-", "___");
        return prefix() + name.replace('.', '_').toUpperCase(Locale.ROOT);
    }

    private String alias(String variable) {
        for (String alias : facts.words("alias")) {
            String[] both = alias.split(":", 2);
            if (both[0].equals(variable)) {
                return both.length > 1 ? both[1] : variable.replaceFirst("KAFKA_", prefix());
            }
        }
        return variable;
    }
}
