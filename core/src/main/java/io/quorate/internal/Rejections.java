// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.internal.text.Reasons;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** Marks the reason of a difference that a plan leaves out because brokers would reject its step, which is an error in the policy. */
public final class Rejections {
    private static final String PREFIX = "brokers would reject the change: ";

    private Rejections() {}

    public static String reason(String cause) {
        return Reasons.typed(Reasons.concat(PREFIX, cause), InvalidConfigurationException::new);
    }

    public static String unvalidated(String cause) {
        return "not validated by brokers: " + cause;
    }

    public static boolean isRejection(String reason) {
        return reason.startsWith(PREFIX);
    }
}
