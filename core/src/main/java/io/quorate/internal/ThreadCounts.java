// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.cluster.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Recognizes KAFKA-20890. One change may at most double or halve a thread count. A starting KRaft broker applies its dynamic configs as
 * one change to its file, so it rejects a count that was reached in several steps, and the other dynamic configs with it.
 */
public final class ThreadCounts {
    public static final String BUG = "KAFKA-20890";

    public static final List<String> KEYS = List.of(
            "background.threads",
            "log.cleaner.threads",
            "num.io.threads",
            "num.network.threads",
            "num.recovery.threads.per.data.dir",
            "num.replica.fetchers");

    /** Whether a starting broker rejects a {@link Jump}. */
    public enum Risk {
        ABSENT,
        /** Only if the broker has no metadata snapshot that contains the count, as when it is new. */
        POSSIBLE,
        CERTAIN
    }

    /**
     * A dynamic count that is too far from the one with which the broker starts.
     *
     * @param file the count in the broker's file, or Kafka's default
     * @param perBroker whether it is the broker's own value; then the cluster's defaults may be applied before it, and survive
     */
    public record Jump(String key, int file, int dynamic, boolean perBroker) {
        /** The cause, the effect and the remedy. */
        public String describe() {
            return "the dynamic " + key + "=" + dynamic + " is "
                    + (dynamic > file ? "more than twice" : "less than half")
                    + " the static value of " + file
                    + ", so a starting broker can reject it together with its other dynamic"
                    + " configs, such as retention and min.insync.replicas (" + BUG + "): put " + key + "=" + dynamic
                    + " into the file of each broker before it starts";
        }
    }

    private ThreadCounts() {}

    /** The risk on the release that starts. */
    public static Risk risk(boolean kraft, int major, int minor) {
        if (!kraft) {
            return Risk.ABSENT;
        }
        return major < 4 || (major == 4 && minor == 0) ? Risk.CERTAIN : Risk.POSSIBLE;
    }

    /**
     * The counts that a broker with the bug would reject.
     *
     * @param broker read with synonyms, and with the static values that it will start with
     */
    public static List<Jump> rejected(BrokerSettings broker) {
        List<Jump> jumps = new ArrayList<>();
        for (String key : KEYS) {
            int file = count(broker.at(ConfigValue.Source.STATIC_BROKER, key)
                    .or(() -> broker.at(ConfigValue.Source.DEFAULT, key)));
            int dynamic = broker.isDynamic(key) ? count(broker.strongest(key)) : 0;
            if (file > 0 && dynamic > 0 && (dynamic > 2 * file || dynamic < file / 2)) {
                jumps.add(new Jump(
                        key,
                        file,
                        dynamic,
                        broker.at(ConfigValue.Source.DYNAMIC_BROKER, key).isPresent()));
            }
        }
        return jumps;
    }

    /** Zero if it is unknown. */
    private static int count(Optional<ConfigValue> config) {
        return config.map(value -> value.value().strip())
                .filter(text -> text.matches("\\d{1,9}"))
                .map(Integer::parseInt)
                .orElse(0);
    }
}
