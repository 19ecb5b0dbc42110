// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.cluster.TestCluster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * What a cluster keeps in its metadata beside topics: users, ACLs, quotas, and settings that were changed while it ran, a password
 * among them. Asked by {@link Admin} alone, so that it tells what users would see.
 */
final class SecuredCluster {
    static final String ALICE = "alice";
    static final String FORBIDDEN = "forbidden";

    private static final Set<ConfigSource> CHANGED = Set.of(
            ConfigSource.DYNAMIC_TOPIC_CONFIG,
            ConfigSource.DYNAMIC_BROKER_CONFIG,
            ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);

    private final TestCluster cluster;

    private SecuredCluster(TestCluster cluster) {
        this.cluster = cluster;
    }

    /** Gives a cluster something of everything. */
    static SecuredCluster fill(TestCluster cluster) throws Exception {
        Admin admin = cluster.admin();
        for (ResourceType type : List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)) {
            allow(admin, type, "*", PatternType.LITERAL, AclPermissionType.ALLOW);
        }
        allow(admin, ResourceType.TOPIC, FORBIDDEN, PatternType.PREFIXED, AclPermissionType.DENY);
        admin.alterClientQuotas(List.of(
                        quota(Map.of(ClientQuotaEntity.USER, ALICE), "producer_byte_rate", 50_000_000),
                        quota(
                                Map.of(ClientQuotaEntity.USER, ALICE, ClientQuotaEntity.CLIENT_ID, "batch"),
                                "request_percentage",
                                90),
                        quota(
                                Collections.singletonMap(ClientQuotaEntity.CLIENT_ID, null),
                                "consumer_byte_rate",
                                60_000_000)))
                .all()
                .get();
        String listener = "listener.name."
                + cluster.node(1).clientEndpoint().orElseThrow().listener().toLowerCase(Locale.ROOT);
        String password = Objects.requireNonNull(cluster.properties(1).get("ssl.keystore.password"));
        change(admin, "", "log.cleaner.backoff.ms", "16000");
        change(admin, "", "log.roll.ms", "18000000");
        for (String broker : brokers(cluster)) {
            change(admin, broker, listener + ".ssl.keystore.password", password);
        }
        return new SecuredCluster(cluster);
    }

    private static List<String> brokers(TestCluster cluster) {
        return cluster.nodes().stream()
                .filter(node -> node.clientEndpoint().isPresent())
                .map(node -> String.valueOf(node.nodeId()))
                .toList();
    }

    private static void allow(
            Admin admin, ResourceType type, String name, PatternType pattern, AclPermissionType permission)
            throws ExecutionException, InterruptedException {
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(type, name, pattern),
                        new AccessControlEntry("User:" + ALICE, "*", AclOperation.ALL, permission))))
                .all()
                .get();
    }

    private static ClientQuotaAlteration quota(Map<String, String> entity, String key, double value) {
        return new ClientQuotaAlteration(
                new ClientQuotaEntity(entity), List.of(new ClientQuotaAlteration.Op(key, value)));
    }

    private static void change(Admin admin, String broker, String key, String value)
            throws ExecutionException, InterruptedException {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, broker),
                        List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    /** Everything that it keeps, a line each. */
    Set<String> kept() throws ExecutionException, InterruptedException {
        Admin admin = cluster.admin();
        Set<String> kept = new TreeSet<>();
        admin.describeAcls(AclBindingFilter.ANY).values().get().forEach(acl -> kept.add(acl.toString()));
        admin.describeClientQuotas(ClientQuotaFilter.all())
                .entities()
                .get()
                .forEach((entity, values) -> kept.add(entity + " " + values));
        admin.describeUserScramCredentials().all().get().values().forEach(user -> kept.add(user.toString()));
        Collection<ConfigResource> resources = new ArrayList<>();
        admin.listTopics()
                .names()
                .get()
                .forEach(name -> resources.add(new ConfigResource(ConfigResource.Type.TOPIC, name)));
        brokers(cluster).forEach(id -> resources.add(new ConfigResource(ConfigResource.Type.BROKER, id)));
        admin.describeConfigs(resources)
                .all()
                .get()
                .forEach((resource, config) -> kept.addAll(changed(resource, config)));
        return kept;
    }

    /** All that it kept before is there, and counts: Alice is refused what she may not see. */
    void assertKeeps(Set<String> before) throws Exception {
        assertThat(kept()).containsAll(before);
        try (Admin alice = Admin.create(cluster.principal(ALICE))) {
            assertThatThrownBy(() -> alice.createTopics(List.of(new NewTopic(FORBIDDEN, 1, (short) 1)))
                            .all()
                            .get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    private static List<String> changed(ConfigResource resource, Config config) {
        return config.entries().stream()
                .filter(entry -> CHANGED.contains(entry.source()))
                // Any broker may describe a topic, and their retentions differ. Each is compared under its broker.
                .filter(entry -> !entry.name().equals("retention.ms")
                        || entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .map(entry -> resource.name() + " " + entry.name() + "=" + entry.value())
                .toList();
    }
}
