// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.version.ReleaseLine;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OauthSettingsTest {
    private static final String L = "listener.name.outside.oauthbearer.";

    /** K, A, I: the URL with keys, audience and issuer; U: any audience will do; L: of one listener and mechanism. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            4.3 | 4.4 | K=u         | audience issuer
            4.3 | 4.4 | K=u A=k     | issuer
            4.3 | 4.4 | K=u A=k I=i | ''
            4.3 | 4.4 | K=u U=true I=i  | ''
            4.3 | 4.4 | K=u U=false I=i | audience
            4.3 | 4.4 | K=u U=False I=i | audience
            4.3 | 4.4 | K=u U=TRUE I=i  | ''
            4.3 | 4.4 | LK=[hidden]             | audience issuer
            4.3 | 4.4 | LK=[hidden] A=k I=i     | ''
            4.3 | 4.4 | LK=[hidden] LA=[hidden] LI=[hidden] | ''
            4.3 | 4.4 | K=u LA=[hidden] LI=[hidden] | audience issuer
            4.3 | 4.4 | A=k         | ''
            4.4 | 4.4 | K=u         | ''
            3.9 | 4.3 | K=u         | ''
            """)
    void demandsToKnowWhoIssuesTokensAndForWhom(String from, String to, String settings, String missing) {
        List<String> refused = of(settings).findMissingClaims(ReleaseLine.of(from), ReleaseLine.of(to));

        assertThat(refused.stream()
                        .map(saw -> saw.replaceAll(".*expected\\.(\\w+), and.*", "$1"))
                        .collect(Collectors.joining(" ")))
                .isEqualTo(missing);
    }

    @Test
    void urlsHaveToBeAllowedFromFourOn() {
        OauthSettings settings = of("K=u");
        ReleaseLine old = ReleaseLine.of("3.9");
        ReleaseLine four = ReleaseLine.of("4.0");

        assertThat(settings.findUrlsToAllow(old, four))
                .singleElement()
                .asString()
                .contains("broker 1 has sasl.oauthbearer.jwks.endpoint.url")
                .contains("-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=");
        assertThat(settings.findUrlsToAllow(four, ReleaseLine.of("4.3"))).isEmpty();
        assertThat(settings.findUrlsToAllow(ReleaseLine.of("3.8"), old)).isEmpty();
        assertThat(of("A=k I=i").findUrlsToAllow(old, four)).isEmpty();
    }

    private static OauthSettings of(String settings) {
        Map<String, String> keys = Map.of(
                "K", "jwks.endpoint.url",
                "A", "expected.audience",
                "I", "expected.issuer",
                "U", "allow.unverified.audience");
        return new OauthSettings(
                "broker 1",
                Arrays.stream(settings.split(" "))
                        .map(setting -> setting.split("="))
                        .collect(Collectors.toMap(
                                pair -> (pair[0].length() > 1 ? L : "") + "sasl.oauthbearer."
                                        + keys.get(pair[0].substring(pair[0].length() - 1)),
                                pair -> pair[1])));
    }
}
