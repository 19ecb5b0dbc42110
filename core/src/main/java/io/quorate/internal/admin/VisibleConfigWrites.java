// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;

import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Text;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes configs, and waits until the changed brokers report the new values. Runs use it for configs that they set and later restore, such
 * as replication throttles.
 *
 * <p>A broker applies a change a moment after the controller has acknowledged it. Without the wait, a run that starts in that moment would
 * read the previous run's value, take it for the operator's, and restore it at its own end. Only the configs of single brokers are awaited,
 * and not those of topics or the cluster's defaults.
 *
 * <p>Warnings contain the values, so do not use this class for secrets.
 */
public final class VisibleConfigWrites {
    private static final Logger LOGGER = LoggerFactory.getLogger(VisibleConfigWrites.class);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(20);
    /** The wait lasts this long only if a broker lags that far behind, or another client overwrites the value at once. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private static final String NO_VALUE = "no value";

    /** The brokers that are still polled, with the changes that each must report. */
    private final Map<ConfigResource, Collection<AlterConfigOp>> pending;
    /** For each broker that has not confirmed its changes, the reason that its last poll found. It becomes part of the warning. */
    private final Map<ConfigResource, String> unconfirmedReasons =
            new TreeMap<>(Comparator.comparing(ConfigResource::name));

    private VisibleConfigWrites(Map<ConfigResource, Collection<AlterConfigOp>> written) {
        pending = new HashMap<>(written);
        pending.keySet().removeIf(resource -> resource.type() != ConfigResource.Type.BROKER || resource.isDefault());
    }

    /**
     * Sets or deletes values, then waits until each changed broker reports them. Returns the failed writes. A broker that does not confirm
     * its change is not a failure, because the controller has the change: it is logged, and {@code warnings} gets the same text.
     */
    public static Map<ConfigResource, KafkaException> alterAndAwait(
            ConfigCalls configs, Map<ConfigResource, Collection<AlterConfigOp>> changes, Consumer<String> warnings) {
        Map<ConfigResource, KafkaException> failed = configs.alter(changes, WriteMode.APPLY);
        Map<ConfigResource, Collection<AlterConfigOp>> written = new HashMap<>(changes);
        written.keySet().removeAll(failed.keySet());
        for (String warning : awaitConfirmation(
                written, brokers -> configs.describe(brokers, key -> key, (key, config) -> config), Time.system())) {
            LOGGER.warn("{}", warning);
            warnings.accept(warning);
        }
        return failed;
    }

    /** Polls the changed brokers for up to ten seconds, and returns a warning for each one that has not confirmed its changes. */
    static List<String> awaitConfirmation(
            Map<ConfigResource, Collection<AlterConfigOp>> written,
            Function<Set<ConfigResource>, Replies<ConfigResource, Config>> read,
            Time time) {
        VisibleConfigWrites wait = new VisibleConfigWrites(written);
        if (!wait.pending.isEmpty()) {
            Poller.slowingFrom(FIRST_PAUSE, time)
                    .timeout(MAX_WAIT)
                    .until("brokers to apply a config", () -> wait.pollPendingBrokers(read), Set::isEmpty);
        }
        return wait.unconfirmedReasons.entrySet().stream()
                .map(entry ->
                        "Broker " + entry.getKey().name() + " has not confirmed a config change: " + entry.getValue()
                                + ". Check that it has applied the change before you start another run, which would otherwise"
                                + " take the outdated value for yours and restore it.")
                .toList();
    }

    /** Reads each pending broker once, and returns the brokers that are still pending. */
    private Set<ConfigResource> pollPendingBrokers(
            Function<Set<ConfigResource>, Replies<ConfigResource, Config>> read) {
        read.apply(Set.copyOf(pending.keySet())).forEach((broker, reply) -> {
            Collection<AlterConfigOp> changes = requireNonNull(pending.get(broker));
            try {
                List<String> differences = describeDifferences(changes, reply.get());
                if (differences.isEmpty()) {
                    unconfirmedReasons.remove(broker);
                    pending.remove(broker);
                } else {
                    unconfirmedReasons.put(
                            broker, "after " + Text.duration(MAX_WAIT) + ", " + String.join("; ", differences));
                }
            } catch (KafkaException e) {
                List<String> keys = changes.stream()
                        .map(change -> change.configEntry().name())
                        .toList();
                unconfirmedReasons.put(broker, "could not read " + Text.and(keys) + " (" + AdminErrors.reason(e) + ")");
                // Another poll would get the same error. Stop polling this broker, but keep its warning.
                if (!AdminErrors.isTransient(e)) {
                    pending.remove(broker);
                }
            }
        });
        return pending.keySet();
    }

    private static List<String> describeDifferences(Collection<AlterConfigOp> changes, Config config) {
        return changes.stream()
                .flatMap(change -> describeDifference(change, config).stream())
                .toList();
    }

    /**
     * Describes how the broker's own dynamic value differs from the change; empty if they agree. A value from any other source counts as no
     * value, because that is what remains after a deletion.
     */
    private static Optional<String> describeDifference(AlterConfigOp change, Config config) {
        String key = change.configEntry().name();
        ConfigEntry entry = config.get(key);
        String found = entry == null || entry.source() != ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG
                ? NO_VALUE
                : "'" + entry.value() + "'";
        String expected = change.opType() == AlterConfigOp.OpType.DELETE
                ? NO_VALUE
                : "'" + change.configEntry().value() + "'";
        return found.equals(expected)
                ? Optional.empty()
                : Optional.of("expected " + expected + " for " + key + ", found " + found);
    }
}
