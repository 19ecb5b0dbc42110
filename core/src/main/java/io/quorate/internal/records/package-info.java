// SPDX-License-Identifier: Apache-2.0
/** Reads of records, and the search for truncated logs, on behalf of other features. */
@NullMarked
package io.quorate.internal.records;

import org.jspecify.annotations.NullMarked;
