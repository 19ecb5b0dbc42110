// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.upgrade.internal.run.NodeUpdate;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.plan.Roll;
import java.util.Optional;

/** What an upgrade or a restart changes on a node: the release, and the same settings on every node. */
public final class ReleaseUpdate implements NodeUpdate {
    @Override
    public void apply(RunContext context, int nodeId, Roll roll) {
        Fence fence = context.journal().fence();
        roll.version().ifPresent(version -> context.lifecycle().install(fence, nodeId, version));
        if (!roll.change().isEmpty()) {
            context.lifecycle().applyConfig(fence, nodeId, roll.change());
        }
    }

    @Override
    public Optional<Roll> revert(RunContext context, Roll roll) {
        return roll.purpose() == Roll.Purpose.BINARIES
                ? Downgrade.roll(Downgrade.before(context.plan(), context.journal()))
                : Optional.empty();
    }
}
