// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.internal.planning.ClaimWarning;
import io.quorate.internal.remedy.DiskRemedies;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.plan.HostFacts;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.Traffic;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.Observations;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import io.quorate.upgrade.version.ReleaseTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The preflight checks of what surrounds Kafka: the hosts' Java ({@code JAVA}), disks ({@code DISK}), consumer groups and transactions
 * ({@code GROUPS}), old clients ({@code CLIENTS}), the present load ({@code TRAFFIC}), and what cannot be verified ({@code ASSUMPTIONS}).
 * It also warns, under {@code NODES}, of claims that would hold up the run: markers by which other tools announce that they are working on
 * the cluster.
 *
 * <p>{@link Preflight} runs them for every plan. Without them, a run could stop a node that cannot start the target release with its Java,
 * or move to a release that rejects clients which are still in use.
 */
final class SurroundingsChecks {
    private static final ReleaseLine KAFKA_4 = new ReleaseLine(4, 0);
    private static final ReleaseLine FIRST_LINE_THAT_NEEDS_ZOOKEEPER_3_5 = new ReleaseLine(3, 6);
    private static final ReleaseLine FIRST_LINE_THAT_COUNTS_OLD_CLIENTS = new ReleaseLine(3, 7);
    /** A log dir is reported as nearly full if less than this fraction of its space is free. */
    private static final double MIN_FREE_FRACTION = 0.05;
    /** Traffic is reported as unusually high if the recent produce rate exceeds the earlier one by more than this factor. */
    private static final double HIGH_TRAFFIC_FACTOR = 1.5;

    private final UpgradeSurvey survey;
    private final Optional<KafkaVersion> target;

    SurroundingsChecks(UpgradeSurvey survey, Optional<KafkaVersion> target) {
        this.survey = survey;
        this.target = target;
    }

    void check(Findings findings, ReleaseTable table) {
        target.flatMap(to -> NewerRelease.factsForPlanning(table, to))
                .ifPresent(facts -> checkJava(findings, facts.line(), facts.java()));
        checkDisks(findings);
        checkGroups(findings);
        if (upgradeCrosses(KAFKA_4)) {
            checkOldClients(findings);
        }
        checkTraffic(findings);
        addAssumptions(findings);
        ClaimWarning.describeClaimObstacle(survey.state(), claim -> true, "The run stops no node")
                .ifPresent(text -> findings.addWarning(PreflightCheck.NODES, List.of(Observations.plain(text)), ""));
    }

    /**
     * The {@code JAVA} check. A node that would start with too old a Java makes the plan impossible. An unknown Java version is a warning,
     * but only if the target needs Java 17 or later (Kafka 4.0 raised the minimum from 8 to 17) and some node is not known to run Kafka 4.0
     * or later already.
     */
    private void checkJava(Findings findings, ReleaseLine targetLine, int requiredJava) {
        List<String> tooOld = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (int node : new TreeMap<>(survey.versions()).keySet()) {
            HostFacts host = survey.hosts().get(node);
            Optional<Integer> javaVersion =
                    host == null ? Optional.empty() : host.java().value();
            if (javaVersion.isEmpty()) {
                unknown.add("the Java version of node " + node + " is unknown");
            } else if (javaVersion.get() < requiredJava
                    && host != null
                    && !host.java().isComplete()) {
                // This is only the Java of the running process. The next start may use a newer one.
                unknown.add("node " + node + " runs Java " + javaVersion.get()
                        + ", and the Java of its next start is unknown");
            } else if (javaVersion.get() < requiredJava) {
                tooOld.add("node " + node + " starts with Java " + javaVersion.get());
            }
        }
        boolean allNodesRunKafka4OrLater = survey.versions().values().stream()
                .allMatch(version ->
                        version.line().map(line -> line.isAtLeast(KAFKA_4)).orElse(false));
        if (!tooOld.isEmpty()) {
            findings.addImpossible(
                    PreflightCheck.JAVA,
                    Observations.plain(tooOld),
                    targetLine + " needs Java " + requiredJava + ". Install it first.");
        } else if (unknown.isEmpty() || allNodesRunKafka4OrLater || requiredJava < 17) {
            findings.addPassed(PreflightCheck.JAVA, targetLine + " needs Java " + requiredJava);
        } else {
            findings.addWarning(
                    PreflightCheck.JAVA,
                    Observations.plain(unknown),
                    "Make sure that Java is version " + requiredJava + " or newer.");
        }
    }

