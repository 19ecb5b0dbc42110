// SPDX-License-Identifier: Apache-2.0
/** Formats a node's storage without running Kafka's storage tool. Internal: it changes without notice. */
@NullMarked
package io.quorate.testkit.cluster.internal.storage;

import org.jspecify.annotations.NullMarked;
