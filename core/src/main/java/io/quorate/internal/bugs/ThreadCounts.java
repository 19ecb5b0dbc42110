// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.bugs;

import io.quorate.cluster.ConfigValue;
import io.quorate.internal.config.BrokerRelease;
import io.quorate.internal.config.BrokerSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Recognizes KAFKA-20890. One dynamic change may at most double or halve a thread count. A starting KRaft broker applies all its dynamic
 * configs as one change to the values in its file. So it rejects a count that was reached in several steps, such as 8 to 16 to 32, and the
 * other dynamic configs with it.
 *
 * <p>Config plans and restores ask for consent to such a count if the broker would then delete records, and upgrades check for it before
 * they restart a broker. Otherwise the broker would start without its dynamic retention or {@code min.insync.replicas}.
 */
public final class ThreadCounts {
    public static final String BUG = "KAFKA-20890";

    private static final String FOLLOWER_POOL_KEY = "remote.log.manager.follower.thread.pool.size";

    /** The first release line that checks each count, as 100 * major + minor. {@code ThreadCountsIT} compares the keys with Kafka's. */
    private static final Map<String, Integer> CHECKED_SINCE = Map.ofEntries(
            Map.entry("background.threads", 0),
            Map.entry("log.cleaner.threads", 0),
            Map.entry("num.io.threads", 0),
            Map.entry("num.network.threads", 0),
            Map.entry("num.recovery.threads.per.data.dir", 0),
            Map.entry("num.replica.fetchers", 0),
            Map.entry("remote.log.manager.copier.thread.pool.size", 400),
            Map.entry("remote.log.manager.expiration.thread.pool.size", 400),
            Map.entry("remote.log.reader.threads", 400),
            Map.entry(FOLLOWER_POOL_KEY, 402));

    public static final List<String> KEYS =
            CHECKED_SINCE.keySet().stream().sorted().toList();

    /**
     * A dynamic count that is more than twice, or less than half, the count with which the broker starts.
     *
     * @param file the count in the broker's file, or Kafka's default
     * @param perBroker whether the dynamic count is the broker's own value, and not the cluster's default
     */
    public record Jump(String key, int file, int dynamic, boolean perBroker) {
        /** Whether a release checks this count. An earlier one ignores its dynamic value, and applies the other configs. */
        public boolean isCheckedBy(int major, int minor) {
            return 100 * major + minor >= CHECKED_SINCE.getOrDefault(key, 0);
        }

        /** Describes the cause, the effect and the remedy, without a final period. */
        public String describe() {
            return "the dynamic " + key + "=" + dynamic + " is "
                    + (dynamic > file ? "more than twice" : "less than half")
                    + " the static value of " + file
                    + ", so a starting broker can reject it together with its other dynamic"
                    + " configs, such as retention and min.insync.replicas (" + BUG + "): put " + key + "=" + dynamic
                    + " into the file of " + (perBroker ? "that" : "each") + " broker before it starts";
        }
    }

    private ThreadCounts() {}

    /**
     * Returns whether a KRaft broker of this release meets the bug at every start. From 4.1 it does so only if it has no metadata snapshot
     * with the count.
     */
    public static boolean affectsEveryStart(int major, int minor) {
        return major < 4 || (major == 4 && minor == 0);
    }

    /**
     * Returns the dynamic counts that a broker with the bug would reject at its start. The broker's release and mode are not checked here.
     * A count whose static or dynamic value is unknown is skipped.
     *
     * @param broker read with synonyms, and with the static values that it will start with
     */
    public static List<Jump> rejectedAtStart(BrokerSettings broker) {
        List<Jump> jumps = new ArrayList<>();
        for (String key : KEYS) {
            int staticCount = parseCount(broker.valueFrom(ConfigValue.Source.STATIC_BROKER, key)
                    // The deprecated key still sizes the follower pool if the file lacks the new one.
                    .or(() -> key.equals(FOLLOWER_POOL_KEY)
                            ? broker.valueFrom(ConfigValue.Source.STATIC_BROKER, "remote.log.manager.thread.pool.size")
                            : Optional.empty())
                    .or(() -> broker.valueFrom(ConfigValue.Source.DEFAULT, key)));
            int dynamicCount = broker.isDynamic(key) ? parseCount(broker.strongestValue(key)) : 0;
            if (staticCount > 0
                    && dynamicCount > 0
                    && (dynamicCount > 2 * staticCount || dynamicCount < staticCount / 2)) {
                jumps.add(new Jump(
                        key,
                        staticCount,
                        dynamicCount,
                        broker.valueFrom(ConfigValue.Source.DYNAMIC_BROKER, key).isPresent()));
            }
        }
        return jumps;
    }

    /** Like {@link #rejectedAtStart}, but only for a KRaft broker, and without the counts that its release is known not to check. */
    public static List<Jump> rejectedAtNextStart(BrokerSettings broker) {
        if (!broker.hasProcessRoles()) {
            return List.of();
        }
        boolean isBefore40 = BrokerRelease.mayRunLineBetween(broker, "2.1", "3.9");
        return rejectedAtStart(broker).stream()
                .filter(jump -> !isBefore40 || jump.isCheckedBy(3, 9))
                .toList();
    }

    /**
     * Returns why a change makes a broker delete records at its next start, if the written key is a count that is then rejected. A broker
     * that already rejects a count is judged by what it loses in addition, so that the count can be taken back in steps.
     */
    public static Optional<String> lossAtNextStart(String key, BrokerSettings before, BrokerSettings after) {
        return rejectedAtNextStart(after).stream()
                .filter(jump -> jump.key().equals(key))
                .findFirst()
                .flatMap(jump -> {
                    BrokerSettings started = StartSettings.worstCaseAfterRejection(after);
                    boolean isNewLoss = rejectedAtNextStart(before).isEmpty()
                            || StartSettings.describeLoss(StartSettings.worstCaseAfterRejection(before), started)
                                    .isPresent();
                    return StartSettings.describeLoss(after, started)
                            .filter(loss -> isNewLoss)
                            .map(loss ->
                                    "at its next start, the broker can reject this count together with its other dynamic configs ("
                                            + BUG + "), and delete records, because " + loss + ". First put " + key
                                            + "=" + jump.dynamic()
                                            + " into the broker's file, and restart it");
                });
    }

    /** Returns 0 if the value is missing or is not a plain number. */
    private static int parseCount(Optional<ConfigValue> config) {
        return config.map(value -> value.value().strip())
                .filter(text -> text.matches("\\d{1,9}"))
                .map(Integer::parseInt)
                .orElse(0);
    }
}
