// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import io.quorate.topology.QuorumKind;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradeRequest;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

record MoveToTls(
        String plaintext,
        QuorumKind quorum,
        Map<Integer, NodeRole> roles,
        BiFunction<Integer, String, String> address) {
    UpgradeRequest.Builder addListeners(String keystore, String truststore) {
        return listeners(plaintext, "SSL", "CONTROLLER", "CONTROLLER_SSL")
                .change(set(Map.of(
                        "listener.security.protocol.map",
                        plaintext + ":PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT,CONTROLLER_SSL:SSL",
                        "controller.listener.names",
                        "CONTROLLER,CONTROLLER_SSL",
                        "ssl.keystore.type",
                        "PEM",
                        "ssl.keystore.location",
                        keystore,
                        "ssl.truststore.type",
                        "PEM",
                        "ssl.truststore.location",
                        truststore)));
    }

    UpgradeRequest.Builder switchBrokers() {
        Set<Integer> brokers = nodes(NodeRole::isBroker).collect(Collectors.toSet());
        return UpgradeRequest.restart()
                .onlyNodes(brokers)
                .change(set(Map.of("inter.broker.listener.name", "SSL"), "security.inter.broker.protocol"));
    }

    UpgradeRequest.Builder switchControllers() {
        boolean isStatic = quorum == QuorumKind.STATIC;
        String voters = "controller.quorum.voters";
        String servers = "controller.quorum.bootstrap.servers";
        String addresses = nodes(NodeRole::isController)
                .map(node -> (isStatic ? node + "@" : "") + address.apply(node, "CONTROLLER_SSL"))
                .collect(Collectors.joining(","));
        Map<String, String> values = Map.of(
                "controller.listener.names", "CONTROLLER_SSL,CONTROLLER", isStatic ? voters : servers, addresses);
        return UpgradeRequest.restart().change(set(values, isStatic ? servers : voters));
    }

    UpgradeRequest.Builder removePlaintext() {
        return listeners("SSL", "CONTROLLER_SSL").change(set(Map.of("controller.listener.names", "CONTROLLER_SSL")));
    }

    static UpgradeRequest.Builder setting(String key, String value) {
        return UpgradeRequest.restart().change(ConfigChange.setting(key, value));
    }

    static void run(Upgrades upgrades, UpgradeRequest.Builder step) {
        UpgradePlan plan = upgrades.plan(step.build());
        System.out.println(plan.describe());
        var result = upgrades.start(plan).await(Duration.ofHours(2));
        System.out.println(result.describe());
        result.requireSuccess();
    }

    private UpgradeRequest.Builder listeners(String... names) {
        UpgradeRequest.Builder request = UpgradeRequest.restart();
        roles.forEach((node, role) -> {
            String own = Stream.of(names)
                    .filter(name -> name.startsWith("CONTROLLER") ? role.isController() : role.isBroker())
                    .map(name -> name + "://" + address.apply(node, name))
                    .collect(Collectors.joining(","));
            request.change(node, set(Map.of("listeners", own, "advertised.listeners", own)));
        });
        return request;
    }

    private Stream<Integer> nodes(Predicate<NodeRole> role) {
        return roles.keySet().stream().filter(node -> role.test(roles.get(node)));
    }

    private static ConfigChange set(Map<String, String> values, String... removed) {
        return ConfigChange.of(values, Set.of(removed));
    }
}
