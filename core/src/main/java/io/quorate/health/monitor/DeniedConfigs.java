// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.FailedLogins;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Remembers the topics whose configs were denied, for as long as their authorized operations confirm it. An authorizer logs each denied
 * request, but not the check of those operations. Used by one thread.
 */
final class DeniedConfigs {
    private final Map<String, Gap> denied = new TreeMap<>();

    boolean mayAsk(String topic) {
        return !denied.containsKey(topic);
    }

    /** Adds the gaps of the wanted topics that were not asked, and notes new denials. */
    ClusterState complete(ClusterState read, List<String> wanted) {
        List<Gap> gaps = new ArrayList<>(read.topicConfigs().gaps());
        for (String topic : wanted) {
            Optional.ofNullable(denied.get(topic)).ifPresent(gaps::add);
            gaps.stream()
                    .filter(gap -> gap.kind() == Gap.Kind.DENIED
                            && !FailedLogins.caused(gap)
                            && gap.subject().equals(Gap.topicConfigsSubject(topic)))
                    .forEach(gap -> denied.put(topic, gap));
        }
        return read.topicConfigs()
                .value()
                .filter(any -> !denied.isEmpty())
                .map(configs -> read.toBuilder()
                        .topicConfigs(Observed.of(configs, gaps))
                        .build())
                .orElse(read);
    }

    /** Without DESCRIBE, the operations were not reported, so only a new request can show a grant. */
    void update(Map<String, Set<AclOperation>> authorized) {
        denied.keySet().removeIf(topic -> {
            Set<AclOperation> allowed = authorized.getOrDefault(topic, Set.of());
            return allowed.contains(AclOperation.DESCRIBE_CONFIGS) || !allowed.contains(AclOperation.DESCRIBE);
        });
    }
}
