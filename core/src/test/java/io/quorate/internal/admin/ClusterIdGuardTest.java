// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.health.bench.WireCluster;
import io.quorate.internal.connection.ClientContext;
import io.quorate.internal.connection.ClientSettings;
import io.quorate.internal.connection.Diagnoser;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Sends calls through a pinned connection whose client has not seen a cluster id yet, as after an outage. */
class ClusterIdGuardTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final AclBinding ACL = new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
            new AccessControlEntry("User:reader", "*", AclOperation.READ, AclPermissionType.ALLOW));

    private final WireCluster wire = new WireCluster(1, 1);
    private final CompletableFuture<Void> frozen = new CompletableFuture<>();
    private final CompletableFuture<Void> thawed = new CompletableFuture<>();
    private final AtomicInteger writes = new AtomicInteger();
    private final String clusterId;
    private final Admin admin;
    private final AdminCalls calls;

    ClusterIdGuardTest() throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", wire.bootstrapServers());
        try (Admin raw = Admin.create(settings)) {
            clusterId = raw.describeCluster().clusterId().get();
        }
        wire.answerWith((nodeId, request) -> {
            if (request instanceof DescribeClusterRequestData asked && asked.includeClusterAuthorizedOperations()) {
                frozen.complete(null);
                thawed.join();
            } else if (request instanceof ApiVersionsRequestData) {
                return Optional.of(versions());
            } else if (request instanceof CreateAclsRequestData) {
                writes.incrementAndGet();
                return Optional.of(new CreateAclsResponseData()
                        .setResults(List.of(new CreateAclsResponseData.AclCreationResult())));
            }
            return Optional.empty();
        });
        admin = ClientSettings.of(new ClientContext(Diagnoser.NONE).addTo(settings))
                .createAdmin("test", TIMEOUT);
        calls = new AdminCalls(admin, TIMEOUT).withoutRetries();
    }

    @AfterEach
    void close() throws Exception {
        thawed.complete(null);
        admin.close(Duration.ZERO);
        wire.close();
    }

    @Test
    void aWriteDoesNotWaitForAnotherCallThatHangsAtAFrozenBroker() throws Exception {
        ClusterPin pin = ClusterPin.open(admin, clusterId);
        try (pin) {
            describeAtFrozenBroker();

            write();

            assertThat(writes).hasValue(1);
        }
    }

    @Test
    void aReadDoesNotWaitForAnotherCallThatHangsAtAFrozenBroker() throws Exception {
        ClusterPin pin = ClusterPin.open(admin, clusterId);
        try (pin) {
            describeAtFrozenBroker();

            assertThat(calls.read(Call.withoutKeys(
                                    "Metadata", timeoutMs -> admin.listTopics().names()))
                            .get())
                    .containsExactly("topic-00000");
        }
    }

    @Test
    void anotherClusterGetsNoWriteUntilThePinIsClosed() {
        ClusterPin pin = ClusterPin.open(admin, "planned-cluster");
        try (pin) {
            assertThatThrownBy(this::write).hasMessageContainingAll(clusterId, "planned-cluster");
            assertThat(writes).hasValue(0);
        }

        write();

        assertThat(writes).hasValue(1);
    }

    private static ApiVersionsResponseData versions() {
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        for (ApiKeys key :
                List.of(ApiKeys.API_VERSIONS, ApiKeys.METADATA, ApiKeys.DESCRIBE_CLUSTER, ApiKeys.CREATE_ACLS)) {
            response.apiKeys()
                    .add(new ApiVersionsResponseData.ApiVersion()
                            .setApiKey(key.id)
                            .setMinVersion(key.oldestVersion())
                            .setMaxVersion(key.latestVersion()));
        }
        return response;
    }

    private void describeAtFrozenBroker() throws Exception {
        var options =
                new DescribeClusterOptions().includeAuthorizedOperations(true).timeoutMs(60_000);
        var _ = calls.read(Call.withoutKeys(
                "DescribeCluster", timeoutMs -> admin.describeCluster(options).clusterId()));
        frozen.get(1, TimeUnit.MINUTES);
    }

    /** The guard tells a write by the name of the {@code Admin} method. Any broker accepts this one. */
    private void write() {
        var _ = calls.read(Call.withoutKeys(
                        "CreateAcls",
                        timeoutMs -> admin.createAcls(List.of(ACL)).all().thenApply(done -> true)))
                .get();
    }
}
