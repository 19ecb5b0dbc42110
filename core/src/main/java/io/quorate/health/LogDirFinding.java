// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.internal.remedy.DiskRemedies;
import io.quorate.internal.text.Text;
import java.util.List;
import java.util.Optional;

/** Health findings about log dirs. */
public sealed interface LogDirFinding extends HealthFinding {
    /**
     * A log dir of a broker.
     *
     * @param nodeId the broker
     * @param path the path on the broker
     */
    record Place(int nodeId, String path) {
        @Override
        public String toString() {
            return "broker " + nodeId + ": " + FindingPhrases.truncate(path);
        }
    }

    /**
     * Log dirs have failed. Their replicas are offline until the broker is restarted with a disk that works.
     *
     * @param logDirs the failed log dirs
     * @param problem the error that the broker reports for the first of them
     */
    record Failed(List<Place> logDirs, String problem) implements LogDirFinding {
        /** Copies the log dirs. */
        public Failed {
            logDirs = List.copyOf(logDirs);
        }

        @Override
        public String id() {
            return "log-dirs-failed";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.CRITICAL;
        }

        @Override
        public String message() {
            return FindingPhrases.countWithExamples(logDirs, "log dir has", "log dirs have") + " failed: "
                    + FindingPhrases.truncate(problem) + ".";
        }

        @Override
        public String producerImpact() {
            return "Blocked on partitions with too few replicas elsewhere; the partition findings list them.";
        }

        @Override
        public String consumerImpact() {
            return "Blocked on partitions with no replica elsewhere.";
        }

        @Override
        public String remedy() {
            return DiskRemedies.FAILED_LOG_DIR
                    + " Meanwhile, ReassignmentGoal.repairLogDirs() restores the replicas on brokers that have none of the partition.";
        }
    }

    /**
     * The free space of a log dir.
     *
     * @param place the log dir
     * @param usable the usable fraction of its volume, 0 to 1
     * @param usableBytes the usable space in bytes
     */
    record Fill(Place place, double usable, long usableBytes) {
        @Override
        public String toString() {
            return place + " has " + FindingPhrases.percent(usable) + " free (" + Text.bytes(usableBytes) + ")";
        }
    }

    /**
     * Log dirs are low on disk space. For the fullest log dir, {@link #remedy()} suggests a kind of reassignment that would free space, and
     * {@link #message()} names the largest topics. {@code message()} also reports how much of the volume is used by data other than the replicas
     * in that log dir. This other data includes indexes, the metadata log, and other log dirs on the same volume. It also includes replicas
     * that are being deleted, and replicas that are being copied from another log dir.
     *
     * @param logDirs the affected log dirs, the fullest first
     * @param severity critical if one of them is almost full
     * @param fullest those details; without them, {@code message()} reports only the free space, and {@code remedy()} gives general advice
     */
    record Filling(List<Fill> logDirs, HealthSeverity severity, Optional<Explanation> fullest)
            implements LogDirFinding {
        /** Copies the log dirs. */
        public Filling {
            logDirs = List.copyOf(logDirs);
        }

        /**
         * What a health check has found out about the fullest log dir.
         *
         * @param contents a sentence on what takes up its volume
         * @param goal a sentence on the reassignment that would free space
         * @param tiered advice for its topics with tiered storage, if it has any
         */
        public record Explanation(String contents, String goal, Optional<String> tiered) {}

        @Override
        public String id() {
            return "log-dirs-filling";
        }

        @Override
        public String message() {
            return Text.count(logDirs.size(), "log dir is", "log dirs are") + " low on disk space: "
                    + Text.list(logDirs) + "."
                    + fullest.map(disk -> " " + disk.contents()).orElse("");
        }

        @Override
        public String producerImpact() {
            return "At risk: a full log dir fails, and a broker shuts down when all its log dirs have failed.";
        }

        @Override
        public String consumerImpact() {
            return producerImpact();
        }

        @Override
        public String remedy() {
            return fullest.map(Explanation::goal).orElse("Plan ReassignmentGoal.relieveDisks.") + " "
                    + DiskRemedies.FREE_SPACE
                    + fullest.flatMap(Explanation::tiered)
                            .map(text -> " " + text)
                            .orElse("");
        }
    }

    /**
     * Log dirs are cordoned: no new replica is put there (KIP-1066).
     *
     * @param logDirs the cordoned log dirs
     */
    record Cordoned(List<Place> logDirs) implements LogDirFinding {
        /** Copies the log dirs. */
        public Cordoned {
            logDirs = List.copyOf(logDirs);
        }

        @Override
        public String id() {
            return "log-dirs-cordoned";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.INFO;
        }

        @Override
        public String message() {
            return FindingPhrases.countWithExamples(logDirs, "log dir is", "log dirs are") + " cordoned.";
        }

        @Override
        public String producerImpact() {
            return "Unaffected, as long as enough other log dirs accept new replicas.";
        }

        @Override
        public String consumerImpact() {
            return "Unaffected.";
        }

        @Override
        public String remedy() {
            return "Remove them from cordoned.log.dirs when the maintenance is done, and before you remove one from log.dirs.";
        }
    }
}
