// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.throttle;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.context.FeatureContext;
import io.quorate.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class OldThrottleListsIT {
    private static final String KEY = "leader.replication.throttled.replicas";
    private static final ConfigResource ORDERS = new ConfigResource(ConfigResource.Type.TOPIC, "orders");

    @Test
    void aListHasNoEmptyOrRepeatedEntrySoItsBrokerStillStarts() throws Exception {
        try (TestCluster cluster =
                TestCluster.builder().version("2.6.3").nodes(1).start()) {
            Admin admin = cluster.admin();
            admin.createTopics(List.of(new NewTopic(ORDERS.name(), 2, (short) 1)))
                    .all()
                    .get();

            assertChange(admin, ConfigChange.append(List.of("0:1")), "0:1");
            assertChange(admin, ConfigChange.append(List.of("0:1", "1:1")), "0:1,1:1");
            assertChange(admin, ConfigChange.subtract(List.of("0:1", "1:1")), "");
            assertChange(admin, ConfigChange.append(List.of("1:1")), "1:1");

            cluster.stop(1);
            cluster.start(1);
        }
    }

    private static void assertChange(Admin admin, ConfigChange change, String expected) throws Exception {
        assertThat(new AdminThrottleGateway(FeatureContext.withDefaults(admin).withCallTimeout(Duration.ofSeconds(30)))
                        .alter(Map.of(ORDERS, Map.of(KEY, change))))
                .isEmpty();
        assertThat(admin.describeConfigs(List.of(ORDERS)).all().get().values())
                .map(config -> config.get(KEY).value())
                .containsExactly(expected);
    }
}
