// SPDX-License-Identifier: Apache-2.0
/**
 * Assertions about clusters and workloads in AssertJ's style, from {@link
 * io.quorate.testkit.assertion.KafkaAssertions#assertThat}. Assertions about a cluster poll until they hold; on a
 * timeout they report the last observation. They need AssertJ on the class path, which the testkit does not add.
 */
@NullMarked
package io.quorate.testkit.assertion;

import org.jspecify.annotations.NullMarked;
