// SPDX-License-Identifier: Apache-2.0
/** Starts and controls a node's JVM, and holds the classes that run inside it. Internal: it changes without notice. */
@NullMarked
package io.quorate.testkit.cluster.internal.jvm;

import org.jspecify.annotations.NullMarked;
