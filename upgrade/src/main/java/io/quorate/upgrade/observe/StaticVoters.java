// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.observe;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Endpoint;
import io.quorate.internal.config.NodeListeners;
import io.quorate.internal.config.VoterEntry;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads the controllers' endpoints from the brokers' {@code controller.quorum.voters}. Before 3.9 the quorum does not report them. {@link
 * UpgradeObserver} uses it.
 */
final class StaticVoters {
    private StaticVoters() {}

    static Map<Integer, Endpoint> of(ClusterState state) {
        Map<Integer, Endpoint> found = new TreeMap<>();
        for (ConfigSet configs : state.brokerConfigs().orElse(Map.of()).values()) {
            found.putAll(
                    VoterEntry.endpoints(configs.value(NodeListeners.VOTERS).orElse("")));
        }
        return found;
    }
}
