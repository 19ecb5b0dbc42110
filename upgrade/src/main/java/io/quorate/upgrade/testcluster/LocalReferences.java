// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.testcluster;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.config.BrokerKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigTransformer;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.apache.kafka.common.config.provider.EnvVarConfigProvider;
import org.apache.kafka.common.config.provider.FileConfigProvider;

/**
 * Tries a test node's references with Kafka's own config providers, for {@link TestClusterLifecycle#unresolvedReferences}. The node has the
 * files, the user and the environment of this process.
 */
record LocalReferences(int nodeId, Map<String, String> settings) {
    private static final Map<String, Supplier<ConfigProvider>> PROVIDERS = Map.of(
            DirectoryConfigProvider.class.getName(), DirectoryConfigProvider::new,
            FileConfigProvider.class.getName(), FileConfigProvider::new,
            EnvVarConfigProvider.class.getName(), EnvVarConfigProvider::new);

    Observed<Map<String, String>> findUnresolved() {
        List<String> loaded = BrokerKeys.loadedProviders(
                settings.keySet(), Optional.ofNullable(settings.get(BrokerKeys.CONFIG_PROVIDERS)));
        Map<String, String> unresolved = new TreeMap<>();
        List<Gap> unchecked = new ArrayList<>();
        settings.forEach((key, value) -> {
            if (key.matches(".*(jaas\\.config|password|secret|secret\\.key)")
                    && !loaded.containsAll(BrokerKeys.referredProviders(value))) {
                unresolved.put(key, "its config provider is not loaded");
            }
            ConfigTransformer.DEFAULT_PATTERN
                    .matcher(value)
                    .results()
                    .filter(reference -> loaded.contains(reference.group(1)))
                    .forEach(reference -> {
                        Supplier<ConfigProvider> provider = PROVIDERS.get(settings.get(prefix(reference) + "class"));
                        if (provider == null) {
                            unchecked.add(gap(key, "its config provider is not one of Kafka's own"));
                        } else if (!path(reference).isEmpty()
                                && !Path.of(path(reference)).isAbsolute()) {
                            unchecked.add(gap(key, "its path is not absolute"));
                        } else if (!isResolved(reference, provider)) {
                            unresolved.put(
                                    key,
                                    "its config provider does not find " + reference.group(4)
                                            + (path(reference).isEmpty() ? "" : " in " + path(reference))
                                            + ", or may not read it");
                        }
                    });
        });
        return Observed.of(unresolved, unchecked);
    }

    private boolean isResolved(MatchResult reference, Supplier<ConfigProvider> factory) {
        String prefix = prefix(reference) + "param.";
        Map<String, String> parameters = new TreeMap<>();
        settings.forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                parameters.put(key.substring(prefix.length()), value);
            }
        });
        try (ConfigProvider provider = factory.get()) {
            provider.configure(parameters);
            return !provider.get(path(reference), Set.of(reference.group(4)))
                    .data()
                    .isEmpty();
        } catch (ConfigException | IOException _) {
            return false;
        }
    }

    private static String prefix(MatchResult reference) {
        return BrokerKeys.CONFIG_PROVIDERS + "." + reference.group(1) + ".";
    }

    private static String path(MatchResult reference) {
        return Objects.requireNonNullElse(reference.group(3), "");
    }

    private Gap gap(String key, String cause) {
        return new Gap("references in " + key + " of node " + nodeId, Gap.Category.UNSUPPORTED, cause);
    }

    /** The settings hold secrets. */
    @Override
    public String toString() {
        return "LocalReferences[nodeId=" + nodeId + "]";
    }
}
