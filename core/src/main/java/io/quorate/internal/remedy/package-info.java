// SPDX-License-Identifier: Apache-2.0
/** The remedies for full or failed disks and for lost nodes, as texts that findings, alert rules, plans and runs share. */
@NullMarked
package io.quorate.internal.remedy;

import org.jspecify.annotations.NullMarked;
