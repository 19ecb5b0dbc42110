// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.config.KeySuggestion;
import io.quorate.internal.config.NodeListeners;
import io.quorate.internal.config.ThrottleKeys;
import io.quorate.internal.text.NearestName;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Checks the keys of an update against the keys that brokers describe. Brokers do not catch a misspelled broker config: they accept any
 * key, and then report its value as sensitive.
 */
final class ConfigKeys {
    private static final Pattern OF_LISTENER = Pattern.compile("listener\\.name\\.([^.]+)\\.(.+)");

    /** The dynamic configs that brokers look up for each listener. */
    private static final Pattern PER_LISTENER = Pattern.compile("(ssl|sasl)\\..+|principal\\.builder\\.class"
            + "|max\\.connections|max\\.connection\\.creation\\.rate|num\\.network\\.threads|connections\\..+");

    /** The keys of a client metrics subscription. Brokers before 4.0 describe only those that are set. */
    private static final Set<String> OF_CLIENT_METRICS = Set.of("metrics", "interval.ms", "match");

    private ConfigKeys() {}

    /** Returns the entry by which brokers describe the key. A broker key with a listener prefix is looked up without that prefix. */
    private static Optional<ConfigEntry> definition(ObservedConfigs seen, String key) {
        List<String> bases = Resources.isBrokers(seen.resource()) ? BrokerKeys.unprefixedKeys(key) : List.of();
        return (bases.isEmpty() ? List.of(key) : bases)
                .stream()
                        .flatMap(name ->
                                seen.definitions().stream().flatMap(config -> Stream.ofNullable(config.get(name))))
                        .filter(ConfigKeys::isDefined)
                        .findFirst();
    }

    /** False for an unknown key that was merely stored: brokers describe such a key as sensitive and without a type. */
    private static boolean isDefined(ConfigEntry entry) {
        // Brokers before 2.6 report no types.
        return !entry.isSensitive()
                || entry.type() != ConfigEntry.ConfigType.UNKNOWN
                || BrokerKeys.isKnownToAnyRelease(entry.name());
    }

    private static Set<String> keysValidWithoutDescription(ConfigResource resource) {
        if (resource.type() == ConfigResource.Type.CLIENT_METRICS) {
            return OF_CLIENT_METRICS;
        }
        return Resources.isBrokers(resource) ? ThrottleKeys.OF_BROKERS : Set.of();
    }

    /** An unknown key counts as sensitive, because it may be the misspelled key of a secret. */
    static boolean isSensitive(ObservedConfigs seen, String key) {
        return !keysValidWithoutDescription(seen.resource()).contains(key)
                && definition(seen, key).map(ConfigEntry::isSensitive).orElse(true);
    }

    /** Why the key cannot be written; empty if it can. A key that is set on the resource can always be removed. */
    static Optional<String> objection(ObservedConfigs seen, String key, Optional<String> wanted, ConfigUpdate change) {
        if (change.isUnchecked(key)
                || keysValidWithoutDescription(seen.resource()).contains(key)
                || (wanted.isEmpty() && seen.own(key).isPresent())) {
            return Optional.empty();
        }
        Optional<ConfigEntry> definition = definition(seen, key);
        if (definition.isEmpty()) {
            return Optional.of(describeUnknownKey(seen, key));
        }
        if (!Resources.isBrokers(seen.resource())) {
            return Optional.empty();
        }
        if (definition.get().isReadOnly()) {
            String dynamic = key.replaceFirst("\\.(hours|minutes)$", ".ms");
            boolean exists = definition(seen, dynamic)
                    .filter(entry -> !entry.isReadOnly())
                    .isPresent();
            return Optional.of(key + " is static: "
                    + (exists ? "use " + KeySuggestion.withUnitReminder(key, dynamic) + ", or " : "")
                    + "change it in the broker's properties file and restart the broker");
        }
        String base = definition.get().name();
        if (!base.equals(key) && !PER_LISTENER.matcher(base).matches()) {
            return Optional.of(key + " would have no effect: " + base + " cannot be set for one listener");
        }
        // An update that also changes listeners may add the listener that the key names.
        return change.edits().containsKey("listeners") ? Optional.empty() : unknownListener(seen, key);
    }

    private static String describeUnknownKey(ObservedConfigs seen, String key) {
        ConfigResource resource = seen.resource();
        Set<String> known = new TreeSet<>(keysValidWithoutDescription(resource));
        seen.definitions()
                .forEach(config -> config.entries().stream()
                        .filter(ConfigKeys::isDefined)
                        .forEach(entry -> known.add(entry.name())));
        String base = BrokerKeys.unprefixedKeys(key).stream()
                .reduce((first, last) -> last)
                .orElse(key);
        // Suggest the same setting under the name that it has on this type of resource (broker, topic or group), or
        // else a key with a similar spelling.
        Optional<String> meant = Stream.concat(
                        Stream.concat(
                                InheritedConfigs.strongestBrokerKeyOf(key).stream(),
                                InheritedConfigs.topicKeyOf(key).stream()),
                        Stream.of("consumer." + key, key.replaceFirst("^group\\.", "")))
                .filter(known::contains)
                .findFirst()
                .or(() -> NearestName.find(base, known)
                        .map(near -> key.substring(0, key.length() - base.length()) + near));
        if (Resources.isLoggers(resource) && known.isEmpty()) {
            return "broker " + resource.name() + " reports no loggers, so " + key
                    + " cannot be changed; brokers change log levels only with Log4j";
        }
        String advice = Resources.isBrokers(resource) ? "; for a plug-in's key, use setUnchecked" : "";
        return (Resources.isLoggers(resource)
                        ? "broker " + resource.name() + " has no logger " + key
                        : key + " is not a config of " + Resources.subject(resource))
                + meant.map(near -> "; did you mean " + KeySuggestion.withUnitReminder(key, near) + "?")
                        .orElse(advice);
    }

    private static Optional<String> unknownListener(ObservedConfigs seen, String key) {
        Matcher prefix = OF_LISTENER.matcher(key);
        if (!prefix.matches()) {
            return Optional.empty();
        }
        Set<String> names = seen.definitions().stream()
                .flatMap(config -> Stream.of("listeners", "controller.listener.names")
                        .flatMap(name -> Values.of(config.get(name)).stream()))
                .flatMap(list -> NodeListeners.names(list.value()).stream())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .collect(Collectors.toCollection(TreeSet::new));
        return names.isEmpty() || names.contains(prefix.group(1))
                ? Optional.empty()
                : Optional.of(
                        key + " names an unknown listener: expected one of " + names + ", found " + prefix.group(1));
    }
}
