// SPDX-License-Identifier: Apache-2.0
/** What the back ends share: node life cycle, readiness, ports and files. Internal: it changes without notice. */
@NullMarked
package io.quorate.testkit.cluster.internal;

import org.jspecify.annotations.NullMarked;
