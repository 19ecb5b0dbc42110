// SPDX-License-Identifier: Apache-2.0
/** What the observer of a cutover reads from one cluster, for the rules of the check. */
@NullMarked
package io.quorate.backup.cutover.internal;

import org.jspecify.annotations.NullMarked;
