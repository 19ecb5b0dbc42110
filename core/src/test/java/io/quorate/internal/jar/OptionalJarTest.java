// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.jar;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ClassPathWithout;
import io.quorate.deploy.ComposeFile;
import io.quorate.deploy.KubernetesManifests;
import io.quorate.deploy.PrometheusRules;
import io.quorate.deploy.lint.ManifestFile;
import io.quorate.deploy.lint.ManifestLint;
import io.quorate.health.metrics.ClusterMetrics;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.topic.yaml.TopicPolicyFile;
import io.quorate.topology.ClusterTopology;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

class OptionalJarTest {
    @Test
    void whateverReadsOrWritesYamlNamesTheJarThatItNeeds() throws Exception {
        Map<?, ?> answers = (Map<?, ?>) ClassPathWithout.run(EveryDoorToYaml.class, "org.snakeyaml.");

        assertThat(answers)
                .hasSize(5)
                .allSatisfy(
                        (door, answer) -> assertThat(answer)
                                .asString()
                                .startsWith("java.lang.IllegalStateException: Cannot ")
                                .endsWith(
                                        ": org.snakeyaml:snakeyaml-engine is not on the class path. Add it to your dependencies."));
    }

    @Test
    void whatIsNoYamlNeedsNoJar() throws Exception {
        assertThat(ClassPathWithout.run(NoYaml.class, "org.snakeyaml.", "io.micrometer."))
                .isEqualTo(List.of(3, 0));
    }

    @Test
    void aHealthMonitorNeedsNoMicrometerAndItsMetricsFailByThatName() throws Exception {
        assertThat(ClassPathWithout.run(Health.class, "io.micrometer."))
                .asString()
                .startsWith("HealthMonitorBuilder")
                .contains("io/micrometer/core/");
    }

    private static ClusterTopology topology() {
        return ClusterTopology.builder(ClusterTopology.randomClusterId())
                .combined(1, 2, 3)
                .build();
    }

    static final class EveryDoorToYaml implements Callable<Map<String, String>> {
        private final Map<String, String> answers = new LinkedHashMap<>();

        @Override
        public Map<String, String> call() {
            ask("policies", () -> TopicPolicyFile.parse("topics: {orders: {partitions: 1}}", "topics.yaml"));
            ask("lint", () -> ManifestLint.lint(List.of(new ManifestFile("compose.yaml", "services: {}"))));
            ask("compose", () -> ComposeFile.of(topology()));
            ask(
                    "kubernetes",
                    () -> KubernetesManifests.builder(topology()).build().files());
            ask("alerts", PrometheusRules::forAnyCluster);
            return answers;
        }

        private void ask(String door, Callable<?> call) {
            try {
                answers.put(door, String.valueOf(call.call()));
            } catch (Exception | LinkageError e) {
                answers.put(door, e.toString());
            }
        }
    }

    static final class Health implements Callable<String> {
        @Override
        public String call() {
            String builder = HealthMonitor.builder(Map.of("bootstrap.servers", "127.0.0.1:1"))
                    .getClass()
                    .getSimpleName();
            try {
                return builder + ClusterMetrics.class.getDeclaredMethods().length;
            } catch (NoClassDefFoundError e) {
                return builder + " " + e.getMessage();
            }
        }
    }

    static final class NoYaml implements Callable<List<Integer>> {
        @Override
        public List<Integer> call() {
            return List.of(
                    topology().nodes().size(),
                    ManifestLint.lint(List.of(new ManifestFile("server.properties", "node.id=1")))
                            .unreadable()
                            .size());
        }
    }
}
