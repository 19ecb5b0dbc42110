// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.NearestName;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.ChangeResult;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists, sets and deletes SCRAM credentials for {@link AccessOperations}. {@link PasswordGuard} decides which changes are refused. */
final class Passwords {
    /** The limits of Kafka's {@code ScramMechanism}; the lower one is the default of its tools. */
    private static final int MIN_ITERATIONS = 4096;

    private static final int MAX_ITERATIONS = 16384;
    private static final Duration SEEN_WITHIN = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(Passwords.class);

    private final AdminCalls calls;
    private final Time time;
    private final PasswordGuard guard;

    Passwords(AdminCalls calls, Time time, PasswordGuard guard) {
        this.calls = calls;
        this.time = time;
        this.guard = guard;
    }

    SortedMap<String, List<ScramCredentialInfo>> users() {
        SortedMap<String, List<ScramCredentialInfo>> users = new TreeMap<>();
        calls.access()
                .describeScramUsers()
                .get()
                .forEach((name, user) -> users.put(name, List.copyOf(user.credentialInfos())));
        return users;
    }

    /** Returns the users that have a password of the mechanism, each with its iteration count. */
    private static Map<String, Integer> iterationsByUser(
            Map<String, List<ScramCredentialInfo>> users, ScramMechanism mechanism) {
        Map<String, Integer> holders = new TreeMap<>();
        users.forEach((name, credentials) -> credentials.stream()
                .filter(credential -> credential.mechanism() == mechanism)
                .forEach(credential -> holders.put(name, credential.iterations())));
        return holders;
    }

    ChangeResult set(
            String user, ScramMechanism mechanism, Optional<Integer> wanted, String password, boolean consent) {
        String subject = validateAndDescribe(user, mechanism);
        require(
                !user.startsWith("User:") && user.equals(user.strip()),
                "a user name without 'User:' or surrounding spaces, found '" + user + "'");
        require(!password.isEmpty(), "a password, found an empty one");
        require(
                !password.endsWith("\n") && !password.endsWith("\r"),
                "a password without a trailing line break; strip it if it was read from a file");
        wanted.ifPresent(number -> require(
                number >= MIN_ITERATIONS && number <= MAX_ITERATIONS,
                "from " + MIN_ITERATIONS + " to " + MAX_ITERATIONS + " iterations, found " + number));
        Map<String, Integer> holders;
        try {
            holders = iterationsByUser(users(), mechanism);
        } catch (KafkaException e) {
            return AccessOutcomes.refused("set " + subject, unreadable(user, e));
        }
        Optional<Integer> before = Optional.ofNullable(holders.get(user));
        Optional<String> objection = before.isEmpty() || consent
                ? Optional.empty()
                : guard.againstReplacing(user, holders.keySet(), () -> brokersMayUse(mechanism, readBrokerConfigs()));
        if (objection.isPresent()) {
            return AccessOutcomes.refused("replace " + subject, Reason.needsConsent(principal(user), objection.get()));
        }
        int iterations = wanted.or(() -> before).orElse(MIN_ITERATIONS);
        var upsertion =
                new UserScramCredentialUpsertion(user, new ScramCredentialInfo(mechanism, iterations), password);
        try {
            // No read shows which password is stored, and repeating the write is harmless.
            AdminCalls.writeAndRecheck(() -> calls.access().alterScramCredential(upsertion), () -> Recheck.NOT_APPLIED);
        } catch (KafkaException e) {
            return AccessOutcomes.failed("set " + subject, principal(user), e);
        }
        String done = (before.isEmpty() ? "Created " : "Replaced ") + subject;
        LOG.info("{}", done);
        // With the same iteration count, a read cannot show the change. A caller that has replaced its own password may
        // also be unable to read.
        return before.equals(Optional.of(iterations))
                ? ChangeResult.made(principal(user), done + ".")
                : awaitConfirmation(done, user, mechanism, Optional.of(iterations));
    }

    ChangeResult delete(String user, ScramMechanism mechanism, boolean consent) {
        String subject = validateAndDescribe(user, mechanism);
        String what = "delete " + subject;
        Map<String, List<ScramCredentialInfo>> users;
        try {
            users = users();
        } catch (KafkaException e) {
            return AccessOutcomes.refused(what, unreadable(user, e));
        }
        Set<String> holders = iterationsByUser(users, mechanism).keySet();
        if (!holders.contains(user)) {
            return AccessOutcomes.refused(
                    what,
                    Reason.of(
                            ResourceNotFoundException.class,
                            principal(user),
                            "it does not exist"
                                    + NearestName.find(user, holders)
                                            .map(meant -> "; did you mean " + meant + "?")
                                            .orElse("")));
        }
        Optional<Reason> objection = guard.againstDeleting(user, users.keySet())
                .map(text -> Reason.of(Problem.Kind.UNSAFE, principal(user), text))
                .or(() -> consent
                        ? Optional.empty()
                        : risksOfDeleting(mechanism, holders).map(text -> Reason.needsConsent(principal(user), text)));
        if (objection.isPresent()) {
            return AccessOutcomes.refused(what, objection.get());
        }
        try {
            AdminCalls.writeAndRecheck(
                    () -> calls.access().alterScramCredential(new UserScramCredentialDeletion(user, mechanism)),
                    () -> Recheck.appliedIf(
                            !iterationsByUser(users(), mechanism).containsKey(user)));
        } catch (KafkaException e) {
            return AccessOutcomes.failed(what, principal(user), e);
        }
        LOG.info("Deleted {}", subject);
        String others = users.getOrDefault(user, List.of()).stream()
                .filter(other -> other.mechanism() != mechanism)
                .map(other -> " (it can still log in with " + other.mechanism().mechanismName() + ")")
                .collect(Collectors.joining());
        return awaitConfirmation("Deleted " + subject + others, user, mechanism, Optional.empty());
    }

