// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.upgrade.plan.Roll;
import java.util.Optional;

/** What a roll changes on a node between its stop and its start. */
public interface NodeUpdate {
    /** Can be repeated after a crash in the middle of it. */
    void apply(RunContext context, int nodeId, Roll roll);

    /** The roll that restores a node which cannot run what it was given; empty if there is none. */
    Optional<Roll> revert(RunContext context, Roll roll);
}
