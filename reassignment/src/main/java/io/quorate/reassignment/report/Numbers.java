// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.report;

import io.quorate.internal.text.Text;
import java.util.Locale;

/** Numbers as people read them. */
final class Numbers {

    private Numbers() {}

    static String count(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    /** A number and its thing, which is one or many: {@code 1 replica}, {@code 2 replicas}. */
    static String counted(long number, String thing) {
        return count(number) + " " + Text.plural(number, thing, thing + "s");
    }

    static String percent(double share) {
        return String.format(Locale.ROOT, share != 0 && Math.abs(share) < 0.1 ? "%.1f %%" : "%.0f %%", 100 * share);
    }
}
