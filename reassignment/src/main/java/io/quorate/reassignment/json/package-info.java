// SPDX-License-Identifier: Apache-2.0
/**
 * Reads and writes files: the JSON of {@code kafka-reassign-partitions}, as a stream so that a million partitions fit, and racks, sizes and
 * traffic rates as CSV.
 */
@NullMarked
package io.quorate.reassignment.json;

import org.jspecify.annotations.NullMarked;
