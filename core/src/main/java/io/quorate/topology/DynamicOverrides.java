// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.internal.bugs.RetentionReset;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.InheritedConfigs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides how a topology change treats the declared settings of a broker that also have a dynamic value. Kafka prefers a dynamic config, of
 * the broker or of the whole cluster, to the properties file, so writing such a setting and restarting would have no effect.
 * {@link RemainingNode} asks this class which of these keys the restart writes, and which warnings the user gets. <i>Declared</i> here
 * means any value in the new file, also a generated one. Dynamic configs are known only if the old state was read from the running cluster.
 *
 * <ul>
 *   <li>If the dynamic value differs from the declared one, the restart leaves the key alone, and a warning gives the call that applies the
 *       declared value.
 *   <li>If the two values agree, a topic default is written where the old file differs. Any other key causes no restart, because its value
 *       in the old file is unknown.
 *   <li>As an exception, the retention and segment roll times are written where the old file differs, whatever their dynamic value.
 *   <li>As another exception, the min ISR is never written while it has a cluster-wide dynamic value.
 * </ul>
 *
 * <p>A <i>topic default</i> is a broker config that topics inherit. Some have <i>synonyms</i> in other units, of which the strongest
 * applies: {@code log.retention.ms} overrides {@code log.retention.hours}. A <i>pin</i> is a dynamic retention or roll time that only
 * repeats the time in the file; Quorate sets pins to avoid a bug in Kafka ({@link RetentionReset}).
 *
 * @param former the broker before the change, with its dynamic configs and the topic defaults of its old file
 * @param newFile all settings of the broker's new file
 */
record DynamicOverrides(int nodeId, FormerNode former, Map<String, String> newFile) {
    private static final String MIN_ISR = "min.insync.replicas";

    /**
     * The retention time and the segment roll time. The restart plan (of {@code UpgradeRequest.restartFor}) accepts new values for
     * these keys even while a dynamic value overrides them, and can change their pins.
     */
    private static final Set<String> PINNABLE_KEYS = Set.of(RetentionReset.RETENTION_KEY, "log.roll.ms");

    /** Returns the topic defaults that have a dynamic value, and that the new file adds or changes compared with the old file. */
    List<String> outdatedTopicDefaults() {
        return former.dynamicConfigs().keySet().stream()
                .filter(key -> InheritedConfigs.topicKeyOf(key).isPresent() && isChangedByNewFile(key))
                .toList();
    }

    /**
     * Returns whether the restart must neither set nor remove a key. That holds if the key's strongest synonym is both declared and
     * dynamic, is none of the {@link #PINNABLE_KEYS}, and one of these reasons applies:
     *
     * <ul>
     *   <li>The dynamic value is the cluster-wide min ISR, which needs no restart, and which the change's durability step
     *       ({@code MAKE_DURABLE}, which runs before the restart) may raise.
     *   <li>The two values differ. A restart plan refuses a value that a dynamic one overrides, which would block the rest of the change.
     * </ul>
     */
    boolean mustStayUnchanged(String key) {
        String strongestKey = InheritedConfigs.synonyms(key).getFirst();
        ConfigValue dynamic = former.dynamicConfigs().get(strongestKey);
        String declaredValue = newFile.get(strongestKey);
        return dynamic != null
                && declaredValue != null
                && !PINNABLE_KEYS.contains(strongestKey)
                && (isClusterMinIsr(strongestKey, dynamic)
                        || !BrokerSettings.isSameValue(declaredValue, dynamic.value()));
    }

    /**
     * Returns whether the dynamic value of a key is a pin that the restart may change to the declared time. The dynamic value must equal
     * the time in the old file (seven days if that has none), the new file must state the time with another value or synonym, and the
     * dynamic key must not stay in the file undeclared, where it would override that new time. The restart plan makes the final decision.
     */
    boolean isPinThatRestartMayChange(String dynamicKey) {
        ConfigValue dynamic = former.dynamicConfigs().get(dynamicKey);
        String timeInOldFile = effectiveSynonym(former.staticLogDefaults(), dynamicKey)
                .map(key -> valueInTopicUnit(former.staticLogDefaults(), key))
                .orElse(String.valueOf(RetentionReset.SEVEN_DAYS));
        return PINNABLE_KEYS.contains(dynamicKey)
                && dynamic != null
                && BrokerSettings.isSameValue(timeInOldFile, dynamic.value())
                && effectiveSynonym(newFile, dynamicKey)
                        .filter(this::isChangedByNewFile)
                        .isPresent()
                && !staysInFileUndeclared(dynamicKey);
    }

