// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import java.util.List;

/**
 * What adding partitions to a topic means for its consumers.
 *
 * @param text clauses to append to the description of the step, each preceded by a semicolon
 * @param streams those of the clauses that name a Kafka Streams application
 */
public record GrowthWarning(String text, List<String> streams) {
    /** The warning for a topic without known consumers. */
    public static final GrowthWarning NONE = new GrowthWarning("", List.of());

    /** Copies the list. */
    public GrowthWarning {
        streams = List.copyOf(streams);
    }
}
