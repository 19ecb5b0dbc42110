// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan.internal;

import static io.quorate.upgrade.internal.AuthorizerSettings.ALLOW_EVERYONE;
import static io.quorate.upgrade.internal.AuthorizerSettings.ANONYMOUS;
import static io.quorate.upgrade.internal.AuthorizerSettings.AUTHORIZER;
import static io.quorate.upgrade.internal.AuthorizerSettings.SUPER_USERS;

import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.config.OpenControllerListeners;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.AuthorizerSettings;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.NodeSettings;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightFinding.Severity;
import io.quorate.upgrade.plan.internal.Observations;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Checks that the controllers give clients without a login no more rights than the brokers do. Brokers
 * forward admin requests with the client's principal, so after the copy the controllers' settings decide what such a client may change.
 */
public final class AnonymousAccessCheck {
    private static final String GUIDE = "docs/zookeeper-to-kraft.md#clients-without-a-login";
    private static final String REMEDY_BEFORE_START =
            "Require a login on the controllers' listener with MigrationRequest.Builder.listener, name that user instead of "
                    + ANONYMOUS + " in the controllers' super.users, and give them the brokers' " + ALLOW_EVERYONE
                    + ". A firewall at the controllers does not help, because brokers forward the requests. See "
                    + GUIDE
                    + ".";
    private static final String REMEDY_IF_UNREADABLE = "Look at super.users in each broker's file. If all of them list "
            + ANONYMOUS + ", nobody gains rights, so override this check. Otherwise, do the following. ";
    private static final String REMEDY_AFTER_START =
            "Keep untrusted clients away from the broker listeners without a login, and review your ACLs. Do not just remove "
                    + ANONYMOUS + " from running controllers, because the nodes may depend on it: follow " + GUIDE
                    + ".";

    private final List<NodeSettings> brokers;
    private final MigrationRequest request;
    private final Map<String, String> controller;
    private final boolean isBeforeControllersRun;

    public AnonymousAccessCheck(
            Map<Integer, NodeSettings> brokers, MigrationRequest request, Optional<MigrationPhase> phase) {
        this.brokers = List.copyOf(brokers.values());
        this.request = request;
        this.controller = new MigrationSettings(request, brokers)
                .controller(request.controllers().keySet().iterator().next())
                .set();
        this.isBeforeControllersRun = phase.equals(Optional.of(MigrationPhase.ZOOKEEPER));
    }

    public Optional<PreflightFinding> finding() {
        return gainOfAnonymousClients().or(this::openControllerListener);
    }

    /** Whether the finding rests only on {@code super.users} that cannot be read, and that probably list {@code User:ANONYMOUS}. */
    public boolean isGainDoubtful() {
        List<NodeSettings> gaining = brokersWhoseClientsGain();
        return !gaining.isEmpty() && gaining.stream().allMatch(this::isAnonymousProbablySuperUser);
    }

    private List<NodeSettings> brokersWhoseClientsGain() {
        return brokers.stream()
                .filter(broker -> !listenersWithoutLogin(broker).isEmpty()
                        && causeOfGain(broker).isPresent())
                .toList();
    }

    private Optional<PreflightFinding> gainOfAnonymousClients() {
        Set<String> listeners = new TreeSet<>();
        Set<String> causes = new TreeSet<>();
        for (NodeSettings broker : brokersWhoseClientsGain()) {
            listeners.addAll(listenersWithoutLogin(broker));
            causeOfGain(broker).ifPresent(causes::add);
        }
        if (causes.isEmpty()) {
            return Optional.empty();
        }
        List<String> saw = new ArrayList<>(causes);
        saw.add("so anyone who connects without a login to broker "
                + Text.plural(listeners.size(), "listener ", "listeners ") + Text.and(listeners) + " acts as "
                + ANONYMOUS
                + " at the controllers, and may be able to change ACLs and configs or delete topics");
        if (!isBeforeControllersRun) {
            return Optional.of(warning(saw, REMEDY_AFTER_START));
        }
        // Controllers that run cannot get a login by a restart, so only this first phase has a simple way forward.
        return Optional.of(new PreflightFinding(
                PreflightCheck.ANONYMOUS_ACCESS,
                Severity.FAILED,
                Observations.plain(saw),
                isGainDoubtful() ? REMEDY_IF_UNREADABLE + REMEDY_BEFORE_START : REMEDY_BEFORE_START,
                Optional.ofNullable(request.overrides().get(PreflightCheck.ANONYMOUS_ACCESS))));
    }

