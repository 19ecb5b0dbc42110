// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.Observed;
import io.quorate.internal.config.NodeListeners;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.FileValues;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Describes how followers connect to a broker: whether that connection is secured, whether the roll's change can break it, and how long the
 * broker takes to drop followers that cannot fetch.
 *
 * <p>{@link FollowerCheck} uses it after a restart to decide how long to wait and whether a revert may help, and {@link PreStopCheck} to
 * decide when a broker with lost followers is due for a repair. It also recognizes a change of the brokers' password, which would otherwise
 * look like a broken broker.
 *
 * @param context the run
 * @param roll the roll that restarts the broker
 * @param leader the broker that the followers fetch from
 * @param fileSettings the relevant settings in that broker's file. If they are unknown, nothing counts as secured
 */
record ReplicationSecurity(RunContext context, Roll roll, int leader, FileValues fileSettings) {

    private static final String INTER_BROKER_LISTENER = "inter.broker.listener.name";
    private static final String INTER_BROKER_PROTOCOL = "security.inter.broker.protocol";

    private static final String INTER_BROKER_MECHANISM = "sasl.mechanism.inter.broker.protocol";
    private static final String AUTHORIZER = "authorizer.class.name";
    private static final String MAX_LAG = "replica.lag.time.max.ms";
    private static final Pattern WRONG_PASSWORD = Pattern.compile("invalid credentials|Invalid username or password");

    /** Matches the settings that can decide whether followers may connect and fetch. */
    private static final Pattern ACCESS_KEY = Pattern.compile(
            "ssl\\.|sasl\\.|listener|advertised|security|authorizer|super\\.users|\\.acl\\.|principal|max\\.connection");

    /** How long a shrunk ISR may take to reach the metadata. */
    static final Duration ISR_PROPAGATION_TIME = Duration.ofSeconds(3);

    /** Reads the settings from the running broker. */
    static ReplicationSecurity read(RunContext context, Roll roll, int leader) {
        return new ReplicationSecurity(
                context,
                roll,
                leader,
                NextStartCheck.readLoadedSettings(
                        context,
                        leader,
                        Set.of(
                                INTER_BROKER_LISTENER,
                                INTER_BROKER_PROTOCOL,
                                NodeListeners.PROTOCOL_MAP,
                                INTER_BROKER_MECHANISM,
                                AUTHORIZER,
                                MAX_LAG)));
    }

    private Optional<String> normalizedValue(String key) {
        return fileSettings
                .valueIfSet(key)
                .map(text -> text.replace(" ", "").toUpperCase(Locale.ROOT))
                .filter(text -> !text.isEmpty());
    }

    private String interBrokerProtocol() {
        NodeListeners listeners = new NodeListeners(this::normalizedValue);
        return listeners.protocol(listeners.interBrokerName()).orElse(listeners.interBrokerName());
    }

    boolean isSecured() {
        return !interBrokerProtocol().equals("PLAINTEXT")
                || normalizedValue(AUTHORIZER).isPresent();
    }

    Duration maxLag() {
        return Duration.ofMillis(normalizedValue(MAX_LAG)
                .filter(text -> text.matches("\\d{1,12}"))
                .map(Long::valueOf)
                .orElse(30_000L));
    }

    /**
     * The other brokers that this roll has not restarted yet, if brokers log in with a password (PLAIN or SCRAM). When the password is
     * replaced, the leader may reject them until their own restarts, and those must come before they leave its ISRs.
     */
    private List<Integer> brokersThatMayHaveOldPassword() {
        boolean hasPassword = interBrokerProtocol().startsWith("SASL")
                && normalizedValue(INTER_BROKER_MECHANISM).orElse("").matches("PLAIN|SCRAM.*");
        return context.plan().brokerIds().stream()
                .filter(node -> hasPassword && node != leader)
                .filter(node ->
                        !context.journal().node(node).restart(roll.purpose()).isDone())
                .toList();
    }

    /** Whether the only settings that the roll changes on the leader are JAAS configs, and other brokers may still have the old password. */
    boolean isOnlyPasswordChange() {
        return !brokersThatMayHaveOldPassword().isEmpty()
                && !changedKeys().isEmpty()
                && changedKeys().stream().allMatch(ReplicationSecurity::isJaasConfigKey);
    }

    /**
     * Whether the leader seems to reject these followers only because they still have the old password. That can happen without a requested
     * change, because a password can also change in a file.
     *
     * <p>The last fetch error of one follower that is not restarted yet decides. If its log cannot be read, the answer is yes, unless the
     * roll changes settings and none of them is a JAAS config.
     */
    boolean mayRejectOldPasswords(Set<Integer> followers) {
        return brokersThatMayHaveOldPassword().stream()
                .filter(followers::contains)
                .limit(1)
                .anyMatch(follower -> fetchErrors(follower)
                        .map(lines -> !lines.isEmpty()
                                && WRONG_PASSWORD.matcher(lines.getLast()).find())
                        .orElseGet(() -> changedKeys().isEmpty()
                                || changedKeys().stream().anyMatch(ReplicationSecurity::isJaasConfigKey)));
    }

    /**
     * The longest time until the metadata shows that a follower which cannot fetch has left the ISR: 48 s by default. The leader looks for
     * lagging followers twice within {@code replica.lag.time.max.ms}, so it drops one after at most 1.5 times that.
     */
    Duration isrShrinkTime() {
        return maxLag().multipliedBy(3).dividedBy(2).plus(ISR_PROPAGATION_TIME);
    }

    /** Whether the run changes the release, or the roll changes a setting that decides whether followers can connect. */
    boolean mayAffectFollowers() {
        return context.plan().request().target().isPresent()
                || changedKeys().stream().anyMatch(ACCESS_KEY.asPredicate());
    }

    private Set<String> changedKeys() {
        return Changes.keys(context.nodeUpdate().settingsChangedByRoll(context, leader, roll));
    }

    private static boolean isJaasConfigKey(String key) {
        return key.endsWith("sasl.jaas.config");
    }

    /** What a follower's fetcher has logged about this leader, newest last; empty if its log cannot be read. */
    Optional<List<String>> fetchErrors(int follower) {
        return RunContext.readIfLifecycleHasNode(() -> context.lifecycle().loggedErrors(follower))
                .flatMap(Observed::value)
                .map(lines -> lines.stream()
                        .filter(line -> line.contains("leaderId=" + leader + ","))
                        .toList());
    }
}
