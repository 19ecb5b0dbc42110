// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;

/**
 * Which broker answers at an address, for a connection diagnosis. No response states that directly, but a broker names itself in the error
 * when it is asked for the configs of another broker.
 *
 * @param id the broker that answered, if another broker advertises the address; otherwise, or if it is unknown, empty
 * @param denied whether the principal may not describe broker configs, so that the broker could not be identified
 */
record BrokerIdentity(Optional<Integer> id, boolean denied) {
    static final BrokerIdentity AS_ADVERTISED = new BrokerIdentity(Optional.empty(), false);

    private static final Pattern OTHER = Pattern.compile("Unexpected broker id, expected (\\d{1,10})");

    static BrokerIdentity ask(
            ProbeChannel channel, ApiVersionsResponseData versions, List<Integer> expected, String clientId) {
        var known = versions.apiKeys().find(ApiKeys.DESCRIBE_CONFIGS.id);
        if (known == null || expected.isEmpty()) {
            return AS_ADVERTISED;
        }
        var request = new DescribeConfigsRequestData()
                .setResources(expected.stream()
                        .map(id -> new DescribeConfigsRequestData.DescribeConfigsResource()
                                .setResourceType(ConfigResource.Type.BROKER.id())
                                .setResourceName(id.toString())
                                .setConfigurationKeys(List.of("broker.id")))
                        .toList());
        short version = (short) Math.min(known.maxVersion(), ApiKeys.DESCRIBE_CONFIGS.latestVersion());
        try {
            var results = ((DescribeConfigsResponse)
                            channel.ask(new DescribeConfigsRequest(request, version), clientId))
                    .data()
                    .results();
            return new BrokerIdentity(
                    results.stream()
                            .flatMap(result -> OTHER.matcher(String.valueOf(result.errorMessage()))
                                    .results())
                            .map(match -> Integer.valueOf(match.group(1)))
                            .findFirst(),
                    results.stream()
                            .anyMatch(result -> result.errorCode() == Errors.CLUSTER_AUTHORIZATION_FAILED.code()));
        } catch (IOException | RuntimeException _) {
            return AS_ADVERTISED; // a producer does not need this request
        }
    }
}
