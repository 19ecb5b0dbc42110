// SPDX-License-Identifier: Apache-2.0
/** Everything that needs Testcontainers: the container back end, and containers that the user started. Internal: it changes without notice. */
@NullMarked
package io.quorate.testkit.cluster.internal.container;

import org.jspecify.annotations.NullMarked;
