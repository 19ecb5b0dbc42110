// SPDX-License-Identifier: Apache-2.0
/** The producers and consumers of a workload. Internal. */
@NullMarked
package io.quorate.testkit.load.internal.client;

import org.jspecify.annotations.NullMarked;
