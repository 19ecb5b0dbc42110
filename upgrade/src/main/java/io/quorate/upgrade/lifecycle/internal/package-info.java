// SPDX-License-Identifier: Apache-2.0
/** The failures with which Quorate's own lifecycles tell a run that a call had no effect. */
@NullMarked
package io.quorate.upgrade.lifecycle.internal;

import org.jspecify.annotations.NullMarked;
