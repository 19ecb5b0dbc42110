// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.Locale;

/**
 * The kind of a client.
 *
 * <p>Later releases may add constants.
 */
public enum ClientRole {
    /** Writes records. */
    PRODUCER,
    /** Reads records. */
    CONSUMER,
    /** Looks after the cluster. */
    ADMIN,
    /** An application of Kafka Streams: it has clients of all kinds. */
    STREAMS;

    /** {@return the name in lower case, as it stands in Spring's keys} */
    public String lowerCase() {
        return name().toLowerCase(Locale.ROOT);
    }
}
