// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import io.quorate.Quorate;
import io.quorate.access.AccessGrant;
import io.quorate.architecture.ImmutableValues;
import io.quorate.client.ClientConfig;
import io.quorate.client.ClientSecurity;
import io.quorate.client.ProducerPreset;
import io.quorate.health.ClusterHealth;
import io.quorate.health.monitor.HealthMonitorBuilder;
import io.quorate.internal.context.FeatureContext;
import io.quorate.records.Records;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.Listener;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.SecurityProtocol;

class ImmutableValuesTest extends ImmutableValues {
    @Override
    protected List<Object> samples() {
        ResourcePattern topic = new ResourcePattern(ResourceType.TOPIC, "a", PatternType.LITERAL);
        AccessControlEntry entry = new AccessControlEntry("User:a", "*", AclOperation.READ, AclPermissionType.ALLOW);
        Admin unused = (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (self, method, arguments) -> null);
        return List.of(
                new Records(
                        FeatureContext.withDefaults(unused).withCallTimeout(Duration.ofSeconds(1)),
                        Map.of("bootstrap.servers", "localhost:1"),
                        () -> false),
                topic,
                entry,
                new AclBinding(topic, entry),
                new ClientQuotaEntity(Map.of("user", "a")),
                Partition.builder(0).build(),
                TopicVisibility.complete(),
                Quorate.using(unused).claims(),
                Claim.on(Set.of(1), "a", "b", Instant.EPOCH),
                new TopicConsent("a", Risk.DATA_LOSS),
                ClientSecurity.tls(),
                Listener.clients("OUTSIDE", 9094, SecurityProtocol.PLAINTEXT),
                ClusterHealth.unreachable(new Gap("brokers", Gap.Category.UNREACHABLE, "no answer"), Instant.EPOCH));
    }

    @Override
    protected Map<Class<?>, Supplier<Object>> recipes() {
        return Map.of(
                AccessGrant.Builder.class,
                () -> AccessGrant.toUser("a"),
                ClientConfig.Builder.class,
                () -> ProducerPreset.zeroLoss("localhost:1", "a"),
                ClusterTopologyBuilder.class,
                () -> ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ")
                        .release("4.3.1")
                        .combined(7, 8, 9));
    }

    @Override
    protected Map<Class<?>, String> results() {
        return Map.of(HealthMonitorBuilder.class, "buildMonitor");
    }
}
