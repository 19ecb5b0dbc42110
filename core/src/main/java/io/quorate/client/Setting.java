// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

/**
 * One client setting and its rationale.
 *
 * @param key the name of the Kafka client config
 * @param value its value. A secret that Kafka defines is a {@code Password}, which masks its value, but a plugin's secret stays as it was
 *     given, so print {@link #shownValue()}
 * @param reason the rationale
 * @param source where the value comes from: a KIP, a vendor's guide, a measurement by the Quorate project, or the caller
 */
public record Setting(String key, Object value, String reason, String source) {
    /** {@return the value for display, or a placeholder if it is secret} */
    public String shownValue() {
        return Secrets.shown(key, value);
    }

    @Override
    public String toString() {
        return Secrets.hideEmbedded(key) + "=" + shownValue();
    }
}
