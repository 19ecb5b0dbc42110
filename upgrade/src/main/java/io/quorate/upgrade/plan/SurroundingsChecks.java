// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.internal.ClaimWarning;
import io.quorate.internal.DiskRemedies;
import io.quorate.internal.text.Text;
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

/** The checks of what is around Kafka: Java, disks, clients, groups, the time of day. */
final class SurroundingsChecks {
    private static final ReleaseLine FOUR = new ReleaseLine(4, 0);
    private static final ReleaseLine NEWER_ZOOKEEPER = new ReleaseLine(3, 6);
    private static final ReleaseLine COUNTS_OLD_CLIENTS = new ReleaseLine(3, 7);
    private static final double FULL = 0.05;
    private static final double BUSIER = 1.5;

    private final UpgradeSurvey survey;
    private final Optional<KafkaVersion> target;

    SurroundingsChecks(UpgradeSurvey survey, Optional<KafkaVersion> target) {
        this.survey = survey;
        this.target = target;
    }

    void check(Findings findings, ReleaseTable table) {
        target.flatMap(to -> NewerRelease.plannedLike(table, to))
                .ifPresent(facts -> java(findings, facts.line(), facts.java()));
        disk(findings);
        groups(findings);
        if (crosses(FOUR)) {
            clients(findings);
        }
        traffic(findings);
        assumptions(findings);
        ClaimWarning.of(survey.state(), claim -> true, "The run stops no node")
                .ifPresent(text -> findings.warning(PreflightCheck.NODES, List.of(text), ""));
    }

    private void java(Findings findings, ReleaseLine to, int needed) {
        List<String> old = new ArrayList<>();
        List<String> unseen = new ArrayList<>();
        for (int node : new TreeMap<>(survey.versions()).keySet()) {
            HostFacts host = survey.hosts().get(node);
            Optional<Integer> java =
                    host == null ? Optional.empty() : host.java().value();
            if (java.isEmpty()) {
                unseen.add("the Java version of node " + node + " is unknown");
            } else if (java.get() < needed && host != null && !host.java().isComplete()) {
                unseen.add("node " + node + " runs Java " + java.get() + ", and the Java of its next start is unknown");
            } else if (java.get() < needed) {
                old.add("node " + node + " starts with Java " + java.get());
            }
        }
        boolean runsAlready = survey.versions().values().stream()
                .allMatch(version ->
                        version.line().map(line -> line.isAtLeast(FOUR)).orElse(false));
        if (!old.isEmpty()) {
            findings.impossible(PreflightCheck.JAVA, old, to + " needs Java " + needed + ". Install it first.");
        } else if (unseen.isEmpty() || runsAlready || needed < 17) {
            findings.passed(PreflightCheck.JAVA, to + " needs Java " + needed);
        } else {
            findings.warning(PreflightCheck.JAVA, unseen, "Make sure that Java is version " + needed + " or newer.");
        }
    }

    private void disk(Findings findings) {
        List<String> broken = new ArrayList<>();
        List<String> full = new ArrayList<>(Findings.unseen(survey.state().logDirs()));
        new TreeMap<>(survey.state().logDirs().orElse(Map.of())).forEach((node, dirs) -> {
            for (LogDir dir : dirs) {
                dir.problem().ifPresent(problem -> broken.add("broker " + node + ", " + dir.path() + ": " + problem));
                dir.space()
                        .filter(space -> space.usableBytes() < space.totalBytes() * FULL)
                        .ifPresent(space -> full.add("broker " + node + ", " + dir.path() + ": "
                                + Text.bytes(space.usableBytes()) + " of " + Text.bytes(space.totalBytes()) + " free"));
            }
        });
        if (broken.isEmpty()) {
            findings.warningIfAny(
                    PreflightCheck.DISK,
                    full,
                    "A broker shuts down if its disk fills up while it catches up. Free up space first.");
        } else {
            findings.failed(PreflightCheck.DISK, broken, DiskRemedies.FAILED);
        }
    }

    private void groups(Findings findings) {
        List<String> saw = new ArrayList<>(Findings.unseen(survey.groups()));
        saw.addAll(Findings.unseen(survey.hangingTransactions()));
        saw.addAll(survey.hangingTransactions().orElse(List.of()));
        if (saw.isEmpty()) {
            findings.passed(
                    PreflightCheck.GROUPS,
                    Text.count(survey.groups().orElse(java.util.Set.of()).size(), "consumer group")
                            + ", no hanging transactions");
            return;
        }
        List<String> remedies = new ArrayList<>();
        if (!survey.groups().isComplete()) {
            remedies.add("Offsets of groups that cannot be read are not verified.");
        }
        boolean hangs = !survey.hangingTransactions().orElse(List.of()).isEmpty();
        if (hangs) {
            remedies.add("Abort hanging transactions with Quorate.transactionChanges().");
        } else if (!survey.hangingTransactions().isComplete()) {
            remedies.add("From Kafka 3.0 on, Quorate.transactions() can check open transactions.");
        }
        if (hangs || hasUnexpectedGroupGap()) {
            findings.warning(PreflightCheck.GROUPS, saw, String.join(" ", remedies));
        } else {
            findings.note(PreflightCheck.GROUPS, saw, String.join(" ", remedies));
        }
    }

