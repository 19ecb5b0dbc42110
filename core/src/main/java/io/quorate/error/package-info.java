// SPDX-License-Identifier: Apache-2.0
/**
 * The exceptions that all features share, and their superclass, which Quorate throws when an operation on a cluster fails.
 */
@NullMarked
package io.quorate.error;

import org.jspecify.annotations.NullMarked;
