// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.result.Finding;

/**
 * A setting of a node that a release will not start with, or will ignore.
 *
 * @param key the key as Kafka spells it
 * @param value its value now
 * @param reason what that release makes of it, and what to do
 */
public record ConfigProblem(String key, String value, String reason) implements Finding {
    /** {@return {@code ERROR}, because it fails the preflight check of configs} */
    @Override
    public Level level() {
        return Level.ERROR;
    }

    @Override
    public String message() {
        return key + "=" + value + ": " + reason;
    }

    @Override
    public String remedy() {
        return "";
    }
}
