// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.EncodedUserNames;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.ZooKeeperException;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.KafkaException;

/**
 * Stops a rollback if SCRAM users are missing in ZooKeeper after a {@link ZooKeeperSync}. {@link MigrationRollback} runs each sync through
 * this check. Without it, the rollback would restart brokers that then refuse every login, and wipe the log that still has the credentials.
 *
 * <p>A controller that replays the deletion of a user at its start, with no surviving user in its snapshot, can drop all users of that
 * mechanism ({@code ScramDelta.apply}). Once it is active, it erases them from ZooKeeper. Brokers in KRaft mode still list them, but those
 * in migration mode list what ZooKeeper has. So the users are listed before the sync, and the journal keeps some of their names until the
 * check has passed. Users that cannot be read only cause a warning.
 */
final class ScramUserCheck {

    /** The value of that intent which names its attempt to migrate. A run that continues an abandoned one is the same attempt. */
    private static final String ATTEMPT = "attempt";

    /** Kafka drops all users of a mechanism at once, so a few names are enough to notice it in a later call. */
    private static final int RECORDED_NAMES_PER_MECHANISM = 20;

    /** How long a change may be on its way to ZooKeeper or to the brokers. */
    private static final Duration PROPAGATION_TIME = Duration.ofSeconds(10);

    private record Credential(String mechanism, String user) {
        String znodePath() {
            return "/config/users/" + EncodedUserNames.encode(user);
        }
    }

    private final RunContext context;
    private final ZooKeeperNodes zooKeeper;
    private final boolean areAllBrokersInKraftMode;

    ScramUserCheck(RunContext context, ZooKeeperNodes zooKeeper, boolean areAllBrokersInKraftMode) {
        this.context = context;
        this.zooKeeper = zooKeeper;
        this.areAllBrokersInKraftMode = areAllBrokersInKraftMode;
    }

    /** Lists the users, runs the sync, and ends the run if ZooKeeper then lacks a user that was not deleted. */
    void requireUsersToSurvive(Runnable sync) {
        Optional<Set<Credential>> listed = listCredentials();
        Set<Credential> expected = new HashSet<>(listed.orElse(Set.of()));
        if (!areAllBrokersInKraftMode || listed.isEmpty()) {
            expected.addAll(recordedCredentials());
        }
        if (!expected.isEmpty()) {
            recordCredentials(expected);
        }
        sync.run();
        Set<Credential> lost = expected.isEmpty() ? Set.of() : awaitPropagationAndFindLost(expected);
        if (!lost.isEmpty()) {
            throw blockedByLoss(lost);
        }
        if (pendingCheck().isPresent()) {
            // An empty intent ends the check, because a later run does not see results.
            context.journal().recordIntent(JournalKey.SCRAM_USERS, Map.of());
        }
    }

    /**
     * Reads ZooKeeper until no credential is missing, or the propagation time is over. The last successful read decides, because a failed
     * one proves nothing. Warns if none has succeeded.
     */
    private Set<Credential> awaitPropagationAndFindLost(Set<Credential> expected) {
        List<Set<Credential>> findings = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        Supplier<Boolean> pollIsNoneLost = () -> {
            try {
                Set<Credential> lost = findLost(expected);
                findings.add(lost);
                return lost.isEmpty();
            } catch (ZooKeeperException e) {
                failures.add(String.valueOf(e.getMessage()));
                return false;
            }
        };
        if (context.poller()
                .timeout(PROPAGATION_TIME)
                .until("the SCRAM users in ZooKeeper", pollIsNoneLost, Boolean::booleanValue)
                .isMet()) {
            return Set.of();
        }
        if (findings.isEmpty()) {
            warnOfUncomparedUsers(Problem.Kind.FAILED, failures.getFirst());
            return Set.of();
        }
        return findings.getLast();
    }

    /**
     * The credentials that ZooKeeper lacks, without those that were deleted on purpose. One that the brokers no longer list counts as
     * deleted, unless its whole mechanism is gone and the list may have come from ZooKeeper.
     */
    private Set<Credential> findLost(Set<Credential> expected) {
        Set<Credential> missing = findMissingInZooKeeper(expected);
        Set<String> mechanismsWithSurvivor = expected.stream()
                .filter(credential -> !missing.contains(credential))
                .map(Credential::mechanism)
                .collect(Collectors.toSet());
        Set<Credential> possiblyDeleted = missing.stream()
                .filter(credential ->
                        areAllBrokersInKraftMode || mechanismsWithSurvivor.contains(credential.mechanism()))
                .collect(Collectors.toSet());
        if (!possiblyDeleted.isEmpty()) {
            listCredentials()
                    .ifPresent(listed -> missing.removeIf(
                            credential -> possiblyDeleted.contains(credential) && !listed.contains(credential)));
        }
        return missing;
    }

