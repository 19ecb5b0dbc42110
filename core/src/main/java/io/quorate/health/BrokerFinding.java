// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.internal.remedy.DiskRemedies;
import io.quorate.internal.remedy.LostNodeRemedies;
import io.quorate.internal.text.Text;
import java.time.Duration;
import java.util.List;

/**
 * Health findings about brokers.
 *
 * <p>To distinguish a controlled shutdown from a crash, the health check looks at when a fenced broker last fetched the metadata log. A
 * broker that shuts down keeps fetching until it is fenced. A broker that crashes stops fetching a whole session timeout before it is
 * fenced. The difference is visible only briefly: to recognize a shutdown, a health monitor must poll within half of
 * {@code broker.session.timeout.ms} after the shutdown.
 *
 * <p>A broker is reported as missing even if it is only restarting. If the cluster uses ZooKeeper or is older than Kafka 4.0, a broker that
 * is down is reported as "not registered".
 */
public sealed interface BrokerFinding extends HealthFinding
        permits BrokerFinding.BrokersMissing,
                BrokerFinding.BrokersSilent,
                BrokerFinding.StaleRegistrations,
                RacksMissing {
    /**
     * A broker that should be online but is not.
     *
     * @param nodeId the broker id
     * @param state its observed state
     */
    record Missing(int nodeId, Absence state) {
        @Override
        public String toString() {
            return "broker " + nodeId + " is " + state.words;
        }
    }

    /** The observed state of a broker that is not online. */
    enum Absence {
        /** The broker is registered but fenced. It is presumed dead, because nothing indicates that it is starting or was shut down. */
        FENCED("fenced"),
        /** The broker was shut down rather than killed: it fetched the metadata log until it was fenced. */
        SHUT_DOWN("shut down"),
        /** The broker is fenced but fetching the metadata log: it is either starting, or it was shut down in the last few seconds. */
        STARTING("starting or shutting down"),
        /** The cluster does not list the broker, although the broker hosts replicas or the {@link HealthPolicy} expects it. */
        NOT_REGISTERED("not registered");

        private final String words;

        Absence(String words) {
            this.words = words;
        }
    }

    /**
     * Brokers that should be online are offline.
     *
     * @param brokers the missing brokers, ordered by node id
     * @param tolerated how many brokers may be down before the finding is critical
     */
    record BrokersMissing(List<Missing> brokers, int tolerated) implements BrokerFinding {
        /** Copies the brokers. */
        public BrokersMissing {
            brokers = List.copyOf(brokers);
        }

        @Override
        public String id() {
            return "brokers-missing";
        }

        @Override
        public HealthSeverity severity() {
            return brokers.size() > tolerated ? HealthSeverity.CRITICAL : HealthSeverity.WARNING;
        }

        @Override
        public String message() {
            return Text.count(brokers.size(), "broker is", "brokers are") + " offline: " + Text.list(brokers) + ".";
        }

        @Override
        public String producerImpact() {
            return "Blocked on partitions with too few replicas left; the partition findings list them.";
        }

        @Override
        public String consumerImpact() {
            return "Blocked on partitions with no replica left.";
        }

        @Override
        public String remedy() {
            boolean restarting = brokers.stream()
                    .allMatch(broker -> broker.state() == Absence.SHUT_DOWN || broker.state() == Absence.STARTING);
            return (restarting
                            ? "If a restart is in progress, wait for it and restart no other broker; otherwise start"
                            : "Start")
                    + " the brokers. " + DiskRemedies.BEFORE_START + " " + LostNodeRemedies.REMOVE_BROKER;
        }
    }

    /**
     * Brokers are listed as online but have stopped fetching the metadata log: they have just crashed, are hung, or are disconnected. The
     * broker list reflects this only after {@code broker.session.timeout.ms} (9 s by default).
     *
     * @param brokers the broker ids
     * @param longest the longest time since one of these brokers was last caught up with the metadata log
     */
    record BrokersSilent(List<Integer> brokers, Duration longest) implements BrokerFinding {
        /** Copies the brokers. */
        public BrokersSilent {
            brokers = List.copyOf(brokers);
        }

        @Override
        public String id() {
            return "brokers-silent";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.WARNING;
        }

        @Override
        public String message() {
            return FindingPhrases.countWithExamples(brokers, "broker is", "brokers are") + " listed as online but "
                    + Text.plural(brokers.size(), "has", "have") + " not caught up with the metadata log for up to "
                    + Text.duration(longest) + ".";
        }

        @Override
        public String producerImpact() {
            return "Blocked on the partitions that these brokers lead, until a new leader is elected.";
        }

        @Override
        public String consumerImpact() {
            return producerImpact();
        }

        @Override
        public String remedy() {
            return "Check whether the process is running, hung (SIGSTOP, a full garbage collection, a failed disk)"
                    + " or disconnected from the controllers; restart it if it is hung. "
                    + LostNodeRemedies.REMOVE_BROKER;
        }
    }

    /**
     * Some brokers host no replicas and have been fenced for a long time, but are still registered. Kafka can therefore still place new
     * partitions on these brokers.
     *
     * @param brokers the broker ids
     * @param after how long a broker must be fenced to be reported
     */
    record StaleRegistrations(List<Integer> brokers, Duration after) implements BrokerFinding {
        /** Copies the brokers. */
        public StaleRegistrations {
            brokers = List.copyOf(brokers);
        }

        @Override
        public String id() {
            return "stale-registrations";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.WARNING;
        }

        @Override
        public String message() {
            return FindingPhrases.countWithExamples(brokers, "broker has", "brokers have")
                    + " been fenced for more than " + Text.duration(after) + " and "
                    + Text.plural(brokers.size(), "hosts", "host") + " no replicas.";
        }

        @Override
        public String producerImpact() {
            return "New topics may get replicas on these brokers and be under-replicated from the start.";
        }

        @Override
        public String consumerImpact() {
            return "Unaffected.";
        }

        @Override
        public String remedy() {
            return "Unregister the brokers (Reassignments.unregister in quorate-reassignment).";
        }
    }
}
