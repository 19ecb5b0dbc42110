// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.internal.BrokerSettings;
import io.quorate.internal.InheritedConfigs;
import io.quorate.internal.RetentionReset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Compares the declared settings of a remaining node with the dynamic configs that override its file. */
record DynamicOverrides(int nodeId, FormerNode former, Map<String, String> declared) {
    private static final String MIN_ISR = "min.insync.replicas";

    /** A restart plan accepts these under any dynamic value, and changes their pins. */
    private static final Set<String> TIMES = Set.of(RetentionReset.RETENTION, "log.roll.ms");

    /** Returns the declared topic defaults that have a dynamic value, and another value than the declared one in the file. */
    List<String> outdatedInFile() {
        return former.dynamic().keySet().stream()
                .filter(key -> InheritedConfigs.topicKey(key).isPresent() && changesFile(key))
                .toList();
    }

    /**
     * Whether the restart must leave a key as it is, in all its spellings. A restart plan refuses a value that a dynamic one overrides,
     * which would block the rest of the change. The cluster's min ISR needs no restart, and a durability step may change it first.
     */
    boolean keeps(String key) {
        String name = InheritedConfigs.synonyms(key).get(0);
        ConfigValue dynamic = former.dynamic().get(name);
        String value = declared.get(name);
        return dynamic != null
                && value != null
                && !TIMES.contains(name)
                && (isClusterMinIsr(name, dynamic) || !BrokerSettings.same(value, dynamic.value()));
    }

    /** Whether a dynamic value equals the time in the file, and the restart writes a new time that it can follow. */
    boolean isChangedPin(String name) {
        ConfigValue dynamic = former.dynamic().get(name);
        String inFile = strongest(former.logDefaults(), name)
                .map(key -> converted(former.logDefaults(), key))
                .orElse(String.valueOf(RetentionReset.SEVEN_DAYS));
        return TIMES.contains(name)
                && dynamic != null
                && BrokerSettings.same(inFile, dynamic.value())
                && strongest(declared, name).filter(this::changesFile).isPresent()
                && !staysInFile(name);
    }

    /** Names each overridden value. A step of the change raises the cluster's min ISR to {@code raisedMinIsr}, unless that is 0. */
    List<String> warnings(int raisedMinIsr) {
        return former.dynamic().entrySet().stream()
                .filter(entry -> !isRaised(entry.getKey(), entry.getValue(), raisedMinIsr))
                .flatMap(
                        entry -> strongest(declared, entry.getKey())
                                .flatMap(key -> warning(key, entry.getKey(), entry.getValue()))
                                .stream())
                .toList();
    }

    private boolean isRaised(String name, ConfigValue dynamic, int minIsr) {
        return isClusterMinIsr(name, dynamic)
                && String.valueOf(minIsr).equals(declared.get(name))
                && dynamic.value().matches("\\d{1,9}")
                && Integer.parseInt(dynamic.value()) < minIsr;
    }

    private Optional<String> warning(String key, String name, ConfigValue dynamic) {
        String wanted = converted(declared, key);
        String found = InheritedConfigs.converted(name, dynamic.value());
        if (BrokerSettings.same(wanted, found) || TopologyComparison.same(wanted, found)) {
            return Optional.empty();
        }
        boolean isOwn = dynamic.source() == Source.DYNAMIC_BROKER;
        return Optional.of("The declared " + key + "=" + declared.get(key) + " has no effect while "
                + (isOwn ? "broker " + nodeId : "the cluster") + " has the dynamic value " + name + "=" + found + ". "
                + (isChangedPin(name)
                        ? "The plan of restartFor(change) says whether its run changes this pin. If not, or if you restart in another way, call"
                        : "To apply the declared value, call")
                + " quorate.configs().apply(quorate.configs().plan(ConfigUpdate.of(Configs."
                + (isOwn ? "broker(" + nodeId + ")" : "cluster()") + ").set(\"" + name + "\", \"" + wanted + "\")"
                + (isOwn ? "" : ".keepBrokerOverrides()") + ")).requireSuccess()."
                + (staysInFile(name)
                        ? " Also declare " + name + ", which stays in the file and overrides " + key + "."
                        : ""));
    }

    /** An undeclared key that has a dynamic value is never removed. */
    private boolean staysInFile(String name) {
        return former.logDefaults().containsKey(name) && !declared.containsKey(name);
    }

    private boolean changesFile(String key) {
        String was = former.logDefaults().get(key);
        String now = declared.get(key);
        return now != null && (was == null || !TopologyComparison.same(now, was));
    }

    private static boolean isClusterMinIsr(String name, ConfigValue dynamic) {
        return name.equals(MIN_ISR) && dynamic.source() == Source.DYNAMIC_CLUSTER_DEFAULT;
    }

    private static Optional<String> strongest(Map<String, String> file, String name) {
        return InheritedConfigs.synonyms(name).stream()
                .filter(file::containsKey)
                .findFirst();
    }

    private static String converted(Map<String, String> file, String key) {
        return InheritedConfigs.converted(key, file.getOrDefault(key, ""));
    }
}
