/** Plans upgrades: preflight checks, node order, restart waves, irreversible steps and rollbacks. Nothing here changes a cluster. */
@NullMarked
package io.quorate.upgrade.plan;

import org.jspecify.annotations.NullMarked;
