// SPDX-License-Identifier: Apache-2.0
/** The remedies for lost disks and nodes, as sentences that the findings of several features share. */
@NullMarked
package io.quorate.internal.remedy;

import org.jspecify.annotations.NullMarked;
