// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.probe;

import java.time.Duration;

/** The result of probing one broker. The probe writes one record to a dedicated topic through that broker, and reads the record back. */
public sealed interface BrokerAnswer {
    /** {@return the broker} */
    int nodeId();

    /** {@return a human-readable sentence} */
    String describe();

    /**
     * The record was written to every in-sync replica and read back.
     *
     * @param nodeId the broker
     * @param written the time from the send until all in-sync replicas acknowledged the record
     * @param endToEnd the time from the send until the record was read back
     */
    record Answered(int nodeId, Duration written, Duration endToEnd) implements BrokerAnswer {
        @Override
        public String describe() {
            return "broker " + nodeId + " acknowledged the record in " + written.toMillis()
                    + " ms and returned it after " + endToEnd.toMillis() + " ms";
        }
    }

    /**
     * The record was not written, or not read back, in time.
     *
     * @param nodeId the broker
     * @param after how long the probe waited
     * @param cause the error message
     */
    record Failed(int nodeId, Duration after, String cause) implements BrokerAnswer {
        @Override
        public String describe() {
            return "broker " + nodeId + " did not acknowledge and return the record within " + after.toMillis()
                    + " ms: " + cause;
        }
    }

    /**
     * The broker was not probed, because it currently leads no partition of the probe topic. This implies nothing about its latency.
     *
     * @param nodeId the broker
     * @param reason the reason, for example that the broker's partition of the probe topic is led by another broker until leaders are
     *     balanced again
     */
    record LeadsNothing(int nodeId, String reason) implements BrokerAnswer {
        @Override
        public String describe() {
            return "broker " + nodeId + " was not probed: " + reason;
        }
    }
}