    /**
     * Returns a warning for each declared value that has no effect, because a different dynamic value overrides it.
     *
     * @param raisedMinIsr the cluster-wide min ISR that the change's durability step sets, or 0 if there is no such step
     */
    List<String> warnings(int raisedMinIsr) {
        return former.dynamicConfigs().entrySet().stream()
                .filter(entry -> !isRaisedByDurabilityStep(entry.getKey(), entry.getValue(), raisedMinIsr))
                .flatMap(entry -> effectiveSynonym(newFile, entry.getKey())
                        .flatMap(declaredKey -> overrideWarning(declaredKey, entry.getKey(), entry.getValue()))
                        .stream())
                .toList();
    }

    /**
     * Returns whether this is the cluster-wide min ISR and the durability step raises it to the declared value, so that no warning is
     * needed.
     */
    private boolean isRaisedByDurabilityStep(String dynamicKey, ConfigValue dynamic, int raisedMinIsr) {
        return isClusterMinIsr(dynamicKey, dynamic)
                && String.valueOf(raisedMinIsr).equals(newFile.get(dynamicKey))
                && dynamic.value().matches("\\d{1,9}")
                && Integer.parseInt(dynamic.value()) < raisedMinIsr;
    }

    /**
     * Returns the warning for one dynamic config, or empty if it equals the declared value once both are in the same unit.
     *
     * @param declaredKey the strongest synonym of the dynamic key that the new file has, such as {@code log.retention.hours}
     * @param dynamicKey the key that has the dynamic value, such as {@code log.retention.ms}
     */
    private Optional<String> overrideWarning(String declaredKey, String dynamicKey, ConfigValue dynamic) {
        String declaredValue = valueInTopicUnit(newFile, declaredKey);
        String dynamicValue = InheritedConfigs.toTopicUnit(dynamicKey, dynamic.value());
        if (BrokerSettings.isSameValue(declaredValue, dynamicValue)
                || TopologyComparison.sameValue(dynamicKey, declaredValue, dynamicValue)) {
            return Optional.empty();
        }
        boolean isPerBroker = dynamic.source() == Source.DYNAMIC_BROKER;
        return Optional.of("The declared " + declaredKey + "=" + newFile.get(declaredKey) + " has no effect while "
                + (isPerBroker ? "broker " + nodeId : "the cluster") + " has the dynamic value " + dynamicKey + "="
                + dynamicValue + ". "
                + (isPinThatRestartMayChange(dynamicKey)
                        ? "The plan of restartFor(change) says whether its run changes this pin. If not, or if you restart in another way, call"
                        : "To apply the declared value, call")
                + " quorate.configs().apply(quorate.configs().plan(ConfigUpdate.of(Configs."
                + (isPerBroker ? "broker(" + nodeId + ")" : "cluster()") + ").set(\"" + dynamicKey + "\", \""
                + declaredValue + "\")"
                + (isPerBroker ? "" : ".keepBrokerOverrides()") + ")).requireSuccess()."
                + (staysInFileUndeclared(dynamicKey)
                        ? " Also declare " + dynamicKey + ", which stays in the file and overrides " + declaredKey + "."
                        : ""));
    }

    /**
     * Returns whether a key that has a dynamic value is in the old file but not in the new one. {@link RemainingNode} treats the file's value
     * of a dynamic key as unknown and never removes it, so the key goes on overriding a weaker synonym that is declared.
     */
    private boolean staysInFileUndeclared(String dynamicKey) {
        return former.staticLogDefaults().containsKey(dynamicKey) && !newFile.containsKey(dynamicKey);
    }

    /** Returns whether the new file sets a topic default that the old file lacks or has with another value. Synonyms are not considered. */
    private boolean isChangedByNewFile(String key) {
        String oldValue = former.staticLogDefaults().get(key);
        String newValue = newFile.get(key);
        return newValue != null && (oldValue == null || !TopologyComparison.sameValue(key, newValue, oldValue));
    }

    private static boolean isClusterMinIsr(String dynamicKey, ConfigValue dynamic) {
        return dynamicKey.equals(MIN_ISR) && dynamic.source() == Source.DYNAMIC_CLUSTER_DEFAULT;
    }

    private static Optional<String> effectiveSynonym(Map<String, String> file, String key) {
        return InheritedConfigs.synonyms(key).stream().filter(file::containsKey).findFirst();
    }

    private static String valueInTopicUnit(Map<String, String> file, String key) {
        return InheritedConfigs.toTopicUnit(key, file.getOrDefault(key, ""));
    }
}
