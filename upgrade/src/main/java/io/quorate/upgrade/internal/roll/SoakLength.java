// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import java.time.Duration;

/** How long the {@link Soak} of restarted nodes lasts. */
sealed interface SoakLength {
    SoakLength NONE = new Fixed(Duration.ZERO);

    /** The full duration, whatever happens in it. */
    record Fixed(Duration duration) implements SoakLength {}

    /** Until records have passed through the nodes, but no longer than the default length. */
    record UntilRecordsPass() implements SoakLength {}
}
