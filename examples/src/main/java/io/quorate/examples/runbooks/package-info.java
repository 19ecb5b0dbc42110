// SPDX-License-Identifier: Apache-2.0
/** Runbooks that would otherwise be shell scripts around Kafka's tools. They use only the public API of Quorate. */
@NullMarked
package io.quorate.examples.runbooks;

import org.jspecify.annotations.NullMarked;
