// SPDX-License-Identifier: Apache-2.0
/** What a cluster is to be: its nodes, their validation and their broker properties. Internal: it changes without notice. */
@NullMarked
package io.quorate.testkit.cluster.internal.spec;

import org.jspecify.annotations.NullMarked;
