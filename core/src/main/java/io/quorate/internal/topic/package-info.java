// SPDX-License-Identifier: Apache-2.0
/** Facts about topics, partitions and records that several features need. */
@NullMarked
package io.quorate.internal.topic;

import org.jspecify.annotations.NullMarked;
