// SPDX-License-Identifier: Apache-2.0
/** What every run shares: its journal, progress, signals, settings and access to the cluster. */
@NullMarked
package io.quorate.upgrade.internal.run;

import org.jspecify.annotations.NullMarked;
