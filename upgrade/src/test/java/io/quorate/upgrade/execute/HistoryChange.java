// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** What the operator of a {@link MishapHistory} requests. The change is harmless, and every node gets it. */
record HistoryChange(KafkaVersion previous, Optional<KafkaVersion> target, Map<String, String> settings) {
    private static final KafkaVersion UNPATCHED = KafkaVersion.of("3.9.1");
    private static final String THREADS = "num.io.threads";

    /** No broker reports its value, so only the copy on the host has the previous one. A password would cost each run a key derivation. */
    private static final String PLUGIN_MODE = "plugin.mode";

    private static final String PREVIOUS_PLUGIN_MODE = "strict";
    private static final String LONGER_RETENTION = "1440";

    /** Every node's file before the change. */
    static final Map<String, String> PREVIOUS_SETTINGS =
            Map.of(PLUGIN_MODE, PREVIOUS_PLUGIN_MODE, HistoryTroubles.RETENTION, HistoryTroubles.LONG_RETENTION);

    static HistoryChange choose(SplittableRandom random) {
        Map<String, String> settings = Map.of(random.nextBoolean() ? THREADS : PLUGIN_MODE, "11");
        return switch (random.nextInt(8)) {
            case 0 -> new HistoryChange(Simulation.OLD, Optional.of(Simulation.NEW), Map.of());
            case 1 -> new HistoryChange(Simulation.OLD, Optional.of(Simulation.NEW), settings);
            case 2, 3 -> new HistoryChange(UNPATCHED, Optional.of(Simulation.OLD), Map.of());
            case 4 -> new HistoryChange(UNPATCHED, Optional.of(Simulation.OLD), settings);
            default -> new HistoryChange(Simulation.OLD, Optional.empty(), settings);
        };
    }

    HistoryChange withLongerRetention() {
        Map<String, String> extended = new TreeMap<>(settings);
        extended.put(HistoryTroubles.RETENTION, LONGER_RETENTION);
        return new HistoryChange(previous, target, extended);
    }

    /** Such an upgrade leaves nothing to finalize, and can still be rolled back as a whole after other runs. */
    boolean isPlainPatch() {
        return previous.equals(UNPATCHED) && settings.isEmpty();
    }

    boolean extendsRetention() {
        return settings.containsKey(HistoryTroubles.RETENTION);
    }

    UpgradeRequest request() {
        return Simulation.careless(target.map(UpgradeRequest::to).orElseGet(UpgradeRequest::restart))
                .change(ConfigChange.of(settings, Set.of()))
                .build();
    }

    boolean isInEffectOn(SimulatedNode node) {
        return node.runs.equals(target.orElse(previous))
                && node.loaded.entrySet().containsAll(settings.entrySet());
    }

    /** Whether the node runs, or would start, with any part of the change. A longer retention does not count, because a rollback may keep it. */
    boolean hasReached(SimulatedNode node) {
        return isInProcessOf(node) || !node.installed.equals(previous) || differsFromPrevious(node.files);
    }

    boolean isInProcessOf(SimulatedNode node) {
        return !node.runs.equals(previous) || differsFromPrevious(node.loaded);
    }

    private static boolean differsFromPrevious(Map<String, String> values) {
        return values.containsKey(THREADS) || !PREVIOUS_PLUGIN_MODE.equals(values.get(PLUGIN_MODE));
    }

    String describe() {
        return target.map(release -> "an upgrade from " + previous + " to " + release)
                        .orElse("a restart") + " with " + settings;
    }
}