    private Set<Credential> findMissingInZooKeeper(Set<Credential> expected) {
        Set<String> paths = expected.stream().map(Credential::znodePath).collect(Collectors.toUnmodifiableSet());
        Map<String, Optional<String>> znodes = zooKeeper.readAll(paths);
        if (!znodes.keySet().containsAll(paths)) {
            warnOfUncomparedUsers(
                    Problem.Kind.UNSUPPORTED,
                    "ZooKeeper's ACLs hide znodes below /config/users, or this ZooKeeperNodes does not implement readAll");
        }
        return expected.stream()
                .filter(credential -> znodes.containsKey(credential.znodePath()))
                .filter(credential -> !znodes.getOrDefault(credential.znodePath(), Optional.empty())
                        .orElse("")
                        .contains('"' + credential.mechanism() + '"'))
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Asks a broker for the credentials. If that fails, it warns and returns empty. */
    private Optional<Set<Credential>> listCredentials() {
        try {
            Set<Credential> listed = new HashSet<>();
            context.gateway()
                    .scramMechanismsByUser()
                    .forEach((user, mechanisms) ->
                            mechanisms.forEach(mechanism -> listed.add(new Credential(mechanism, user))));
            return Optional.of(listed);
        } catch (KafkaException e) {
            warnOfUncomparedUsers(
                    AdminErrors.problem(new Subject.Cluster(), e).kind(),
                    "the brokers did not list them: " + AdminErrors.reason(e));
            return Optional.empty();
        }
    }

    /** The intent of a check that has not passed, in this run or in an abandoned one that it continues. */
    private Optional<Map<String, String>> pendingCheck() {
        return context.journal()
                .intentOfAnyRun(JournalKey.SCRAM_USERS)
                .filter(values -> attemptId().equals(values.get(ATTEMPT)));
    }

    private String attemptId() {
        return new MigrationJournal(context.journal()).savedConfigsRunId();
    }

    /** The credentials that an earlier call recorded, if its check has not passed. */
    private Set<Credential> recordedCredentials() {
        Set<Credential> recorded = new HashSet<>();
        pendingCheck().ifPresent(values -> {
            for (ScramMechanism known : ScramMechanism.values()) {
                String mechanism = known.mechanismName();
                Stream.ofNullable(values.get(mechanism))
                        .flatMap(names -> Stream.of(names.split(",", -1)))
                        .map(name -> new Credential(mechanism, URLDecoder.decode(name, StandardCharsets.UTF_8)))
                        .forEach(recorded::add);
            }
        });
        return recorded;
    }

    private void recordCredentials(Set<Credential> credentials) {
        Map<String, String> values = new TreeMap<>(Map.of(ATTEMPT, attemptId()));
        usersByMechanism(credentials)
                .forEach((mechanism, users) -> values.put(
                        mechanism,
                        users.stream()
                                .limit(RECORDED_NAMES_PER_MECHANISM)
                                .map(EncodedUserNames::encode)
                                .collect(Collectors.joining(","))));
        context.journal().recordIntent(JournalKey.SCRAM_USERS, values);
    }

    private static Map<String, Set<String>> usersByMechanism(Set<Credential> credentials) {
        Map<String, Set<String>> users = new TreeMap<>();
        credentials.forEach(credential -> users.computeIfAbsent(credential.mechanism(), mechanism -> new TreeSet<>())
                .add(credential.user()));
        return users;
    }

    private void warnOfUncomparedUsers(Problem.Kind kind, String cause) {
        context.tracker()
                .warnOfUnverified(
                        kind,
                        new Subject.Other("SCRAM users in ZooKeeper"),
                        "SCRAM users were not compared with ZooKeeper, where Kafka can erase all of them if one was deleted"
                                + " during the migration. Cause: " + Text.withoutPeriod(cause) + ".");
    }

    private static RunStoppedException blockedByLoss(Set<Credential> lost) {
        List<String> reasons = new ArrayList<>();
        reasons.add("The rollback stopped, because brokers that use ZooKeeper would refuse the logins of SCRAM users.");
        usersByMechanism(lost)
                .forEach((mechanism, users) -> reasons.add("ZooKeeper has no " + mechanism + " password for "
                        + Text.count(users.size(), "user") + ": " + Text.list(users) + "."));
        reasons.add("A controller that restarts after the deletion of one user can lose all of them, which is a bug in"
                + " Kafka. Until they are back, restart no broker and do not finalize.");
        reasons.add("First create each user that was deleted during the migration again, with a random password, and"
                + " keep it until the rollback has ended. Then set the password of each missing user again, and"
                + " repeat the call. If you lack these names or passwords, see"
                + " 'SCRAM users are gone' in docs/upgrades/recovery.md.");
        return RunStoppedException.blocked(Problem.Kind.UNSAFE, reasons);
    }
}
