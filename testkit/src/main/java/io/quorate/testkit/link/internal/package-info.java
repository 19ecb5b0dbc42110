// SPDX-License-Identifier: Apache-2.0
/**
 * TCP links that can be cut, slowed down and reset: in-process proxies that need neither root nor external tools, and are independent of
 * any cluster.
 */
@NullMarked
package io.quorate.testkit.link.internal;

import org.jspecify.annotations.NullMarked;
