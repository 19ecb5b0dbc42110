// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan.internal;

import io.quorate.cluster.Broker;
import io.quorate.cluster.Endpoint;
import io.quorate.internal.config.NodeListeners;
import io.quorate.internal.config.WrittenAddress;
import io.quorate.internal.text.Hosts;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.MigrationSurvey;
import io.quorate.upgrade.migration.plan.NodeSettings;
import io.quorate.upgrade.migration.state.BrokerMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds loopback addresses that the controllers would take over from the brokers, and that lead elsewhere on another host: that of
 * ZooKeeper, and those at which the controllers call the brokers. It compares host names and resolves none. {@link MigrationPreflight} uses
 * it.
 */
final class LoopbackAddresses {
    private static final String CONNECT = "zookeeper.connect";

    private final MigrationSurvey survey;
    private final MigrationRequest request;
    private final Map<String, String> controllerSettings;

    LoopbackAddresses(MigrationSurvey survey, MigrationRequest request) {
        this.survey = survey;
        this.request = request;
        int anyController = request.controllers().keySet().iterator().next();
        this.controllerSettings = new MigrationSettings(request, survey.settings())
                .controller(anyController)
                .set();
    }

    /** Whether every controller has a loopback address. The brokers must then be on the same host, where such addresses work. */
    boolean areAllControllersOnLoopback() {
        return controllerHosts().allMatch(Hosts::isLoopback);
    }

    /** The controllers' host names that are neither loopback nor in a listener of any broker. */
    Set<String> separateControllerHosts() {
        Set<String> hosts = new TreeSet<>(
                controllerHosts().filter(host -> !Hosts.isLoopback(host)).toList());
        survey.cluster()
                .state()
                .brokers()
                .orElse(List.of())
                .forEach(broker -> hosts.remove(hostOf(broker.endpoint().toString())));
        for (NodeSettings broker : survey.settings().values()) {
            Stream.of(NodeListeners.ADVERTISED, NodeListeners.LISTENERS)
                    .flatMap(key -> new NodeListeners(broker::value).addresses(key).values().stream())
                    .forEach(address -> hosts.remove(hostOf(address.toString())));
        }
        return hosts;
    }

    /** Describes each address with its remedy. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        String zooKeeper = controllerSettings.getOrDefault(CONNECT, "");
        // A value in the request is meant for the controllers' hosts. One reachable server is enough for a client.
        if (!request.controllerSettings().containsKey(CONNECT)
                && Stream.of(zooKeeper.replaceFirst("/.*", "").split(",", -1))
                        .allMatch(server -> Hosts.isLoopback(hostOf(server)))) {
            problems.add("the controllers would copy " + CONNECT + "=" + zooKeeper
                    + " from the brokers, and exit on a host without that ZooKeeper: set its address as the controllers"
                    + " reach it, with the same chroot, with MigrationRequest.Builder.controllerSetting");
        }
        String listener = controllerSettings
                .getOrDefault("inter.broker.listener.name", "")
                .strip()
                .toUpperCase(Locale.ROOT);
        for (int node : new TreeSet<>(survey.settings().keySet())) {
            advertisedAddress(node, listener)
                    .filter(address -> Hosts.isLoopback(hostOf(address)))
                    .ifPresent(address -> problems.add("broker " + node + " advertises " + listener + "://" + address
                            + ", so a controller on another host would take over and not reach it, which is an outage:"
                            + " first restart the broker with an address that the controllers can reach in"
                            + " advertised.listeners, and in listeners if that binds to loopback"));
        }
        return problems;
    }

    /** The address, as {@code host:port}, that the broker advertises for the listener once it is in migration mode. */
    private Optional<String> advertisedAddress(int node, String listener) {
        NodeListeners listeners = new NodeListeners(key -> valueInMigrationMode(node, key));
        return Optional.ofNullable(listeners.advertised().get(listener))
                .map(address -> withReportedHost(node, address));
    }

    /** Without a host, Kafka advertises the machine's name. The metadata shows that name if it is for the same port. */
    private String withReportedHost(int node, WrittenAddress address) {
        return survey.cluster()
                .state()
                .broker(node)
                .map(Broker::endpoint)
                .filter(endpoint -> address.host().isEmpty() && address.mayBe(endpoint))
                .map(Endpoint::toString)
                .orElse(address.toString());
    }

    private Optional<String> valueInMigrationMode(int node, String key) {
        return Optional.ofNullable(request.brokerSettings().get(key))
                .filter(value -> survey.signs().in(BrokerMode.ZOOKEEPER).contains(node))
                .or(() -> Optional.ofNullable(survey.settings().get(node)).flatMap(broker -> broker.value(key)));
    }

    private Stream<String> controllerHosts() {
        return request.controllers().values().stream().map(Endpoint::toString).map(LoopbackAddresses::hostOf);
    }

    /** The host, in lower case and without brackets, of {@code host} or {@code host:port}. */
    private static String hostOf(String address) {
        return address.strip().replaceAll(":\\d+$|[\\[\\]]", "").toLowerCase(Locale.ROOT);
    }
}
