// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.probe;

import io.quorate.error.KafkaOperationException;

/** Thrown if a {@link BrokerProbe} could not create its topic. The probe tests each broker by writing a record to that topic. */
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
