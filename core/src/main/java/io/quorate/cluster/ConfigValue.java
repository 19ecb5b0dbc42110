// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

/**
 * The value of one config and where it comes from.
 *
 * @param value the effective value, as the broker reports it
 * @param source the config source
 */
public record ConfigValue(String value, Source source) {
    private static final String HIDDEN = "[hidden]";

    /** The source of a config value, in order of precedence. */
    public enum Source {
        /** Set on the topic. */
        DYNAMIC_TOPIC,
        /** A dynamic per-broker config. */
        DYNAMIC_BROKER,
        /** A dynamic cluster-wide broker default. */
        DYNAMIC_CLUSTER_DEFAULT,
        /** Written in the broker's properties file. */
        STATIC_BROKER,
        /** Kafka's default value. */
        DEFAULT,
        /** The source is unknown, or is none of the above. */
        OTHER
    }

    /**
     * Returns a placeholder for a sensitive value, which brokers do not disclose.
     *
     * @param source the config source
     * @return a value that only indicates that the config is set
     */
    public static ConfigValue hidden(Source source) {
        return new ConfigValue(HIDDEN, source);
    }

    /** {@return whether the config is set but its value is not disclosed} */
    public boolean isHidden() {
        return value.equals(HIDDEN);
    }
}
