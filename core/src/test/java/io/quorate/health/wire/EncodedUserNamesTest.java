// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_512;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.access.AccessPolicy;
import io.quorate.access.Caller;
import io.quorate.access.ExistingAccess;
import io.quorate.access.apply.AccessOperations;
import io.quorate.access.apply.AccessReconciler;
import io.quorate.backup.AccessBackup;
import io.quorate.backup.internal.observe.SeenAccess;
import io.quorate.health.bench.WireCluster;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.result.OperationResult;
import io.quorate.topic.Mode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads users and changes passwords on brokers that list SCRAM users by their percent-encoded names in ZooKeeper, as Kafka 2.8 and 3.3 do. */
class EncodedUserNamesTest {
    private static final Map<String, String> ENCODED = Map.of(
            "ops%40corp",
            "ops%2540corp",
            "shop",
            "shop",
            "ops@corp",
            "ops%40corp",
            "kafka/a b*",
            "kafka%2Fa%20b%2A",
            "shop@corp",
            "shop%40corp");

    private final WireCluster wire;
    private final Admin admin;
    private final AccessOperations access;
    private final Set<String> users = ConcurrentHashMap.newKeySet();
    private final List<String> changedUsers = new CopyOnWriteArrayList<>();
    private final AtomicInteger reads = new AtomicInteger();
    private volatile boolean listsEncodedNames = true;

    EncodedUserNamesTest() throws IOException {
        users.addAll(Set.of("ops@corp", "kafka/a b*"));
        wire = new WireCluster(1, 1);
        wire.answerWith((nodeId, request) -> answer(request));
        admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers()));
        access = Quorate.connector()
                .callTimeout(Duration.ofSeconds(5))
                .using(admin)
                .access()
                .as(Caller.of("User:ops@corp"))
                .brokersLogInAs("kafka/a b*");
    }

    @AfterEach
    void close() throws IOException {
        admin.close(Duration.ZERO);
        wire.close();
    }

    @Test
    void thePasswordOfTheBrokersIsNotReplacedWithoutConsent() {
        OperationResult result = access.setPassword("kafka/a b*", SCRAM_SHA_512, "new password");

        assertThat(changedUsers).isEmpty();
        assertThat(result.describe()).contains("brokers log in with it");
    }

    @Test
    void thePasswordOfTheCallerIsNotReplacedWithoutConsent() {
        OperationResult result = access.setPassword("ops@corp", SCRAM_SHA_512, "new password");

        assertThat(changedUsers).isEmpty();
        assertThat(result.describe()).contains("the caller's own password");
    }

    @Test
    void thePasswordOfAnotherUserIsCreatedAndDeleted() {
        access.setPassword("shop@corp", SCRAM_SHA_512, "new password").requireSuccess();
        access.deletePassword("shop@corp", SCRAM_SHA_512).requireSuccess();

        assertThat(changedUsers).containsExactly("shop@corp", "shop@corp");
    }

    @Test
    void aListAndABackupHaveThePlainNames() {
        assertThat(access.listUsers()).containsOnlyKeys("ops@corp", "kafka/a b*");
        assertThat(observeAccess().scramUsers().orElse(Map.of())).containsOnlyKeys("ops@corp", "kafka/a b*");
        assertThat(ExistingAccess.of(observeAccess()).policy().users()).containsOnlyKeys("ops@corp", "kafka/a b*");
    }

    @Test
    void aUserWhoseNameIsTheEncodedNameOfAnotherIsToldApart() {
        users.add("ops%40corp");

        assertThat(access.listUsers()).containsOnlyKeys("ops@corp", "ops%40corp", "kafka/a b*");
    }

    @Test
    void onNewerBrokersAPercentSignIsPartOfTheName() {
        listsEncodedNames = false;
        users.clear();
        users.addAll(Set.of("ops%40corp", "100%"));
        assertThat(access.listUsers()).containsOnlyKeys("ops%40corp", "100%");

        users.add("ops@corp");
        assertThat(access.listUsers()).containsOnlyKeys("ops%40corp", "ops@corp", "100%");
    }

    @Test
    void namesWithoutEscapesNeedOneRequest() {
        users.clear();
        users.add("shop");

        assertThat(access.listUsers()).containsOnlyKeys("shop");
        assertThat(reads).hasValue(1);
    }

    /** A stored export can have the encoded name. */
    @ParameterizedTest
    @ValueSource(strings = {"ops@corp", "ops%40corp"})
    void aPolicyFindsTheUser(String declared) {
        AccessReconciler reconciler = AccessReconciler.using(admin);
        AccessPolicy policy = AccessPolicy.builder().user(declared).build();

        assertThat(reconciler
                        .applyPlan(reconciler.plan(policy, Mode.RECONCILE, Set.of()))
                        .isSuccess())
                .isTrue();
    }

    private AccessBackup observeAccess() {
        return new SeenAccess(new AdminCalls(admin, Duration.ofSeconds(5))).observe();
    }

    private DescribeUserScramCredentialsResult describe(String user, String reportedName) {
        var result = new DescribeUserScramCredentialsResult().setUser(reportedName);
        return users.contains(user)
                ? result.setCredentialInfos(List.of(new DescribeUserScramCredentialsResponseData.CredentialInfo()
                        .setMechanism(SCRAM_SHA_512.type())
                        .setIterations(4096)))
                : result.setErrorCode(Errors.RESOURCE_NOT_FOUND.code());
    }

    private Optional<ApiMessage> answer(ApiMessage request) {
        if (request instanceof DescribeUserScramCredentialsRequestData asked) {
            reads.incrementAndGet();
            Stream<DescribeUserScramCredentialsResult> results = asked.users() == null
                            || asked.users().isEmpty()
                    ? users.stream()
                            .map(user -> describe(user, listsEncodedNames ? ENCODED.getOrDefault(user, user) : user))
                    : asked.users().stream().map(user -> describe(user.name(), user.name()));
            return Optional.of(new DescribeUserScramCredentialsResponseData().setResults(results.toList()));
        } else if (request instanceof AlterUserScramCredentialsRequestData asked) {
            String user;
            if (asked.deletions().isEmpty()) {
                user = asked.upsertions().getFirst().name();
                users.add(user);
            } else {
                user = asked.deletions().getFirst().name();
                users.remove(user);
            }
            changedUsers.add(user);
            return Optional.of(new AlterUserScramCredentialsResponseData()
                    .setResults(List.of(new AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult()
                            .setUser(user))));
        }
        return Optional.empty();
    }
}
