// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.access.Caller;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.security.Security;
import io.quorate.topic.Risk;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The names of SCRAM users on brokers with ZooKeeper, and the deletion of one in a new KRaft cluster. */
@Tag("full")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class ScramUsersIT {
    @Test
    void aDeletionBeforeTheFirstSnapshotNeedsConsent() throws Exception {
        try (TestCluster cluster = oneNode()
                        .property("metadata.log.max.snapshot.interval.ms", "3600000")
                        .start();
                Quorate quorate = Quorate.using(cluster.admin())) {
            AccessOperations access = access(quorate);
            ScramMechanism mechanism = mechanism(cluster);
            access.setPassword("typo", mechanism, "first").requireSuccess();

            assertThat(access.deletePassword("typo", mechanism).describe()).contains("younger than");
            assertThat(cluster.admin().describeUserScramCredentials().users().get())
                    .contains("typo");

            access.setPassword("typo", mechanism, "random").requireSuccess();
            access.deletePassword("typo", mechanism, Risk.AVAILABILITY).requireSuccess();
        }
    }

    @Test
    void aDeletionInATestClusterNeedsNoConsentAndLocksNobodyOut() throws Exception {
        try (TestCluster cluster = oneNode().start();
                Quorate quorate = Quorate.using(cluster.admin())) {
            Map<String, Object> shop = cluster.principal("shop");
            AccessOperations access = access(quorate);
            access.setPassword("typo", mechanism(cluster), "first").requireSuccess();
            access.deletePassword("typo", mechanism(cluster)).requireSuccess();

            cluster.stop(1);
            cluster.start(1);

            try (Admin asShop = Admin.create(shop)) {
                assertThat(asShop.describeUserScramCredentials().users().get())
                        .containsExactlyInAnyOrder("quorate", "shop");
            }
        }
    }

    /** The first release lists encoded names, and the second plain ones. */
    @ParameterizedTest
    @ValueSource(strings = {"2.8.2", "3.9.2"})
    void usersAreListedByTheNamesThatTheyWereGiven(String version) {
        try (TestCluster cluster =
                        oneNode().version(version).layout(Layout.ZOOKEEPER).start();
                Quorate quorate = Quorate.using(cluster.admin())) {
            AccessOperations access = access(quorate);
            access.setPassword("ops%40corp", mechanism(cluster), "first").requireSuccess();
            assertThat(access.listUsers()).containsOnlyKeys("quorate", "ops%40corp");

            access.setPassword("ops@corp", mechanism(cluster), "second").requireSuccess();
            assertThat(access.listUsers()).containsOnlyKeys("quorate", "ops%40corp", "ops@corp");

            access.deletePassword("ops%40corp", mechanism(cluster)).requireSuccess();
            assertThat(access.listUsers()).containsOnlyKeys("quorate", "ops@corp");
        }
    }

    private static TestClusterBuilder oneNode() {
        return TestCluster.builder().nodes(1).security(Security.saslScram());
    }

    private static AccessOperations access(Quorate quorate) {
        return quorate.access().as(Caller.of("User:quorate")).brokersLogInAs("quorate");
    }

    private static ScramMechanism mechanism(TestCluster cluster) {
        return ScramMechanism.fromMechanismName(
                String.valueOf(cluster.clientConfig().get("sasl.mechanism")));
    }
}
