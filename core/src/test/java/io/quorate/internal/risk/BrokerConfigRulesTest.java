// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.risk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerConfigRulesTest {
    @ParameterizedTest
    @CsvSource({
        "offsets.retention.minutes, 10080, 1440, committed offsets",
        "offsets.retention.minutes, 10080, , committed offsets",
        "transaction.max.timeout.ms, 900000, 30000, cannot start",
        "authorizer.class.name, a.Authorizer, , every client may do everything",
        "authorizer.class.name, , a.Authorizer, every client without an ACL is denied"
    })
    void aLowerLimitAndSwitchingTheAuthorizerOnOrOffAreWarnings(
            String key, String from, String to, String consequence) {
        assertThat(risks(key, from, to))
                .singleElement()
                .satisfies(risk -> assertThat(risk.warning().orElseThrow()).contains(consequence));
    }

    @ParameterizedTest
    @CsvSource({"offsets.retention.minutes, 1440, 10080", "authorizer.class.name, a.Authorizer, another.Authorizer"})
    void aHigherLimitAndAnotherAuthorizerAreNoRisk(String key, String from, String to) {
        assertThat(risks(key, from, to)).isEmpty();
    }

    private static List<ConfigRisk> risks(String key, String from, String to) {
        return ConfigRisk.ofBroker(key, Optional.ofNullable(from), Optional.ofNullable(to));
    }
}
