// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.internal.config.ConfigType;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.internal.risk.ConfigRules;
import io.quorate.testkit.distribution.KafkaDistribution;
import java.lang.reflect.InvocationTargetException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares our keys with the definitions in the jars of the current release, which is newer than the one on the class path. */
@Tag("sweep")
class KafkaDefinitionsTest {
    private static final URLClassLoader KAFKA = load();

    private static URLClassLoader load() {
        List<URL> jars = new ArrayList<>();
        for (Path jar : KafkaDistribution.of(KafkaDistribution.CURRENT).jars()) {
            try {
                jars.add(jar.toUri().toURL());
            } catch (MalformedURLException e) {
                throw new IllegalStateException(e);
            }
        }
        return new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    @AfterAll
    static void close() throws Exception {
        KAFKA.close();
    }

    @Test
    void everyTopicConfigHasKafkasTypeAndARule() throws Exception {
        Map<?, ?> keys = topicConfigDefinitions();
        assertThat(keys).hasSizeGreaterThan(30);
        for (Object definition : keys.values()) {
            String key = (String) field(definition, "name");
            if (!(Boolean) field(definition, "internalConfig")) {
                assertThat(ConfigType.knownKeys()).contains(key);
                assertThat(ConfigType.of(key))
                        .as(key)
                        .isEqualTo(
                                switch (field(definition, "type").toString()) {
                                    case "INT", "LONG" -> ConfigType.INTEGER;
                                    case "DOUBLE" -> ConfigType.DECIMAL;
                                    case "BOOLEAN" -> ConfigType.BOOLEAN;
                                    case "LIST" -> ConfigType.SET;
                                    default -> ConfigType.TEXT;
                                });
                assertThat(ConfigRisk.between(InheritedConfigs.UNOBSERVED_TOPIC, key, Map.of(), Map.of()))
                        .as(key)
                        .noneMatch(risk -> risk.reason().equals(ConfigRules.UNKNOWN));
            }
        }
    }

    /** Kafka's validators do not expose their bounds, so both sides judge the numbers around every likely bound. */
    @Test
    void everyIntegerTopicConfigHasKafkasMinimumAndMaximum() throws Exception {
        KafkaLimits limits = new KafkaLimits(new Seen()
                .state().toBuilder()
                        .features(Observed.present(new ClusterFeatures(Map.of("metadata.version", 27))))
                        .build());
        List<Object> integers = new ArrayList<>();
        for (Object definition : topicConfigDefinitions().values()) {
            if (!(Boolean) field(definition, "internalConfig")
                    && Set.of("INT", "LONG").contains(field(definition, "type").toString())) {
                integers.add(definition);
            }
        }
        assertThat(integers).hasSizeGreaterThan(15);
        for (Object definition : integers) {
            String key = (String) field(definition, "name");
            for (long number : likelyBoundsAndTheirNeighbours()) {
                assertThat(limits.rangeProblem(key, String.valueOf(number)).isEmpty())
                        .as("whether KafkaLimits.minimum and maximum allow %s=%d", key, number)
                        .isEqualTo(kafkaAccepts(definition, number));
            }
        }
    }

    private static long[] likelyBoundsAndTheirNeighbours() {
        LongStream powersOfTwoAndTen = LongStream.concat(
                LongStream.range(0, 63).map(exponent -> 1L << exponent),
                LongStream.iterate(1, power -> power * 10).limit(19));
        return LongStream.concat(
                        LongStream.concat(
                                LongStream.rangeClosed(0, 100),
                                LongStream.rangeClosed(Integer.MAX_VALUE - 100, Integer.MAX_VALUE)),
                        powersOfTwoAndTen)
                .flatMap(bound -> LongStream.of(bound - 1, bound, bound + 1, -bound - 1, -bound, -bound + 1))
                .distinct()
                .toArray();
    }

    private static boolean kafkaAccepts(Object definition, long number) throws ReflectiveOperationException {
        String key = (String) field(definition, "name");
        Object type = field(definition, "type");
        Object validator = field(definition, "validator");
        try {
            Object value = KAFKA.loadClass("org.apache.kafka.common.config.ConfigDef")
                    .getMethod("parseType", String.class, Object.class, type.getClass())
                    .invoke(null, key, String.valueOf(number), type);
            if (validator != null) {
                KAFKA.loadClass("org.apache.kafka.common.config.ConfigDef$Validator")
                        .getMethod("ensureValid", String.class, Object.class)
                        .invoke(validator, key, value);
            }
            return true;
        } catch (InvocationTargetException e) {
            assertThat(e.getCause()).isInstanceOf(KAFKA.loadClass("org.apache.kafka.common.config.ConfigException"));
            return false;
        }
    }

    @Test
    void everyTopicConfigIsAMinimumOrTuningOrKnownToMatterToApplications() {
        assertThat(Harm.MINIMUMS)
                .containsAll(Harm.OF_COMPACTION)
                .allMatch(key -> ConfigType.of(key) == ConfigType.INTEGER)
                .noneMatch(Harm.TUNING.asMatchPredicate());
        assertThat(ConfigType.knownKeys())
                .filteredOn(key -> !Harm.MINIMUMS.contains(key)
                        && !Harm.TUNING.matcher(key).matches())
                .as("a difference stops a start-up, unless the config is in Harm.MINIMUMS or TUNING")
                .containsExactlyInAnyOrder(
                        "cleanup.policy",
                        "errors.deadletterqueue.group.enable",
                        "message.format.version",
                        "message.timestamp.type",
                        "unclean.leader.election.enable");
    }

    @Test
    @SuppressWarnings("unchecked")
    void topicsInheritFromTheSameBrokerConfigsInTheSameOrderAndUnit() throws Exception {
        var all = (Map<String, List<?>>) KAFKA.loadClass("org.apache.kafka.server.config.ServerTopicConfigSynonyms")
                .getField("ALL_TOPIC_CONFIG_SYNONYMS")
                .get(null);
        assertThat(InheritedConfigs.topicKeys())
                .containsAll(all.keySet())
                .filteredOn(key -> !all.containsKey(key))
                .as("removed in Kafka 4")
                .isSubsetOf(Set.of(
                        "message.downconversion.enable",
                        "message.format.version",
                        "message.timestamp.difference.max.ms"));
        for (var entry : all.entrySet()) {
            Map<String, ConfigValue> broker = new HashMap<>();
            for (int weakest = entry.getValue().size() - 1; weakest >= 0; weakest--) {
                Object synonym = entry.getValue().get(weakest);
                String name = (String) synonym.getClass().getMethod("name").invoke(synonym);
                var converter = (Function<String, String>)
                        synonym.getClass().getMethod("converter").invoke(synonym);
                String value = String.valueOf(2 + weakest);
                broker.put(name, new ConfigValue(value, ConfigValue.Source.DEFAULT));

                assertThat(InheritedConfigs.topicDefaults(new ConfigSet(broker)))
                        .isEqualTo(Map.of(entry.getKey(), converter.apply(value)));
                assertThat(ConfigRisk.ofBroker(name, Optional.empty(), Optional.of(value)))
                        .as(name)
                        .isEmpty();
            }
        }
    }

    private static Map<?, ?> topicConfigDefinitions() throws ReflectiveOperationException {
        return (Map<?, ?>) KAFKA.loadClass("org.apache.kafka.storage.internals.log.LogConfig")
                .getMethod("configKeys")
                .invoke(null);
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        return owner.getClass().getField(name).get(owner);
    }
}