    /** Names both risks if both apply, because one consent accepts them together. */
    private Optional<String> risksOfDeleting(ScramMechanism mechanism, Set<String> holders) {
        List<Config> brokerConfigs = readBrokerConfigs();
        Optional<String> toOtherUsers = holders.size() > 1
                ? FirstSnapshot.intervalNotReached(calls, brokerConfigs).map(PasswordGuard::objectionInYoungCluster)
                : Optional.empty();
        Optional<String> toBrokers =
                guard.objectionIfBrokersMayUseIt(holders, () -> brokersMayUse(mechanism, brokerConfigs));
        return Stream.concat(toOtherUsers.stream(), toBrokers.stream())
                .reduce((first, second) -> first + "; also, " + second);
    }

    private static Reason unreadable(String user, KafkaException error) {
        Reason problem = AdminErrors.problem(principal(user), error);
        return problem.kind() == Problem.Kind.UNSUPPORTED
                ? problem.withMessage(
                        "this needs the SCRAM API (Kafka 2.7 or later, 3.5 with KRaft): " + problem.message())
                : problem;
    }

    private static Subject principal(String user) {
        return new Subject.Principal("User:" + user);
    }

    /** Polls until two reads in a row show the iteration count, or no credential if {@code iterations} is empty. */
    private ChangeResult awaitConfirmation(
            String done, String user, ScramMechanism mechanism, Optional<Integer> iterations) {
        Supplier<String> doubt = () -> {
            try {
                return iterations.equals(Optional.ofNullable(
                                iterationsByUser(users(), mechanism).get(user)))
                        ? ""
                        : "they still report the previous state";
            } catch (KafkaException e) {
                return AdminErrors.reason(e);
            }
        };
        String last = Poller.every(Duration.ofMillis(100), time)
                .timeout(SEEN_WITHIN)
                .inARow(2)
                .until("the SCRAM credential of " + user, doubt, String::isEmpty)
                .last();
        return last.isEmpty()
                ? ChangeResult.made(principal(user), done + ".")
                : AccessOutcomes.unconfirmed(
                        principal(user),
                        done + ", but brokers did not confirm it within " + SEEN_WITHIN.toSeconds() + " s: " + last);
    }

    /**
     * Whether nodes may log in to each other with the mechanism. False only if brokers report their mechanisms, and none reports this one.
     */
    private static boolean brokersMayUse(ScramMechanism mechanism, List<Config> brokerConfigs) {
        List<String> used = brokerConfigs.stream()
                .flatMap(config -> Stream.of(
                                "sasl.mechanism.inter.broker.protocol", "sasl.mechanism.controller.protocol")
                        .flatMap(key -> Optional.ofNullable(config.get(key)).map(ConfigEntry::value).stream()))
                .toList();
        return used.isEmpty() || used.stream().anyMatch(mechanism.mechanismName()::equalsIgnoreCase);
    }

    /** Leaves out the brokers whose configs cannot be read. */
    private List<Config> readBrokerConfigs() {
        List<Config> configs = new ArrayList<>();
        try {
            List<Integer> brokers = calls.cluster().describe().get().nodes().stream()
                    .map(Node::id)
                    .toList();
            calls.configs()
                    .describe(brokers, ConfigCalls::brokerResource, (nodeId, config) -> config)
                    .forEachValueCollectingGaps(Subject.Broker::new, (nodeId, config) -> configs.add(config));
        } catch (KafkaException _) {
            return List.of();
        }
        return configs;
    }

    private static String validateAndDescribe(String user, ScramMechanism mechanism) {
        require(!user.isBlank(), "a user name, found a blank one");
        require(mechanism != ScramMechanism.UNKNOWN, "SCRAM_SHA_256 or SCRAM_SHA_512, found UNKNOWN");
        return "the " + mechanism.mechanismName() + " password of user " + user;
    }

    private static void require(boolean condition, String expected) {
        if (!condition) {
            throw new IllegalArgumentException("Expected " + expected);
        }
    }
}
