// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopologyComparisonTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            auto.create.topics.enable               | False             | false             | true
            allow.everyone.if.no.acl.found          | TRUE              | true              | true
            log.cleaner.io.max.bytes.per.second     | 1.0e7             | 1.0E7             | true
            listener.name.client.ssl.client.auth    | REQUIRED          | required          | true
            group.consumer.migration.policy         | upgrade           | UPGRADE           | true
            controller.listener.names               | b, A              | a,B               | true
            compression.type                        | GZIP              | gzip              | true
            inter.broker.listener.name              | internal          | INTERNAL          | true
            advertised.listeners                    | a://Kafka:9092    | A://kafka:9092    | true
            listener.name.client.ssl.keystore.type  | pkcs12            | PKCS12            | true
            ssl.endpoint.identification.algorithm   | HTTPS             | https             | true
            sasl.oauthbearer.expected.issuer        | https://id/Shop   | https://id/shop   | false
            sasl.oauthbearer.expected.audience      | True              | true              | false
            listener.name.a.ssl.truststore.location | /etc/CA.pem       | /etc/ca.pem       | false
            log.dirs                                | /Data             | /data             | false
            sasl.enabled.mechanisms                 | plain             | PLAIN             | false
            super.users                             | User:Admin        | User:admin        | false
            """)
    void letterCaseCountsOnlyIfItCanSelectAnotherSetting(String key, String declared, String observed, boolean isSame) {
        assertThat(TopologyComparison.sameValue(key, declared, observed)).isEqualTo(isSame);
    }
}
