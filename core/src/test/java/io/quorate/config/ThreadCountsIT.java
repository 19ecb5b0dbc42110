// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.bugs.ThreadCounts;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Asks a broker of the newest supported release which of its configs one change may at most double. */
@Tag("full")
class ThreadCountsIT {
    private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");

    @Test
    void theListHasExactlyTheCountsThatKafkaLimits() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .version(KafkaDistribution.CURRENT)
                .nodes(1)
                // With the small buffer of a test cluster, Kafka refuses even a second cleaner thread.
                .property("log.cleaner.dedupe.buffer.size", "8388608")
                .start()) {
            Admin admin = cluster.admin();
            List<String> limited = new ArrayList<>();
            var configs = admin.describeConfigs(List.of(BROKER)).all().get();
            for (ConfigEntry entry : Objects.requireNonNull(configs.get(BROKER)).entries()) {
                if (!entry.isReadOnly() && String.valueOf(entry.value()).matches("[1-9]\\d{0,8}")) {
                    long twice = 2 * Long.parseLong(entry.value());
                    if (!accepts(admin, entry.name(), twice + 1) && accepts(admin, entry.name(), twice)) {
                        limited.add(entry.name());
                    }
                }
            }
            assertThat(ThreadCounts.KEYS).containsExactlyInAnyOrderElementsOf(limited);
        }
    }

    private static boolean accepts(Admin admin, String key, long value) throws InterruptedException {
        var set = new AlterConfigOp(new ConfigEntry(key, String.valueOf(value)), AlterConfigOp.OpType.SET);
        try {
            admin.incrementalAlterConfigs(Map.of(BROKER, List.of(set)), new AlterConfigsOptions().validateOnly(true))
                    .all()
                    .get();
            return true;
        } catch (ExecutionException e) {
            assertThat(e.getCause())
                    .as(key)
                    .isInstanceOfAny(InvalidRequestException.class, InvalidConfigurationException.class);
            return false;
        }
    }
}