    /** Describes why the controllers would give {@code User:ANONYMOUS} more than this broker does; empty if they would not. */
    private Optional<String> causeOfGain(NodeSettings broker) {
        if (broker.value(AUTHORIZER).isEmpty()
                || AuthorizerSettings.listsAnonymous(broker.value(SUPER_USERS).orElse(""))) {
            return Optional.empty();
        }
        if (controller.containsKey(AUTHORIZER) && controllerValue(AUTHORIZER).isEmpty()) {
            return Optional.of("the brokers enforce ACLs, but the controllers have no authorizer");
        }
        String onBrokers = isUnreadable(broker, SUPER_USERS)
                ? ", and the brokers' super.users could not be read"
                : ", but not of the brokers";
        if (AuthorizerSettings.listsAnonymous(controllerValue(SUPER_USERS))) {
            return Optional.of(ANONYMOUS + " is a super user of the controllers" + onBrokers);
        }
        if (Boolean.parseBoolean(controllerValue(ALLOW_EVERYONE))) {
            boolean mayBeSameOnBroker = isUnreadable(broker, ALLOW_EVERYONE)
                    || Boolean.parseBoolean(broker.value(ALLOW_EVERYONE).orElse(""));
            return mayBeSameOnBroker
                    ? Optional.empty()
                    : Optional.of(ALLOW_EVERYONE + " is true on the controllers, but not on the brokers");
        }
        // The list may be in the controllers' own files, or behind a config provider.
        boolean isListUnknown =
                !controller.containsKey(SUPER_USERS) || BrokerKeys.hasVariable(controllerValue(SUPER_USERS));
        return isListUnknown && request.protocol().equalsIgnoreCase("PLAINTEXT")
                ? Optional.of("with a PLAINTEXT listener, " + ANONYMOUS + " has to be a super user of the controllers"
                        + onBrokers)
                : Optional.empty();
    }

    /**
     * Brokers that replicate without a login need rights for {@code User:ANONYMOUS}. Unless they allow everyone, the usual source of those
     * is their {@code super.users}.
     */
    private boolean isAnonymousProbablySuperUser(NodeSettings broker) {
        return isUnreadable(broker, SUPER_USERS)
                && !broker.inFile().contains(ALLOW_EVERYONE)
                && listenersWithoutLogin(broker)
                        .contains(controllerValue("inter.broker.listener.name").toUpperCase(Locale.ROOT));
    }

    private Optional<PreflightFinding> openControllerListener() {
        Set<String> open = OpenControllerListeners.find(
                Stream.concat(brokers.stream().map(NodeSettings::values), Stream.of(controller))
                        .toList());
        if (open.isEmpty()) {
            return Optional.empty();
        }
        String remedy = isBeforeControllersRun
                ? "Let only the cluster's nodes reach that port with a firewall, or require a login there as in"
                        + " docs/zookeeper-to-kraft.md#a-secured-cluster."
                : OpenControllerListeners.REMEDY + " after the finalization.";
        return Optional.of(warning(List.of(OpenControllerListeners.describe(open)), remedy));
    }

    private String controllerValue(String key) {
        return controller.getOrDefault(key, "").strip();
    }

    private static List<String> listenersWithoutLogin(NodeSettings broker) {
        return OpenControllerListeners.brokerListenersWithoutLogin(broker.values());
    }

    private static boolean isUnreadable(NodeSettings broker, String key) {
        return broker.inFile().contains(key) && !broker.values().containsKey(key);
    }

    private static PreflightFinding warning(List<String> saw, String remedy) {
        return new PreflightFinding(
                PreflightCheck.ANONYMOUS_ACCESS, Severity.WARNING, Observations.plain(saw), remedy, Optional.empty());
    }
}