    private void checkDisks(Findings findings) {
        List<String> failedDirs = new ArrayList<>();
        List<Observation> warnings =
                new ArrayList<>(Findings.describeGaps(survey.state().logDirs()));
        new TreeMap<>(survey.state().logDirs().orElse(Map.of())).forEach((node, dirs) -> {
            for (LogDir dir : dirs) {
                dir.problem()
                        .ifPresent(problem -> failedDirs.add("broker " + node + ", " + dir.path() + ": " + problem));
                dir.space()
                        .filter(space -> space.usableBytes() < space.totalBytes() * MIN_FREE_FRACTION)
                        .ifPresent(space -> warnings.add(Observations.plain(
                                "broker " + node + ", " + dir.path() + ": " + Text.bytes(space.usableBytes()) + " of "
                                        + Text.bytes(space.totalBytes()) + " free")));
            }
        });
        if (failedDirs.isEmpty()) {
            findings.addWarningOrPassed(
                    PreflightCheck.DISK,
                    warnings,
                    "A broker shuts down if its disk fills up while it catches up. Free up space first.");
        } else {
            findings.addFailed(PreflightCheck.DISK, Observations.plain(failedDirs), DiskRemedies.FAILED_LOG_DIR);
        }
    }

    /**
     * The {@code GROUPS} check, which never blocks the plan. It warns of hanging transactions and of unexpected gaps. An expected gap is
     * only a note.
     */
    private void checkGroups(Findings findings) {
        List<Observation> observations = new ArrayList<>(Findings.describeGaps(survey.groups()));
        observations.addAll(Findings.describeGaps(survey.hangingTransactions()));
        observations.addAll(Observations.plain(survey.hangingTransactions().orElse(List.of())));
        if (observations.isEmpty()) {
            findings.addPassed(
                    PreflightCheck.GROUPS,
                    Text.count(survey.groups().orElse(java.util.Set.of()).size(), "consumer group")
                            + ", no hanging transactions");
            return;
        }
        List<String> remedies = new ArrayList<>();
        if (!survey.groups().isComplete()) {
            remedies.add("Offsets of groups that cannot be read are not verified.");
        }
        boolean hasHangingTransactions =
                !survey.hangingTransactions().orElse(List.of()).isEmpty();
        if (hasHangingTransactions) {
            remedies.add("Abort hanging transactions with Quorate.transactionChanges().");
        } else if (!survey.hangingTransactions().isComplete()) {
            remedies.add("From Kafka 3.0 on, Quorate.transactions() can check open transactions.");
        }
        if (hasHangingTransactions || hasUnexpectedGroupGap()) {
            findings.addWarning(PreflightCheck.GROUPS, observations, String.join(" ", remedies));
        } else {
            findings.addNote(PreflightCheck.GROUPS, observations, String.join(" ", remedies));
        }
    }

    /**
     * Whether groups or transactions could not be read for a reason that deserves a warning. Two gaps are expected: the release does not
     * report the data, or a plain restart is denied access, since a restart needs no ACL on groups.
     */
    private boolean hasUnexpectedGroupGap() {
        return Stream.concat(survey.groups().gaps().stream(), survey.hangingTransactions().gaps().stream())
                .anyMatch(gap -> gap.category() == Gap.Category.DENIED
                        ? target.isPresent()
                        : gap.category() != Gap.Category.UNSUPPORTED);
    }

    /** Whether the upgrade takes a node from an older or unknown release to the given minor release or a later one. */
    private boolean upgradeCrosses(ReleaseLine boundary) {
        return target.filter(to -> to.line().isAtLeast(boundary)).isPresent()
                && survey.versions().values().stream()
                        .map(DetectedVersion::line)
                        .anyMatch(line -> line.isEmpty() || !line.get().isAtLeast(boundary));
    }

