// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.gap.FailedLogins;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Keeps a monitor of own topics from repeating requests for topic configs that the authorizer has denied. An authorizer logs each denied
 * request, but not the check of a topic's authorized operations. So a denial is remembered for as long as those operations confirm it, and
 * its gap is reported without a new request.
 *
 * <p>{@link AdminSource} uses it on the monitor's thread, for each observation and after each read of the authorized operations.
 */
final class DeniedConfigs {
    /** By topic name, the gap with which the request for its configs was denied. */
    private final Map<String, Gap> denialsByTopic = new TreeMap<>();

    boolean mayRequestConfigs(String topic) {
        return !denialsByTopic.containsKey(topic);
    }

    /**
     * Remembers the new denials in {@code observed}, and returns that state with the gaps of the remembered denials added. A state without
     * topic configs is returned unchanged.
     *
     * @param wantedTopics the own topics that the observation was about, including those whose configs were not requested
     */
    ClusterState recordDenialsAndAddGaps(ClusterState observed, List<String> wantedTopics) {
        List<Gap> gaps = new ArrayList<>(observed.topicConfigs().gaps());
        for (String topic : wantedTopics) {
            Optional.ofNullable(denialsByTopic.get(topic)).ifPresent(gaps::add);
            // A failed login also causes a DENIED gap, but says nothing about the ACLs.
            gaps.stream()
                    .filter(gap -> gap.category() == Gap.Category.DENIED
                            && !FailedLogins.isFailedLogin(gap)
                            && gap.subject().equals(Gap.topicConfigsSubject(topic)))
                    .forEach(gap -> denialsByTopic.put(topic, gap));
        }
        return observed.topicConfigs()
                .value()
                .filter(_ -> !denialsByTopic.isEmpty())
                .map(configs -> observed.toBuilder()
                        .topicConfigs(Observed.of(configs, gaps))
                        .build())
                .orElse(observed);
    }

    /**
     * Forgets each denial that the authorized operations do not confirm, so that the topic's configs may be requested again. Either the
     * operations include DESCRIBE_CONFIGS, or they lack even DESCRIBE. The latter means that the operations were not reported, so only a
     * new request can reveal a grant.
     */
    void forgetUnconfirmedDenials(Map<String, Set<AclOperation>> authorized) {
        denialsByTopic.keySet().removeIf(topic -> {
            Set<AclOperation> allowed = authorized.getOrDefault(topic, Set.of());
            return allowed.contains(AclOperation.DESCRIBE_CONFIGS) || !allowed.contains(AclOperation.DESCRIBE);
        });
    }
}
