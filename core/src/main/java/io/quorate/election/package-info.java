// SPDX-License-Identifier: Apache-2.0
/** Leader elections: preferred ones, and unclean ones by a plan. Start at {@link io.quorate.election.Elections}. */
@NullMarked
package io.quorate.election;

import org.jspecify.annotations.NullMarked;