    /**
     * The {@code CLIENTS} check, for an upgrade from below 4.0 to 4.0 or later. It fails if a node has received requests that 4.0 does not
     * support, and warns of nodes for which that is unknown. It uses a node's list of old clients if there is one, and otherwise its count
     * of deprecated requests.
     */
    private void checkOldClients(Findings findings) {
        List<String> oldClients = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (int node : new TreeMap<>(survey.versions()).keySet()) {
            Optional<List<String>> clients =
                    Optional.ofNullable(survey.oldClients().get(node)).flatMap(Observed::value);
            HostFacts host = survey.hosts().get(node);
            Optional<Double> deprecatedRequests =
                    host == null ? Optional.empty() : host.deprecatedRequests().value();
            if (clients.isPresent() && clients.get().isEmpty() && !countsOldClients(node)) {
                // An empty list proves nothing if the release does not record old clients.
                unknown.add("node " + node + " does not count clients older than 2.1: only 3.7 and newer do");
            } else if (clients.isPresent()) {
                clients.get().forEach(client -> oldClients.add("node " + node + ": " + client));
            } else if (deprecatedRequests.isEmpty()) {
                unknown.add("node " + node + " does not report whether it has clients older than 2.1");
            } else if (deprecatedRequests.get() > 0) {
                oldClients.add("node " + node + " received "
                        + Text.count(deprecatedRequests.get().longValue(), "deprecated request") + " since it started");
            }
        }
        String remedy = "Kafka 4.0 does not support clients older than 2.1 (KIP-896): upgrade them"
                + " first. To find their addresses, set the brokers' logger"
                + " kafka.request.logger to INFO: since 3.9.1 it logs only requests from such"
                + " clients. Older brokers need DEBUG, which logs every request. The metric"
                + " kafka.network:type=RequestMetrics,name=DeprecatedRequestsPerSec,* counts them.";
        if (oldClients.isEmpty()) {
            findings.addWarningOrPassed(PreflightCheck.CLIENTS, Observations.plain(unknown), remedy);
        } else {
            findings.addFailed(PreflightCheck.CLIENTS, Observations.plain(oldClients), remedy);
        }
    }

    private boolean countsOldClients(int node) {
        return Optional.ofNullable(survey.versions().get(node))
                .flatMap(DetectedVersion::line)
                .filter(line -> line.isAtLeast(FIRST_LINE_THAT_COUNTS_OLD_CLIENTS))
                .isPresent();
    }

    private void checkTraffic(Findings findings) {
        Observed<Traffic> observedTraffic = survey.traffic();
        List<Observation> observations = new ArrayList<>(Findings.describeGaps(observedTraffic));
        observedTraffic
                .value()
                .filter(traffic -> traffic.recordsPerSecondNow() >= 1)
                .filter(traffic ->
                        traffic.recordsPerSecondNow() > HIGH_TRAFFIC_FACTOR * traffic.recordsPerSecondBefore())
                .ifPresent(traffic -> observations.add(Observations.plain(String.format(
                        java.util.Locale.ROOT,
                        "%.0f records/s over the last %d min, %.0f records/s over the %d min before",
                        traffic.recordsPerSecondNow(),
                        traffic.now().toMinutes(),
                        traffic.recordsPerSecondBefore(),
                        traffic.before().toMinutes()))));
        findings.addWarningOrPassed(
                PreflightCheck.TRAFFIC, observations, "Traffic may be higher than usual; consider a quieter time.");
    }

    /**
     * Lists what the operator must verify. That is a warning if the upgrade brings a new requirement (ZooKeeper, Log4j), otherwise a note.
     */
    private void addAssumptions(Findings findings) {
        List<Observation> observations = new ArrayList<>();
        observations.add(Observations.plain("producers with acks=1 or acks=0 may lose records whenever"
                + " a leader stops, and Quorate cannot detect them"));
        observations.add(Observations.plain("make sure that clients list more than one broker in bootstrap.servers"));
        boolean needsNewerZooKeeper =
                survey.era() == Era.ZOOKEEPER && upgradeCrosses(FIRST_LINE_THAT_NEEDS_ZOOKEEPER_3_5);
        if (needsNewerZooKeeper) {
            observations.add(Observations.plain(
                    "the ZooKeeper servers are 3.5 or newer, which Kafka 3.6 and newer need (KIP-902)"));
        }
        if (upgradeCrosses(KAFKA_4)) {
            observations.add(Observations.plain("you do not rely on a custom log4j.properties (see"
                    + " KAFKA_LOG4J_OPTS): 4.0 and newer use Log4j 2, which supports such"
                    + " files only partly. Convert it, or use config/log4j2.yaml"));
        }
        String remedy = "Only records acknowledged with acks=all are guaranteed to survive.";
        if (needsNewerZooKeeper || upgradeCrosses(KAFKA_4)) {
            findings.addWarning(PreflightCheck.ASSUMPTIONS, observations, remedy);
        } else {
            findings.addNote(PreflightCheck.ASSUMPTIONS, observations, remedy);
        }
    }
}
