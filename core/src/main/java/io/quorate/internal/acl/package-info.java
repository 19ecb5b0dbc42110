// SPDX-License-Identifier: Apache-2.0
/** Finds ACLs, quotas and topic patterns that are valid, but would not do what their author means. */
@NullMarked
package io.quorate.internal.acl;

import org.jspecify.annotations.NullMarked;
