// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_256;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_512;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.access.Caller;
import io.quorate.access.apply.AccessOperations;
import io.quorate.error.ConsentRequiredException;
import io.quorate.health.bench.WireCluster;
import io.quorate.result.OperationResult;
import io.quorate.topic.Risk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The deletion of a password needs consent while the metadata log is too short for the first snapshot to be due. */
class PasswordDeletionInYoungClusterTest {
    private static final long RECORDS_IN_AN_HOUR = 7200;

    private final WireCluster wire;
    private final Admin admin;
    private final AccessOperations access;
    private final Map<String, ScramMechanism> users =
            new ConcurrentHashMap<>(Map.of("broker", SCRAM_SHA_512, "typo", SCRAM_SHA_512));
    private final Map<String, String> configs = new ConcurrentHashMap<>(Map.of(
            "process.roles", "broker",
            "sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-512",
            "metadata.log.max.snapshot.interval.ms", "3600000",
            "metadata.max.idle.interval.ms", "500"));
    private volatile long metadataRecords = RECORDS_IN_AN_HOUR - 1;
    private volatile Errors quorumError = Errors.NONE;
    private volatile Errors configError = Errors.NONE;

    PasswordDeletionInYoungClusterTest() throws IOException {
        wire = new WireCluster(1, 1);
        wire.answerWith((nodeId, request) -> answer(request));
        admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers()));
        access = Quorate.connector()
                .callTimeout(Duration.ofSeconds(5))
                .using(admin)
                .access()
                .as(Caller.of("User:admin"))
                .brokersLogInAs("broker");
    }

    @AfterEach
    void close() throws IOException {
        admin.close(Duration.ZERO);
        wire.close();
    }

    @Test
    void isRefusedUntilTheRiskIsAccepted() {
        OperationResult refused = access.deletePassword("typo", SCRAM_SHA_512);

        assertThat(users).containsKey("typo");
        assertThat(refused.describe()).contains("younger than", "random password", "consent to AVAILABILITY");
        assertThatThrownBy(refused::requireSuccess).hasRootCauseInstanceOf(ConsentRequiredException.class);

        access.deletePassword("typo", SCRAM_SHA_512, Risk.AVAILABILITY).requireSuccess();
        assertThat(users).containsOnlyKeys("broker");
    }

    @Test
    void theAdvisedRandomPasswordNeedsNoConsent() {
        assertThat(access.setPassword("typo", SCRAM_SHA_512, "random").isSuccess())
                .isTrue();
    }

    @Test
    void aRefusalNamesBothRisksThatTheConsentWouldAccept() {
        assertThat(access.brokersLogInAs().deletePassword("typo", SCRAM_SHA_512).describe())
                .contains("younger than", "brokersLogInAs");
    }

    @Test
    void needsNoConsentOnceTheIntervalMayHavePassed() {
        metadataRecords = RECORDS_IN_AN_HOUR;

        assertDeletedWithoutConsent(SCRAM_SHA_512);
    }

    @Test
    void needsNoConsentIfNoOtherUserHasTheMechanism() {
        users.put("typo", SCRAM_SHA_256);

        assertDeletedWithoutConsent(SCRAM_SHA_256);
    }

    @ParameterizedTest
    @CsvSource({
        "metadata.log.max.snapshot.interval.ms, 60000",
        "metadata.log.max.snapshot.interval.ms, ''",
        "metadata.max.idle.interval.ms, 0",
        "metadata.max.idle.interval.ms, 5000",
        "process.roles, ''"
    })
    void needsNoConsentIfTheConfigsDoNotShowAYoungCluster(String key, String value) {
        configs.put(key, value);

        assertDeletedWithoutConsent(SCRAM_SHA_512);
    }

    @Test
    void needsNoConsentIfTheAgeCannotBeRead() {
        quorumError = Errors.CLUSTER_AUTHORIZATION_FAILED;

        assertDeletedWithoutConsent(SCRAM_SHA_512);
    }

    @Test
    void needsNoConsentIfTheIntervalCannotBeRead() {
        configError = Errors.CLUSTER_AUTHORIZATION_FAILED;

        assertDeletedWithoutConsent(SCRAM_SHA_512);
    }

    private void assertDeletedWithoutConsent(ScramMechanism mechanism) {
        access.deletePassword("typo", mechanism).requireSuccess();
        assertThat(users).containsOnlyKeys("broker");
    }

    private Optional<ApiMessage> answer(ApiMessage request) {
        return switch (request) {
            case DescribeQuorumRequestData _ ->
                Optional.of(new DescribeQuorumResponseData()
                        .setErrorCode(quorumError.code())
                        .setTopics(List.of(new DescribeQuorumResponseData.TopicData()
                                .setTopicName("__cluster_metadata")
                                .setPartitions(List.of(new DescribeQuorumResponseData.PartitionData()
                                        .setHighWatermark(metadataRecords))))));
            case DescribeConfigsRequestData asked ->
                Optional.of(new DescribeConfigsResponseData()
                        .setResults(asked.resources().stream()
                                .map(this::describeConfigs)
                                .toList()));
            case DescribeUserScramCredentialsRequestData _ ->
                Optional.of(new DescribeUserScramCredentialsResponseData()
                        .setResults(users.entrySet().stream()
                                .map(user ->
                                        new DescribeUserScramCredentialsResponseData
                                                        .DescribeUserScramCredentialsResult()
                                                .setUser(user.getKey())
                                                .setCredentialInfos(List.of(
                                                        new DescribeUserScramCredentialsResponseData.CredentialInfo()
                                                                .setMechanism(user.getValue()
                                                                        .type())
                                                                .setIterations(4096))))
                                .toList()));
            case AlterUserScramCredentialsRequestData asked -> {
                asked.deletions().forEach(deletion -> users.remove(deletion.name()));
                yield Optional.of(new AlterUserScramCredentialsResponseData()
                        .setResults(List.of(new AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult()
                                .setUser("typo"))));
            }
            default -> Optional.empty();
        };
    }

    private DescribeConfigsResponseData.DescribeConfigsResult describeConfigs(
            DescribeConfigsRequestData.DescribeConfigsResource resource) {
        return new DescribeConfigsResponseData.DescribeConfigsResult()
                .setResourceType(resource.resourceType())
                .setResourceName(resource.resourceName())
                .setErrorCode(configError.code())
                .setConfigs(configs.entrySet().stream()
                        .map(config -> new DescribeConfigsResponseData.DescribeConfigsResourceResult()
                                .setName(config.getKey())
                                .setValue(config.getValue())
                                .setConfigSource((byte) 4))
                        .toList());
    }
}
