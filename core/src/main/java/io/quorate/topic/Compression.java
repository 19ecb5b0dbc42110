// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

/** The values of the topic config {@code compression.type}. */
public enum Compression {
    /** Keeps the codec of the producer. This is Kafka's default. */
    PRODUCER,
    /** Stores batches uncompressed. */
    UNCOMPRESSED,
    /** Stores batches with gzip. */
    GZIP,
    /** Stores batches with Snappy. */
    SNAPPY,
    /** Stores batches with LZ4. */
    LZ4,
    /** Stores batches with Zstandard. Consumers need Kafka 2.1 or later. */
    ZSTD
}