    /** Nobody can read what the release does not report, and a restart needs no ACL on groups. */
    private boolean hasUnexpectedGroupGap() {
        return Stream.concat(survey.groups().gaps().stream(), survey.hangingTransactions().gaps().stream())
                .anyMatch(
                        gap -> gap.kind() == Gap.Kind.DENIED ? target.isPresent() : gap.kind() != Gap.Kind.UNSUPPORTED);
    }

    /** Whether the upgrade takes a node from an older or unknown release to this line or beyond. */
    private boolean crosses(ReleaseLine first) {
        return target.filter(to -> to.line().isAtLeast(first)).isPresent()
                && survey.versions().values().stream()
                        .map(DetectedVersion::line)
                        .anyMatch(line -> line.isEmpty() || !line.get().isAtLeast(first));
    }

    private void clients(Findings findings) {
        List<String> old = new ArrayList<>();
        List<String> unseen = new ArrayList<>();
        for (int node : new TreeMap<>(survey.versions()).keySet()) {
            Optional<List<String>> clients =
                    Optional.ofNullable(survey.oldClients().get(node)).flatMap(Observed::value);
            HostFacts host = survey.hosts().get(node);
            Optional<Double> requests =
                    host == null ? Optional.empty() : host.deprecatedRequests().value();
            if (clients.isPresent() && clients.get().isEmpty() && !counts(node)) {
                unseen.add("node " + node + " does not count clients older than 2.1: only 3.7 and newer do");
            } else if (clients.isPresent()) {
                clients.get().forEach(client -> old.add("node " + node + ": " + client));
            } else if (requests.isEmpty()) {
                unseen.add("node " + node + " does not report whether it has clients older than 2.1");
            } else if (requests.get() > 0) {
                old.add("node " + node + " received "
                        + Text.count(requests.get().longValue(), "deprecated request") + " since it started");
            }
        }
        String remedy = "Kafka 4.0 does not support clients older than 2.1 (KIP-896): upgrade them"
                + " first. To find their addresses, set the brokers' logger"
                + " kafka.request.logger to INFO: since 3.9.1 it logs only requests from such"
                + " clients. Older brokers need DEBUG, which logs every request. The metric"
                + " kafka.network:type=RequestMetrics,name=DeprecatedRequestsPerSec,* counts them.";
        if (old.isEmpty()) {
            findings.warningIfAny(PreflightCheck.CLIENTS, unseen, remedy);
        } else {
            findings.failed(PreflightCheck.CLIENTS, old, remedy);
        }
    }

    private boolean counts(int node) {
        return Optional.ofNullable(survey.versions().get(node))
                .flatMap(DetectedVersion::line)
                .filter(line -> line.isAtLeast(COUNTS_OLD_CLIENTS))
                .isPresent();
    }

    private void traffic(Findings findings) {
        Observed<Traffic> section = survey.traffic();
        List<String> saw = new ArrayList<>(Findings.unseen(section));
        section.value()
                .filter(traffic -> traffic.recordsPerSecondNow() >= 1)
                .filter(traffic -> traffic.recordsPerSecondNow() > BUSIER * traffic.recordsPerSecondBefore())
                .ifPresent(traffic -> saw.add(String.format(
                        java.util.Locale.ROOT,
                        "%.0f records/s over the last %d min, %.0f records/s over the %d min before",
                        traffic.recordsPerSecondNow(),
                        traffic.now().toMinutes(),
                        traffic.recordsPerSecondBefore(),
                        traffic.before().toMinutes())));
        findings.warningIfAny(
                PreflightCheck.TRAFFIC, saw, "Traffic may be higher than usual; consider a quieter time.");
    }

    private void assumptions(Findings findings) {
        List<String> saw = new ArrayList<>();
        saw.add("producers with acks=1 or acks=0 may lose records whenever"
                + " a leader stops, and Quorate cannot detect them");
        saw.add("make sure that clients list more than one broker in bootstrap.servers");
        boolean needsNewerZooKeeper = survey.era() == Era.ZOOKEEPER && crosses(NEWER_ZOOKEEPER);
        if (needsNewerZooKeeper) {
            saw.add("the ZooKeeper servers are 3.5 or newer, which Kafka 3.6 and newer need (KIP-902)");
        }
        if (crosses(FOUR)) {
            saw.add("you do not rely on a custom log4j.properties (see"
                    + " KAFKA_LOG4J_OPTS): 4.0 and newer use Log4j 2, which supports such"
                    + " files only partly. Convert it, or use config/log4j2.yaml");
        }
        String remedy = "Only records acknowledged with acks=all are guaranteed to survive.";
        if (needsNewerZooKeeper || crosses(FOUR)) {
            findings.warning(PreflightCheck.ASSUMPTIONS, saw, remedy);
        } else {
            findings.note(PreflightCheck.ASSUMPTIONS, saw, remedy);
        }
    }
}
