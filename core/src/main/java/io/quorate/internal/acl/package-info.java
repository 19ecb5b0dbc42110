// SPDX-License-Identifier: Apache-2.0
/** Finds ACLs and other access settings that Kafka accepts, but that would not do what their author means. */
@NullMarked
package io.quorate.internal.acl;

import org.jspecify.annotations.NullMarked;
