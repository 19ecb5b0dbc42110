// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.security.SecurityKind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The cluster that a {@link KafkaTest} describes. In a {@link KafkaVersions} run, that run's release replaces the annotation's. */
record ClusterSettings(
        int nodes,
        int controllers,
        Layout layout,
        List<String> racks,
        String version,
        SecurityKind security,
        boolean links,
        Map<String, String> properties,
        DeclaredTopics topics) {
    static ClusterSettings of(KafkaTest asked, @Nullable String version) {
        ClusterSettings settings = new ClusterSettings(
                asked.nodes(),
                asked.controllers(),
                asked.layout(),
                List.of(asked.racks()),
                version == null ? asked.version() : version,
                asked.security(),
                asked.links(),
                KeyValues.parse("@KafkaTest", asked.properties()),
                DeclaredTopics.of(asked));
        return asked.applicationDefaults() ? settings.forApplication() : settings;
    }

    /**
     * Returns these settings with defaults for a complete application. The brokers auto-create topics, as Kafka does by default, with one
     * replica per broker, up to 3. Properties of the annotation override both defaults.
     */
    ClusterSettings forApplication() {
        Map<String, String> all = new LinkedHashMap<>();
        all.put("auto.create.topics.enable", "true");
        all.put("default.replication.factor", String.valueOf(Math.min(SharedCluster.MAX_DEFAULT_REPLICAS, nodes)));
        all.putAll(properties);
        return new ClusterSettings(nodes, controllers, layout, racks, version, security, links, all, topics);
    }

    TestClusterBuilder builder() {
        TestClusterBuilder builder = TestCluster.builder().version(version).layout(layout);
        if (layout == Layout.SEPARATE) {
            builder.brokers(nodes).controllers(controllers);
        } else {
            builder.nodes(nodes);
        }
        builder.racks(racks.toArray(String[]::new));
        security.security().ifPresent(builder::security);
        if (links) {
            builder.links();
        }
        properties.forEach(builder::property);
        return builder;
    }
}
