// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.progress;

/** Lets a test go on with the result of a run that must have succeeded. */
public final class SuccessfulRuns {
    private SuccessfulRuns() {}

    public static UpgradeResult successful(UpgradeResult result) {
        result.requireSuccess();
        return result;
    }
}
