// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.Gap;
import io.quorate.internal.gap.FailedLogins;
import io.quorate.internal.gap.ZooKeeperMode;
import io.quorate.internal.text.Text;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Findings (results of a health check) about cluster state that could not be read. */
public sealed interface SightFinding extends HealthFinding {
    /**
     * No broker of the cluster answered.
     *
     * @param gap the cause of the failure
     */
    record Unreachable(Gap gap) implements SightFinding {
        @Override
        public String id() {
            return "cluster-unreachable";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.CRITICAL;
        }

        @Override
        public String message() {
            return gap.diagnosis()
                    .map(found -> "Cannot connect. " + found.summary())
                    .orElse((FailedLogins.isFailedLogin(gap) ? "The login failed (" : "No broker responded (")
                            + gap.category() + ": " + gap.cause() + ").");
        }

        @Override
        public String producerImpact() {
            return "Blocked, if the cluster is unreachable for them too.";
        }

        @Override
        public String consumerImpact() {
            return producerImpact();
        }

        @Override
        public String remedy() {
            return gap.diagnosis()
                    .map(Gap.Diagnosis::remedy)
                    .orElse(
                            FailedLogins.isFailedLogin(gap)
                                    ? FailedLogins.REMEDY_SENTENCES
                                    : "Check that the brokers are running, and that their disks are not full. Then check"
                                            + " bootstrap.servers, the security settings and the network from this host.");
        }
    }

    /**
     * Some state could not be read, or was not requested.
     *
     * @param gaps the missing state
     * @param status the effect of the missing state on the result: the health check reports this status or a worse one
     */
    record NotObserved(List<Gap> gaps, HealthStatus status) implements SightFinding {
        /** Copies the gaps. */
        public NotObserved {
            gaps = List.copyOf(gaps);
        }

        @Override
        public String id() {
            return "not-observed";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.WARNING;
        }

        @Override
        public String message() {
            return "Could not read: "
                    + Text.list(gaps.stream()
                            .map(gap -> FindingPhrases.truncate(
                                    gap.withDiagnosis(Optional.empty()).describe()))
                            .toList())
                    + "."
                    + diagnoses().map(found -> " " + found.summary()).distinct().collect(Collectors.joining());
        }

        private Stream<Gap.Diagnosis> diagnoses() {
            return gaps.stream().flatMap(gap -> gap.diagnosis().stream());
        }

        @Override
        public String producerImpact() {
            return FindingPhrases.UNKNOWN;
        }

        @Override
        public String consumerImpact() {
            return FindingPhrases.UNKNOWN;
        }

        @Override
        public String remedy() {
            return gaps.stream()
                    .map(gap -> gap.diagnosis()
                            .map(Gap.Diagnosis::remedy)
                            .orElseGet(() -> FailedLogins.isFailedLogin(gap)
                                    ? FailedLogins.REMEDY_SENTENCES
                                    : remedy(gap.category())))
                    .distinct()
                    .collect(Collectors.joining(" "));
        }

        private static String remedy(Gap.Category kind) {
            return switch (kind) {
                case DENIED ->
                    "DENIED: grant DESCRIBE and DESCRIBE_CONFIGS on the cluster and the topics; for transactions,"
                            + " also READ on the topics and DESCRIBE on the transactional ids. To check only the topics that"
                            + " this principal may describe, use visibleTopicsOnly() in the HealthPolicy.";
                case UNREACHABLE ->
                    "UNREACHABLE: check the broker that did not respond, or ZooKeeper if the cause names it.";
                case NOT_ASKED ->
                    "NOT_ASKED: observe that section, or exclude it with ignoring(...) in the HealthPolicy (except brokers and topics).";
                case UNSUPPORTED, VANISHED, FAILED -> "Check again. If the error stays, read the broker's log.";
            };
        }
    }

    /**
     * Some state is never available on this cluster: the Kafka release does not report it, kafka-clients is too old to request it, or the
     * health check's settings ({@link HealthPolicy}) exclude it.
     *
     * <p>This finding also lists topic configs that the principal is not authorized to read, as long as the check can do without them. The
     * check needs a topic's {@code min.insync.replicas} config once a replica of that topic is out of sync. The unreadable configs are then
     * reported as {@link NotObserved} instead, unless the policy ignores them.
     *
     * @param gaps the unavailable state
     * @param severity the severity of the finding, which is a warning if the health status depends on any of the unavailable state
     */
    record NotVisible(List<Gap> gaps, HealthSeverity severity) implements SightFinding {
        /** Copies the gaps. */
        public NotVisible {
            gaps = List.copyOf(gaps);
        }

        @Override
        public String id() {
            return "not-visible";
        }

        @Override
        public String message() {
            return Text.printable("Not available on this cluster: "
                    + Text.list(gaps.stream()
                            .map(gap -> gap.subject() + " (" + (gap.needsNewerClient() ? gap.cause() : gap.category())
                                    + ")")
                            .toList())
                    + ".");
        }

        @Override
        public String producerImpact() {
            return FindingPhrases.UNKNOWN;
        }

        @Override
        public String consumerImpact() {
            return FindingPhrases.UNKNOWN;
        }

        @Override
        public String remedy() {
            String orClient =
                    gaps.stream().anyMatch(Gap::needsNewerClient) ? ", or kafka-clients where the finding says so" : "";
            List<Gap> unsupported = gaps.stream()
                    .filter(gap -> gap.category() == Gap.Category.UNSUPPORTED)
                    .toList();
            String action = severity == HealthSeverity.INFO
                    ? "No action is needed."
                    : "If the quorum or topic configs are expected to be unavailable, pass QUORUM or TOPIC_CONFIGS to"
                            + " ignoring(...) in the HealthPolicy.";
            if (unsupported.contains(ZooKeeperMode.ZOOKEEPER_NOT_CHECKED)) {
                return (severity == HealthSeverity.INFO ? "" : action + " ")
                        + "Monitor ZooKeeper separately, because no Kafka release reports its state."
                        + (unsupported.size() == 1
                                ? ""
                                : " The other UNSUPPORTED parts need newer brokers" + orClient
                                        + ". Kafka 4 requires the migration to KRaft.");
            }
            return unsupported.isEmpty()
                    ? action
                    : action + " To read what is UNSUPPORTED, upgrade the brokers" + orClient + ".";
        }
    }
}
