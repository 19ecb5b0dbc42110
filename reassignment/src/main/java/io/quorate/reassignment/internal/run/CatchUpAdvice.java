// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.progress.PartitionProgress;
import io.quorate.reassignment.throttle.DataRate;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/**
 * Writes the advice for copies that fall behind their producers. It recommends about 1.5 times the rate at which they just keep up, which
 * leaves a third to catch up with. {@code StallWatch} and {@code LogDirPlacement} use it. Not thread-safe.
 */
final class CatchUpAdvice {
    private long advised;

    /** The {@code alternative} follows any advice about rates. */
    Optional<String> describe(RunContext context, Map<PartitionProgress, Double> behind, String alternative) {
        if (behind.isEmpty()) {
            return Optional.empty();
        }
        double needed = Collections.max(behind.values());
        // Listeners get an event whenever the text changes, so the advised rate is kept while it is close enough. The
        // minutes in the text make the advice repeat.
        if (advised < 1.25 * needed || advised > 2 * needed) {
            advised = (long) Math.ceil(1.5 * needed);
        }
        // Raising a throttle that is not the limit would never end. The 1 % covers the rounding of a printed rate.
        Optional<DataRate> throttle = context.throttle().rate();
        boolean isThrottled =
                throttle.filter(rate -> advised > 1.01 * rate.bytesPerSecond()).isPresent();
        String advice = throttle.map(rate -> isThrottled
                        ? "it needs a throttle, and spare bandwidth, of at least " + DataRate.ofBytesPerSecond(advised)
                        : "the throttle is high enough; if this lasts, check the network and disks of its brokers")
                .orElse("it needs spare bandwidth of at least " + DataRate.ofBytesPerSecond(advised));
        PartitionProgress longest = Collections.max(
                behind.keySet(),
                Comparator.comparing(PartitionProgress::sinceGrowth)
                        .thenComparing(copy -> copy.partition().toString()));
        String subject = longest.partition() + Text.more(behind.size() - 1, " ");
        String since = " (for about "
                + Text.elapsed(
                        Duration.ofMinutes(Math.max(1, longest.sinceGrowth().toMinutes()))) + "): ";
        if (!isThrottled && behind.keySet().stream().allMatch(copy -> copy.bytes() == 0)) {
            return Optional.of(subject + " received nothing" + since
                    + "check the log of the receiving broker, for example for failed logins or connections");
        }
        return Optional.of(subject + " cannot keep up with producers" + since + advice + alternative);
    }
}
