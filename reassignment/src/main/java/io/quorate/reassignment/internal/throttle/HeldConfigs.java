// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.throttle;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.reassignment.internal.journal.RecordedRun;
import io.quorate.reassignment.internal.throttle.HeldRate.Rates;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalSession;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/** The configs that a {@link ThrottleLease} manages or has managed: two replica lists for each topic, and three rates for each broker. */
final class HeldConfigs {
    private static final List<String> TOPIC_KEYS =
            List.of(ThrottleGateway.LEADER_REPLICAS, ThrottleGateway.FOLLOWER_REPLICAS);
    private static final List<String> REPLICATION = List.of(ThrottleGateway.LEADER_RATE, ThrottleGateway.FOLLOWER_RATE);
    private static final List<String> BROKER_KEYS =
            List.of(ThrottleGateway.LEADER_RATE, ThrottleGateway.FOLLOWER_RATE, ThrottleGateway.LOG_DIR_RATE);

    private final Map<ConfigResource, Map<String, HeldConfig>> held = new LinkedHashMap<>();
    private final Rates rates;

    HeldConfigs(Rates rates) {
        this.rates = rates;
    }

    /** Loads from the journal the configs that an earlier lease of the plan has not restored, and the values that it wrote. */
    void resume(JournalSession journal) {
        for (JournalRecord.ThrottlePreImage image : RecordedRun.of(journal).throttlesOwed()) {
            put(image.resource(), image.key(), image.before()).resume();
        }
        journal.replay(record -> {
            switch (record) {
                case JournalRecord.ThrottleRate rate -> rates.markJournalled(rate.bytesPerSecond());
                case JournalRecord.ThrottleWidened widened ->
                    findList(widened.resource(), widened.key()).ifPresent(HeldList::markWidened);
                case JournalRecord.ThrottleListed listed ->
                    findList(listed.resource(), listed.key()).ifPresent(list -> list.remember(listed.replicas()));
                case JournalRecord.PlanBegun _,
                        JournalRecord.PlannedMoves _,
                        JournalRecord.Intent _,
                        JournalRecord.ThrottlePreImage _,
                        JournalRecord.ThrottleRestored _,
                        JournalRecord.CordonPreImage _,
                        JournalRecord.CordonRestored _,
                        JournalRecord.PhaseEntered _,
                        JournalRecord.Ended _ -> {}
            }
        });
    }

    /** Whether a receiver of the move was put on a list that has not been restored since. */
    boolean hasListed(InFlightMove move) {
        return findList(
                        new ConfigResource(
                                ConfigResource.Type.TOPIC, move.partition().topic()),
                        ThrottleGateway.FOLLOWER_REPLICAS)
                .filter(list -> list.isOwed()
                        && move.adding().stream()
                                .anyMatch(broker ->
                                        list.hasListed(move.partition().partition(), broker)))
                .isPresent();
    }

    private Optional<HeldList> findList(ConfigResource resource, String key) {
        return Optional.ofNullable(held.getOrDefault(resource, Map.of()).get(key))
                .filter(HeldList.class::isInstance)
                .map(HeldList.class::cast);
    }

    @CanIgnoreReturnValue
    private HeldConfig put(ConfigResource resource, String key, Optional<String> before) {
        HeldConfig config = resource.type() == ConfigResource.Type.TOPIC
                ? new HeldList(resource, key, before)
                : new HeldRate(resource, key, before, rates);
        held.computeIfAbsent(resource, _ -> new LinkedHashMap<>()).put(key, config);
        return config;
    }

    /** Starts to track the resource's configs that are not tracked yet, with their current values as base values. */
    void track(ConfigResource resource, Map<String, String> current) {
        List<String> keys = resource.type() == ConfigResource.Type.TOPIC ? TOPIC_KEYS : BROKER_KEYS;
        keys.stream()
                .filter(key -> !held.getOrDefault(resource, Map.of()).containsKey(key))
                .forEach(key -> put(resource, key, Optional.ofNullable(current.get(key))));
    }

    /** Returns the configs of a resource. */
    Collection<HeldConfig> of(ConfigResource resource) {
        return List.copyOf(held.getOrDefault(resource, Map.of()).values());
    }

    /** Marks the replication rates and the log dir rates of these brokers as needed. */
    void markRatesNeeded(Collection<Integer> replicating, Collection<Integer> movingLogDirs) {
        replicating.forEach(broker -> REPLICATION.forEach(key -> markRatesNeeded(broker, key)));
        movingLogDirs.forEach(broker -> markRatesNeeded(broker, ThrottleGateway.LOG_DIR_RATE));
    }

    private void markRatesNeeded(int broker, String key) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(broker));
        if (held.getOrDefault(resource, Map.of()).get(key) instanceof HeldRate rate) {
            rate.markNeeded();
        }
    }

    /** Sets the lease's own entries of every tracked list. A topic that is missing from {@code listed} gets none. */
    void setOwnReplicas(Map<String, ThrottledReplicas> listed) {
        held.forEach((resource, configs) -> configs.forEach((key, config) -> {
            if (config instanceof HeldList list) {
                list.setOwnReplicas(listed.getOrDefault(resource.name(), ThrottledReplicas.NONE)
                        .of(key));
            }
        }));
    }

    /** Returns the configs of a resource that still have to be restored. */
    List<HeldConfig> owed(ConfigResource resource) {
        return of(resource).stream().filter(HeldConfig::isOwed).toList();
    }

    /** Returns the resources with configs that still have to be restored. */
    Collection<ConfigResource> owed() {
        return held.keySet().stream().filter(any -> !owed(any).isEmpty()).toList();
    }

    /** Whether the resource is tracked, and the last read found the wanted value in each of its configs. */
    boolean isSettled(ConfigResource resource) {
        Map<String, HeldConfig> configs = held.getOrDefault(resource, Map.of());
        return !configs.isEmpty() && configs.values().stream().allMatch(HeldConfig::isSettled);
    }
}
