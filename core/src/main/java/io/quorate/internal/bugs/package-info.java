// SPDX-License-Identifier: Apache-2.0
/**
 * Recognizes the bugs of Kafka that a change of configs or a restart can trigger, and plans their workarounds. {@code docs/kafka-versions.md}
 * lists them.
 */
@NullMarked
package io.quorate.internal.bugs;

import org.jspecify.annotations.NullMarked;
