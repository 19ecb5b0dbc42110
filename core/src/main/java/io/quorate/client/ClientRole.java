// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.Locale;

/**
 * The kind of a client.
 */
public enum ClientRole {
    /** Writes records. */
    PRODUCER,
    /** Reads records. */
    CONSUMER,
    /** Administers the cluster. */
    ADMIN,
    /** A Kafka Streams application, which embeds producers, consumers and an admin client. */
    STREAMS;

    /** {@return the name in lower case, as used in Spring's property names} */
    public String lowerCase() {
        return name().toLowerCase(Locale.ROOT);
    }
}
