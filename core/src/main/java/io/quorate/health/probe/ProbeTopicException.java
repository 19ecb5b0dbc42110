// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.probe;

import io.quorate.error.KafkaOperationException;

/** Thrown if the topic that a {@link BrokerProbe} writes to could not be created. */
public final class ProbeTopicException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private final transient String topic;

    ProbeTopicException(String topic, Throwable cause) {
        super(
                "Could not create the probe topic " + topic + ": "
                        + cause.getClass().getSimpleName() + ": " + cause.getMessage()
                        + ". The principal needs CREATE and DESCRIBE on the topic.",
                cause);
        this.topic = topic;
    }

    /** {@return the topic} */
    public String topic() {
        return topic;
    }
}
