// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.observe;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Endpoint;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the controllers' endpoints from the brokers' {@code controller.quorum.voters}. Before 3.9 the quorum does not report them. {@link
 * UpgradeObserver} uses it.
 */
final class StaticVoters {
    private static final Pattern VOTER = Pattern.compile("(\\d{1,9})@\\[?([^,@\\]]+)]?:(\\d{1,5})");

    private StaticVoters() {}

    static Map<Integer, Endpoint> of(ClusterState state) {
        Map<Integer, Endpoint> found = new TreeMap<>();
        for (ConfigSet configs : state.brokerConfigs().orElse(Map.of()).values()) {
            Matcher voters =
                    VOTER.matcher(configs.value("controller.quorum.voters").orElse(""));
            while (voters.find()) {
                found.put(
                        Integer.parseInt(voters.group(1)),
                        new Endpoint(voters.group(2), Integer.parseInt(voters.group(3))));
            }
        }
        return found;
    }
}
