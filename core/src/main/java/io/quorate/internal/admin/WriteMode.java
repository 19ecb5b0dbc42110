// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

/** Whether brokers apply a write or only validate it. Features pass it to the writes that have Kafka's option {@code validateOnly}. */
public enum WriteMode {
    APPLY,
    /** For topics and partitions, this spends as much mutation quota as {@link #APPLY}. */
    VALIDATE_ONLY
}
