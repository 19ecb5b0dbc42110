// SPDX-License-Identifier: Apache-2.0
/** Lets durability runs prepare the topics of a journal. It stands below the package of journals, which imports it. */
@NullMarked
package io.quorate.reassignment.internal.topics;

import org.jspecify.annotations.NullMarked;
