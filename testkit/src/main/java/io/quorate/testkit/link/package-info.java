// SPDX-License-Identifier: Apache-2.0
/** The ends of network links. To cut or slow down a link, use {@code Faults.links}. */
@NullMarked
package io.quorate.testkit.link;

import org.jspecify.annotations.NullMarked;
