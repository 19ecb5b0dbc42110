// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.risk;

import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Set;

/**
 * The risks that come from settings that were not read: the defaults of a broker, and the file of a controller. {@link ConfigRisk} is the
 * public entry.
 *
 * <p>They need consent only if they could lose records while a partition has no leader. Otherwise they are warnings, because applications
 * must be able to change their topics during a restart, and without access to broker configs. {@link ReplicaDefaults} adds
 * the risk for records that an unread leader holds.
 */
final class UnseenSettingRules {
    private UnseenSettingRules() {}

    static List<ConfigRisk> ofUnreadDefaults(
            Topic topic, Set<Integer> readBrokers, List<ConfigRisk> known, List<ConfigRisk> worst) {
        boolean isOffline = InheritedConfigs.hasOfflinePartitionOnUnreadBroker(topic, readBrokers);
        return worst.stream()
                .filter(risk -> risk.risk() != Risk.SAFE && known.stream().noneMatch(one -> one.risk() == risk.risk()))
                .map(risk -> isOffline && risk.risk() == Risk.DATA_LOSS
                        ? new ConfigRisk(
                                risk.risk(),
                                "a partition has no live leader, and the defaults of one of its brokers are unknown (plan"
                                        + " again when it has one); in the worst case, " + risk.reason())
                        : warning("the defaults of a broker of the topic could not be read; if they differ from those"
                                + " shown, it may be that " + risk.reason()))
                .toList();
    }

    static ConfigRisk ofElectionByController(Topic topic) {
        String cause = "the controller decides on unclean elections by its own settings, not by those of the topic's"
                + " brokers, so this may turn them on";
        return topic.partitions().stream()
                .filter(Partition::isOffline)
                .findFirst()
                .map(offline -> new ConfigRisk(Risk.DATA_LOSS, cause + "; " + ConfigRules.lossByElection(offline)))
                .orElseGet(() -> warning(cause));
    }

    private static ConfigRisk warning(String reason) {
        return new ConfigRisk(Risk.SAFE, ConfigRisk.Certainty.WARNING, reason);
    }
}
