// SPDX-License-Identifier: Apache-2.0
/** The rules for ACLs and quotas that the plans of policies and of restores share. */
@CheckReturnValue
@NullMarked
package io.quorate.access.internal;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
