// SPDX-License-Identifier: Apache-2.0
/** A cluster that the testkit did not start, accessed through an admin client. Internal: it changes without notice. */
@NullMarked
package io.quorate.testkit.cluster.internal.connected;

import org.jspecify.annotations.NullMarked;
