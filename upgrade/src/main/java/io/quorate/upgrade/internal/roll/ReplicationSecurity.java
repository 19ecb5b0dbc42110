// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import static io.quorate.upgrade.plan.internal.BrokerListeners.PROTOCOLS;

import io.quorate.cluster.Observed;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.BrokerListeners;
import io.quorate.upgrade.plan.internal.Changes;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** How followers connect to a restarted broker, from the values of its file. Without access to those, nothing counts as secured. */
record ReplicationSecurity(RunContext context, Roll roll, int leader, Map<String, Optional<String>> file) {

    private static final String LISTENER = "inter.broker.listener.name";
    private static final String PROTOCOL = "security.inter.broker.protocol";

    private static final String MECHANISM = "sasl.mechanism.inter.broker.protocol";
    private static final String AUTHORIZER = "authorizer.class.name";
    private static final String MAX_LAG = "replica.lag.time.max.ms";
    private static final Pattern WRONG_PASSWORD = Pattern.compile("invalid credentials|Invalid username or password");

    private static final Pattern ACCESS_KEY = Pattern.compile(
            "ssl\\.|sasl\\.|listener|advertised|security|authorizer|super\\.users|\\.acl\\.|principal|max\\.connection");

    /** How long a shrunk ISR may take to reach the metadata. */
    static final Duration PROPAGATION = Duration.ofSeconds(3);

    static ReplicationSecurity of(RunContext context, Roll roll, int leader) {
        return new ReplicationSecurity(
                context,
                roll,
                leader,
                NextStartCheck.loaded(
                        context, leader, Set.of(LISTENER, PROTOCOL, PROTOCOLS, MECHANISM, AUTHORIZER, MAX_LAG)));
    }

    private Optional<String> value(String key) {
        return file.getOrDefault(key, Optional.empty())
                .map(text -> text.replace(" ", "").toUpperCase(Locale.ROOT))
                .filter(text -> !text.isEmpty());
    }

    private String protocol() {
        String listener = value(LISTENER).or(() -> value(PROTOCOL)).orElse("PLAINTEXT");
        return BrokerListeners.parse(value(PROTOCOLS).orElse(""))
                .getOrDefault(listener, listener)
                .replace(":", "");
    }

    boolean isSecured() {
        return !protocol().equals("PLAINTEXT") || value(AUTHORIZER).isPresent();
    }

    Duration maxLag() {
        return Duration.ofMillis(value(MAX_LAG)
                .filter(text -> text.matches("\\d{1,12}"))
                .map(Long::valueOf)
                .orElse(30_000L));
    }

    /**
     * The brokers that may still have a password which this one rejects. When their password is replaced, only their own restarts end that,
     * and those must come before they leave its ISRs.
     */
    private List<Integer> withOldLogin() {
        boolean hasPassword =
                protocol().startsWith("SASL") && value(MECHANISM).orElse("").matches("PLAIN|SCRAM.*");
        return context.plan().brokerIds().stream()
                .filter(node -> hasPassword && node != leader)
                .filter(node -> !context.journal()
                        .isDone(
                                Action.TURN,
                                RunJournal.restartKey(roll.purpose().name(), node)))
                .toList();
    }

    boolean changesOnlyLogin() {
        return !withOldLogin().isEmpty()
                && !changedKeys().isEmpty()
                && changedKeys().stream().allMatch(ReplicationSecurity::isLogin);
    }

    /** A password can also change in a file. If no log tells, that is assumed unless the roll changes only other settings. */
    boolean rejectsOldLogins(Set<Integer> followers) {
        return withOldLogin().stream().filter(followers::contains).limit(1).anyMatch(follower -> fetchErrors(follower)
                .map(lines -> !lines.isEmpty()
                        && WRONG_PASSWORD.matcher(lines.get(lines.size() - 1)).find())
                .orElseGet(() ->
                        changedKeys().isEmpty() || changedKeys().stream().anyMatch(ReplicationSecurity::isLogin)));
    }

    /** The leader looks for lagging followers twice within {@code replica.lag.time.max.ms}. */
    Duration shrinkTime() {
        return maxLag().multipliedBy(3).dividedBy(2).plus(PROPAGATION);
    }

    /** Whether the roll changes the release, or a setting that decides whether followers can connect. */
    boolean mayAffectFollowers() {
        return context.plan().request().target().isPresent()
                || changedKeys().stream().anyMatch(ACCESS_KEY.asPredicate());
    }

    private Set<String> changedKeys() {
        return Changes.keys(context.update().ownChange(context, leader, roll));
    }

    private static boolean isLogin(String key) {
        return key.endsWith("sasl.jaas.config");
    }

    /** What a follower's fetcher has logged about this leader, newest last; empty if its log cannot be read. */
    Optional<List<String>> fetchErrors(int follower) {
        return RunContext.ifKnown(() -> context.lifecycle().loggedErrors(follower))
                .flatMap(Observed::value)
                .map(lines -> lines.stream()
                        .filter(line -> line.contains("leaderId=" + leader + ","))
                        .toList());
    }
}
