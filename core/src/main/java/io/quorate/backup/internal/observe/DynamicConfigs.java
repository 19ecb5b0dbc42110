// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import io.quorate.backup.ConfigBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.client.ClientFeature;
import io.quorate.internal.remedy.LostNodeRemedies;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/** Reads the dynamic configs of brokers, groups and client metrics subscriptions for {@link ClusterExport}. */
final class DynamicConfigs {

    /**
     * The config source of a value that is set on the resource itself, rather than inherited, a default or static. The sources are text
     * because old versions of kafka-clients lack some of the constants.
     */
    private static final Map<ConfigScope, String> OWN_CONFIG_SOURCES = Map.of(
            ConfigScope.GROUP, "DYNAMIC_GROUP_CONFIG",
            ConfigScope.CLIENT_METRICS, "DYNAMIC_CLIENT_METRICS_CONFIG");

    private final AdminCalls calls;
    private final Supplier<Observed<Set<String>>> groupNames;
    private final Supplier<Observed<Set<String>>> subscriptions;

    /**
     * Starts listing the groups and subscriptions that have configs. Each read method sends its requests and returns a supplier that waits
     * for the responses.
     */
    DynamicConfigs(AdminCalls calls) {
        this.calls = calls;
        this.groupNames = names(calls, ConfigScope.GROUP);
        this.subscriptions = names(calls, ConfigScope.CLIENT_METRICS);
    }

    /**
     * Reads the cluster-wide defaults, and each online broker's own configs. A fenced broker gets a gap, as a request to it would time out.
     */
    Supplier<Observed<Map<String, ConfigBackup>>> brokers(Collection<Integer> online, Collection<Integer> registered) {
        Set<String> names = new TreeSet<>(Set.of(ConfigScope.EVERY_BROKER));
        online.forEach(nodeId -> names.add(String.valueOf(nodeId)));
        List<Gap> offline = registered.stream()
                .filter(nodeId -> !online.contains(nodeId))
                .sorted()
                .map(nodeId -> new Gap(
                        ConfigScope.BROKER.subject(String.valueOf(nodeId)),
                        Gap.Category.UNREACHABLE,
                        "the broker is fenced, and only it can report them. " + LostNodeRemedies.REMOVE_BROKER))
                .toList();
        return read(ConfigScope.BROKER, names, offline);
    }

    /** Reads the configs of the given groups, and of any other group id that has configs. */
    Supplier<Observed<Map<String, ConfigBackup>>> groups(Collection<String> listed) {
        if (!ClientFeature.GROUP_CONFIGS.isAvailable()) {
            return () -> Observed.unavailable(ClientFeature.GROUP_CONFIGS.gap("configs of groups"));
        }
        Observed<Set<String>> named = groupNames.get();
        Set<String> all = new TreeSet<>(listed);
        named.value().ifPresent(all::addAll);
        // Kafka 4.0 has group configs but cannot list them, so give up only if no group id is known at all.
        if (all.isEmpty() && named.value().isEmpty()) {
            return () -> Observed.unavailable(named.gaps().getFirst());
        }
        return read(ConfigScope.GROUP, all, named.gaps());
    }

    Supplier<Observed<Map<String, ConfigBackup>>> clientMetrics() {
        Observed<Set<String>> named = subscriptions.get();
        return named.value()
                .map(names -> read(ConfigScope.CLIENT_METRICS, names, named.gaps()))
                .orElse(() -> Observed.unavailable(named.gaps().getFirst()));
    }

    private static Supplier<Observed<Set<String>>> names(AdminCalls calls, ConfigScope scope) {
        String subject = "names of " + scope.subject("*").text();
        if (ClientFeature.CONFIG_RESOURCES.isAvailable()) {
            ConfigResource.Type type = scope.resource("").type();
            return calls.configs()
                    .listResourceNames(type)
                    .<Set<String>>map(TreeSet::new)
                    .observedLater(subject);
        }
        return scope == ConfigScope.CLIENT_METRICS
                ? calls.configs()
                        .listMetricsSubscriptions()
                        .<Set<String>>map(TreeSet::new)
                        .observedLater(subject)
                : () -> Observed.unavailable(ClientFeature.CONFIG_RESOURCES.gap(subject));
    }

    /** Leaves out resources without dynamic configs. The section is unavailable if the read failed for every resource. */
    private Supplier<Observed<Map<String, ConfigBackup>>> read(
            ConfigScope scope, Collection<String> names, List<Gap> known) {
        var replies =
                calls.configs().describe(names, scope::resource, (name, config) -> ownConfigs(scope, name, config));
        return () -> {
            Map<String, ConfigBackup> configs = new TreeMap<>();
            List<Gap> unread = replies.forEachValueCollectingGaps(scope::subject, configs::put);
            if (configs.isEmpty() && !unread.isEmpty()) {
                return Observed.unavailable(unread.getFirst());
            }
            configs.values().removeIf(ConfigBackup::isEmpty);
            return Observed.of(
                    configs, Stream.concat(known.stream(), unread.stream()).toList());
        };
    }

    private static ConfigBackup ownConfigs(ConfigScope scope, String name, Config config) {
        String source = OWN_CONFIG_SOURCES.getOrDefault(
                scope,
                name.equals(ConfigScope.EVERY_BROKER) ? "DYNAMIC_DEFAULT_BROKER_CONFIG" : "DYNAMIC_BROKER_CONFIG");
        Map<String, String> values = new TreeMap<>();
        Set<String> redacted = new TreeSet<>();
        for (ConfigEntry entry : config.entries()) {
            if (entry.source().name().equals(source)) {
                if (entry.isSensitive() || entry.value() == null) {
                    redacted.add(entry.name());
                } else {
                    values.put(entry.name(), entry.value());
                }
            }
        }
        return new ConfigBackup(values, redacted);
    }
}
