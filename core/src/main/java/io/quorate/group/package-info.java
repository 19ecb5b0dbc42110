// SPDX-License-Identifier: Apache-2.0
/**
 * Consumer groups: {@link io.quorate.group.ConsumerGroups} reads members, committed offsets and lag. {@link io.quorate.group.GroupChanges}
 * resets offsets and deletes groups.
 */
@CheckReturnValue
@NullMarked
package io.quorate.group;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
