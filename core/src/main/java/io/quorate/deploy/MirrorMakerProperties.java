// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import io.quorate.internal.config.LiteralSecrets;
import io.quorate.internal.config.Redaction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The {@code mm2.properties} of a dedicated MirrorMaker 2 (KIP-382) that copies one cluster into another for a migration. MirrorMaker
 * copies topics, their configs, and the committed offsets of consumer groups. The file contains no secrets: it has a reference in place of
 * each password. A config provider resolves the references on the machine that runs MirrorMaker. The same settings always produce an
 * identical file.
 *
 * <p>The settings are intended for a migration, not for permanent replication: nothing is written to the source by default, topics keep
 * their names, and offsets are translated often. Tested on MirrorMaker 4.3.1.
 *
 * <p>MirrorMaker does not keep the source's compression, so the file compresses the copy with gzip, which clients can read without a
 * plugin. To choose a faster codec, set {@code producer.compression.type} in {@link Builder#targetClient}.
 *
 * <p>An uncompressed copy would reach {@code retention.bytes} sooner than the source.
 *
 * <p>A password inside a JAAS config must be a reference too. A JAAS config without a password, as for Kerberos, needs none. A provider's
 * own token cannot be a reference, so let the provider read it from a file or a variable.
 */
public final class MirrorMakerProperties {
    private final SortedMap<String, String> properties;
    private final String file;

    private MirrorMakerProperties(Builder builder) {
        Map<String, String> ordered = new MirrorMakerSettings(builder).ordered();
        this.properties = new TreeMap<>(ordered);
        this.file = MirrorMakerText.of(builder.source + " -> " + builder.target, ordered);
    }

    /** How replicated topics are named on the target. */
    public enum Naming {
        /** Topics keep their source names, so clients need to change only their bootstrap servers. */
        SAME,
        /** Topic names are prefixed with the source alias and a dot, which is MirrorMaker's default. */
        PREFIXED
    }

    /** The delivery guarantee of replication. */
    public enum Delivery {
        /** At least once: records may be duplicated after a MirrorMaker failure. */
        AT_LEAST_ONCE,
        /** Exactly once (KIP-618), through transactions on the target. */
        EXACTLY_ONCE
    }

    /** The location of the offset-syncs topic, which maps source offsets to target offsets. */
    public enum OffsetSyncs {
        /** The topic is on the source cluster, so MirrorMaker must be allowed to create a topic there. */
        ON_SOURCE,
        /** The topic is on the target cluster, so MirrorMaker writes nothing to the source. */
        ON_TARGET
    }

    /**
     * Returns a builder.
     *
     * @param sourceServers the {@code bootstrap.servers} of the source cluster
     * @param targetServers the {@code bootstrap.servers} of the target cluster
     * @return the builder
     * @throws IllegalArgumentException if either argument is blank, or if the two arguments are equal
     */
    public static Builder builder(String sourceServers, String targetServers) {
        return new Builder(sourceServers, targetServers);
    }

    /** {@return the properties, sorted by key} */
    public SortedMap<String, String> properties() {
        return new TreeMap<>(properties);
    }

    /** {@return the text of {@code mm2.properties}, ordered for readability and with a comment where a value is not obvious} */
    public String file() {
        return file;
    }

    /** Builds {@link MirrorMakerProperties}. Not thread-safe. */
    public static final class Builder {
        private static final Pattern ALIAS = Pattern.compile("[A-Za-z0-9_-]+");

        final String sourceServers;
        final String targetServers;
        String source = "source";
        String target = "target";
        List<String> topics = List.of(".*");
        List<String> groups = List.of(".*");
        Map<String, String> sourceClient = Map.of();
        Map<String, String> targetClient = Map.of();
        final Map<String, String> providers = new TreeMap<>();
        final Map<String, String> others = new TreeMap<>();
        Naming naming = Naming.SAME;
        Delivery delivery = Delivery.AT_LEAST_ONCE;
        OffsetSyncs offsetSyncs = OffsetSyncs.ON_TARGET;
        int sourceBrokers = 1;
        int targetBrokers = 3;
        int tasks = 4;
        int offsetLagMax;
        Duration refresh = Duration.ofSeconds(30);
        Duration checkpoints = Duration.ofSeconds(10);

        private Builder(String sourceServers, String targetServers) {
            if (sourceServers.isBlank() || targetServers.isBlank() || sourceServers.equals(targetServers)) {
                throw new IllegalArgumentException("MirrorMaker needs two different clusters, found \"" + sourceServers
                        + "\" as the source and \"" + targetServers + "\" as the target");
            }
            this.sourceServers = sourceServers;
            this.targetServers = targetServers;
        }

        /**
         * Sets the cluster aliases. The defaults are {@code source} and {@code target}.
         *
         * @param sourceAlias the alias of the source, made of letters, digits, {@code _} and {@code -}
         * @param targetAlias a different alias for the target, with the same allowed characters
         * @return this builder
         * @throws IllegalArgumentException if they are the same or have other characters in them
         */
        public Builder aliases(String sourceAlias, String targetAlias) {
            if (!ALIAS.matcher(sourceAlias).matches()
                    || !ALIAS.matcher(targetAlias).matches()
                    || sourceAlias.equals(targetAlias)) {
                throw new IllegalArgumentException(
                        "Aliases must be two different names made of letters, digits, _ and -, found \"" + sourceAlias
                                + "\" and \"" + targetAlias + "\"");
            }
            this.source = sourceAlias;
            this.target = targetAlias;
            return this;
        }

        /**
         * Sets which topics are copied. If not set, all topics are copied except those that MirrorMaker takes for internal: its
         * own, and those whose names begin with {@code __} or a dot. It never copies these, so {@link #build} refuses to name one.
         *
         * @param patterns names or regular expressions; at least one
         * @return this builder
         * @throws IllegalArgumentException if the list is empty, or a pattern contains a comma, which MirrorMaker treats as a separator
         */
        public Builder topics(List<String> patterns) {
            this.topics = requirePatterns("topics", patterns);
            return this;
        }

        /**
         * Sets the consumer groups whose offsets are translated. If not set, all groups are included except {@code console-consumer-.*},
         * {@code connect-.*} and {@code __.*}. Such a group is included if any pattern other than {@code .*} matches it.
         *
         * @param patterns ids or regular expressions; at least one
         * @return this builder
         * @throws IllegalArgumentException if the list is empty, or a pattern contains a comma, which MirrorMaker treats as a separator
         */
        public Builder groups(List<String> patterns) {
            this.groups = requirePatterns("groups", patterns);
            return this;
        }

        /**
         * Sets the client configs for the source cluster, for example {@code security.protocol}. If not set, clients use PLAINTEXT.
         *
         * @param settings Kafka client configs; secrets must be references such as <code>${secrets:/etc/mm2:password}</code>
         * @return this builder
         * @throws IllegalArgumentException if a secret is not a config provider reference
         */
        public Builder sourceClient(Map<String, String> settings) {
            this.sourceClient = requireNoSecrets("source", settings);
            return this;
        }

        /**
         * Sets the client configs for the target cluster. If not set, clients use PLAINTEXT.
         *
         * @param settings Kafka client configs; secrets must be references such as <code>${secrets:/etc/mm2:password}</code>
         * @return this builder
         * @throws IllegalArgumentException if a secret is not a config provider reference
         */
        public Builder targetClient(Map<String, String> settings) {
            this.targetClient = requireNoSecrets("target", settings);
            return this;
        }

        /**
         * Adds a config provider, which resolves references in values. If a value refers to a provider that you did not add, {@link #build}
         * throws an exception.
         *
         * @param name the provider name used in references
         * @param className its class, for example {@code org.apache.kafka.common.config.provider.DirectoryConfigProvider}
         * @param parameters its own settings, for example {@code allowed.paths}
         * @return this builder
         * @throws IllegalArgumentException if a parameter is a secret, such as a token
         */
        public Builder configProvider(String name, String className, Map<String, String> parameters) {
            parameters.forEach((key, value) ->
                    requireNoSecrets("providers", Map.of("config.providers." + name + ".param." + key, value)));
            providers.put(name + ".class", className);
            parameters.forEach((key, value) -> providers.put(name + ".param." + key, value));
            return this;
        }

        /**
         * Sets how replicated topics are named. The default is {@link Naming#SAME}.
         *
         * @param newNaming the naming
         * @return this builder
         */
        public Builder naming(Naming newNaming) {
            this.naming = Objects.requireNonNull(newNaming, "newNaming");
            return this;
        }

        /**
         * Sets the delivery guarantee. The default is {@link Delivery#AT_LEAST_ONCE}.
         *
         * @param newDelivery the guarantee
         * @return this builder
         */
        public Builder delivery(Delivery newDelivery) {
            this.delivery = Objects.requireNonNull(newDelivery, "newDelivery");
            return this;
        }

        /**
         * Sets where offset syncs are kept. The default is {@link OffsetSyncs#ON_TARGET}.
         *
         * @param location the cluster
         * @return this builder
         */
        public Builder offsetSyncs(OffsetSyncs location) {
            this.offsetSyncs = Objects.requireNonNull(location, "location");
            return this;
        }

        /**
         * Sets the broker counts of both clusters, which limit the replication factors in the generated properties. The topics that
         * MirrorMaker creates get three replicas, or one per broker if their cluster has fewer than three. The source count matters only if
         * the offset-syncs topic is in the source cluster. The default is one broker in the source and three in the target.
         *
         * @param inSource the number of brokers in the source cluster; must be at least 1
         * @param inTarget the number of brokers in the target cluster; must be at least 1
         * @return this builder
         * @throws IllegalArgumentException if either count is less than 1
         */
        public Builder brokers(int inSource, int inTarget) {
            if (inSource < 1 || inTarget < 1) {
                throw new IllegalArgumentException(
                        "Broker counts must be at least 1, found " + inSource + " and " + inTarget);
            }
            this.sourceBrokers = inSource;
            this.targetBrokers = inTarget;
            return this;
        }

        /**
         * Sets the maximum number of tasks over which partitions and groups are distributed. The default is 4.
         *
         * @param most the maximum number of tasks; must be at least 1
         * @return this builder
         * @throws IllegalArgumentException if it is less than 1
         */
        public Builder tasks(int most) {
            if (most < 1) {
                throw new IllegalArgumentException("tasks must be at least 1, not " + most);
            }
            this.tasks = most;
            return this;
        }

        /**
         * Sets how many records of a partition may be replicated between two offset syncs. After offset translation, a group may reread
         * somewhat more than that number of records. The default is 0: every record gets an offset sync, as long as MirrorMaker can keep
         * up.
         *
         * @param records the number of records; must not be negative. Kafka's default is 100
         * @return this builder
         * @throws IllegalArgumentException if it is negative
         */
        public Builder offsetLagMax(int records) {
            if (records < 0) {
                throw new IllegalArgumentException("offsetLagMax must not be negative, found " + records);
            }
            this.offsetLagMax = records;
            return this;
        }

        /**
         * Sets how often MirrorMaker looks for new topics, partitions, configs and groups. The default is 30 s; Kafka's default is 10
         * minutes.
         *
         * @param interval the interval; must be a positive whole number of seconds
         * @return this builder
         * @throws IllegalArgumentException if the interval is not a positive whole number of seconds
         */
        public Builder refresh(Duration interval) {
            this.refresh = requireWholeSeconds("refresh", interval);
            return this;
        }

        /**
         * Sets how often committed offsets are translated and written to the target's groups. The default is 10 s; Kafka's default is 60 s.
         *
         * @param interval the interval; must be a positive whole number of seconds
         * @return this builder
         * @throws IllegalArgumentException if the interval is not a positive whole number of seconds
         */
        public Builder checkpoints(Duration interval) {
            this.checkpoints = requireWholeSeconds("checkpoints", interval);
            return this;
        }

        /**
         * Sets any other property of {@code mm2.properties}, under the exact key that the file uses. By default, no other properties are
         * set.
         *
         * @param key the key
         * @param value the value; a secret must be a config provider reference
         * @return this builder
         * @throws IllegalArgumentException if a secret is not a config provider reference
         */
        public Builder property(String key, String value) {
            requireNoSecrets("properties", Map.of(key, value));
            others.put(key, value);
            return this;
        }

        /**
         * {@return the properties}
         *
         * @throws IllegalArgumentException if a value refers to a config provider that was not added, if a property was given
         *     twice with two values, or if a topic is named that MirrorMaker never copies
         */
        public MirrorMakerProperties build() {
            return new MirrorMakerProperties(this);
        }

        private static List<String> requirePatterns(String what, List<String> patterns) {
            if (patterns.isEmpty() || patterns.stream().anyMatch(one -> one.isBlank() || one.contains(","))) {
                throw new IllegalArgumentException(what + " needs names or patterns without commas, not " + patterns);
            }
            return List.copyOf(patterns);
        }

        private static Duration requireWholeSeconds(String what, Duration interval) {
            if (interval.toSeconds() < 1 || !interval.equals(Duration.ofSeconds(interval.toSeconds()))) {
                throw new IllegalArgumentException(
                        what + " must be a whole number of seconds, at least 1, found " + interval);
            }
            return interval;
        }

        private static Map<String, String> requireNoSecrets(String where, Map<String, String> settings) {
            List<String> secrets = settings.entrySet().stream()
                    .filter(setting -> LiteralSecrets.isIn(setting.getKey(), setting.getValue()))
                    .map(setting -> Redaction.hideEmbeddedSecrets(setting.getKey()))
                    .sorted()
                    .toList();
            if (!secrets.isEmpty()) {
                throw new IllegalArgumentException(
                        "Cannot write secrets to mm2.properties: " + secrets + " of the " + where
                                + " have plaintext values. Keep them in files or variables, add a configProvider,"
                                + " and refer to them, for example ${secrets:/etc/mm2:password}."
                                + secrets.stream()
                                        .map(LiteralSecrets::specialAdvice)
                                        .distinct()
                                        .collect(Collectors.joining()));
            }
            return Map.copyOf(settings);
        }
    }
}
