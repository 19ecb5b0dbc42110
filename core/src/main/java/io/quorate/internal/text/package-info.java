// SPDX-License-Identifier: Apache-2.0
/** Formatting of messages and pages, and the text of hosts. Depends on no other package of Quorate, so that all of them can use it. */
@NullMarked
package io.quorate.internal.text;

import org.jspecify.annotations.NullMarked;
