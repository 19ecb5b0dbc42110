// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;
import io.quorate.upgrade.internal.secret.Secrets;

/**
 * A node setting that a Kafka release rejects at startup or ignores.
 *
 * @param key the Kafka config key
 * @param value the current value
 * @param reason how the release treats the setting, and the remedy
 */
public record ConfigProblem(String key, String value, String reason) implements Finding {
    /** {@return {@code ERROR}, because a config problem fails the {@code CONFIGS} check that runs before an upgrade} */
    @Override
    public Level level() {
        return Level.ERROR;
    }

    @Override
    public String message() {
        return Text.printable(key + "=" + (Secrets.isSecret(key, value) ? Secrets.HIDDEN : value) + ": " + reason);
    }

    @Override
    public String toString() {
        return "ConfigProblem[" + message() + "]";
    }

    @Override
    public String remedy() {
        return "";
    }
}
