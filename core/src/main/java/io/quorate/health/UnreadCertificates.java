// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.Gap;
import io.quorate.internal.text.Text;
import java.util.List;

/** Online brokers presented no certificate. It leaves the status alone, because a broker that is down has other findings. */
record UnreadCertificates(List<Gap> gaps) implements SettingFinding {
    @Override
    public String id() {
        return "certificates-unread";
    }

    @Override
    public HealthSeverity severity() {
        return HealthSeverity.INFO;
    }

    @Override
    public String message() {
        return "Could not check the expiry of "
                + Text.clauses(
                        gaps.stream()
                                .map(gap -> "the " + gap.subject() + " (" + gap.cause() + ")")
                                .toList(),
                        5) + ".";
    }

    @Override
    public String producerImpact() {
        return FindingPhrases.UNKNOWN;
    }

    @Override
    public String consumerImpact() {
        return FindingPhrases.UNKNOWN;
    }

    @Override
    public String remedy() {
        return "If the broker is running, check its certificate with openssl s_client -connect HOST:PORT.";
    }
}
