// SPDX-License-Identifier: Apache-2.0
/** Reads, sends and copies the records of topics. Start at {@link io.quorate.records.Records}. */
@NullMarked
package io.quorate.records;

import org.jspecify.annotations.NullMarked;
