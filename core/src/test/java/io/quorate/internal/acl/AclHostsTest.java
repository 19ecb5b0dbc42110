// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.acl;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AclHostsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "*",
                "10.0.0.7",
                "0.0.0.0/0",
                "10.0.0.7/32",
                "fd00::/8",
                "::/0",
                "fd00::7/128",
                "fd00:0:0:0:0:0:0:7",
                "fe80:0:0:0:0:0:0:1%eth7"
            })
    void anAddressAsJavaPrintsItAndARangeCanMatch(String host) {
        assertThat(AclHosts.likelyMistake(host)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "0:0:0:0:0:ffff:a00:7, 10.0.0.7",
        "::ffff:10.0.0.7, 10.0.0.7",
        "[FD00::07], fd00:0:0:0:0:0:0:7",
        "fe80::1%eth7, fe80:0:0:0:0:0:0:1%eth7"
    })
    void anotherSpellingOfIpv6IsCorrected(String host, String printed) {
        assertThat(AclHosts.likelyMistake(host).orElseThrow()).endsWith("write '" + printed + "'");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1::2::3",
                "1::2::3/64",
                "fd00::/129",
                "[fd00::]/8",
                "10.0.0.0/33",
                "10/8",
                "10.0.0.0/",
                "10.0.7",
                "010.0.0.7",
                "10.0.0.256",
                ""
            })
    void whatIsNoAddressIsNotGuessedAt(String host) {
        assertThat(AclHosts.likelyMistake(host).orElseThrow()).contains("write an address such as");
    }
}
