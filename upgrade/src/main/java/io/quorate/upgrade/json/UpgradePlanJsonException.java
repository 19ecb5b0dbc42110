// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.json;

/** Thrown when the input is not a valid JSON upgrade plan. The message gives the location of the error and what was expected. */
public final class UpgradePlanJsonException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    UpgradePlanJsonException(String problem, Throwable cause) {
        super("Could not read the upgrade plan: " + problem + ".", cause);
    }
}
