// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.Claim;
import io.quorate.cluster.Observed;
import io.quorate.internal.text.Text;
import java.util.List;

/** Health findings about leftover or possibly ineffective settings, and about unfinished operations. */
public sealed interface SettingFinding extends HealthFinding
        permits BrokerConfigsIgnored,
                DefaultsIgnored,
                ExpiringCertificates,
                InternalTopicsUncreatable,
                UnreadCertificates,
                RetentionAtRisk,
                RetentionDiffers,
                RetentionOnlyDynamic,
                RetentionOverridden,
                SettingFinding.Claimed,
                SettingFinding.StaticQuorum,
                SettingFinding.ThrottlesLeftBehind,
                SettingFinding.UpgradeUnfinished {
    /**
     * Replication throttles are set and nothing is being reassigned.
     *
     * @param rates each throttle rate and where it is set, for example {@code broker 1: follower.replication.throttled.rate=1000}
     * @param topics the topics whose replicas are throttled
     */
    record ThrottlesLeftBehind(List<String> rates, List<String> topics) implements SettingFinding {
        /** Copies the lists. */
        public ThrottlesLeftBehind {
            rates = List.copyOf(rates);
            topics = List.copyOf(topics);
        }

        @Override
        public String id() {
            return "throttles-left-behind";
        }

        /** The severity is a warning only if both a rate and throttled replicas are set, because neither has an effect alone. */
        @Override
        public HealthSeverity severity() {
            return rates.isEmpty() || topics.isEmpty() ? HealthSeverity.INFO : HealthSeverity.WARNING;
        }

        @Override
        public String message() {
            return "Replication throttles are set although no reassignment is in progress. Rates: "
                    + (rates.isEmpty() ? "none" : Text.list(rates)) + "; topics: "
                    + (topics.isEmpty() ? "none" : Text.list(topics)) + ".";
        }

        @Override
        public String producerImpact() {
            return "Unaffected until a replica has to catch up: it is then throttled, and the partition stays"
                    + " under-replicated.";
        }

        @Override
        public String consumerImpact() {
            return "Unaffected.";
        }

        @Override
        public String remedy() {
            return "Delete leader.replication.throttled.rate and follower.replication.throttled.rate from the"
                    + " brokers, and the two *.replication.throttled.replicas configs from the topics (ThrottleJanitor"
                    + " in quorate-reassignment does this).";
        }
    }

    /** The metadata quorum is static, so you cannot add or remove controllers while the quorum runs. */
    record StaticQuorum() implements SettingFinding {
        @Override
        public String id() {
            return "quorum-static";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.INFO;
        }

        @Override
        public String message() {
            return "The metadata quorum is static (kraft.version 0).";
        }

        @Override
        public String producerImpact() {
            return "Unaffected.";
        }

        @Override
        public String consumerImpact() {
            return "Unaffected.";
        }

        @Override
        public String remedy() {
            return "Start a controller that lost its disk only when the others have a leader and have caught up. To add"
                    + " or replace a controller, first make the quorum dynamic with alsoFinalize(\"kraft.version\") in an"
                    + " UpgradeRequest (Kafka 4.1 or later; docs/one-to-three.md#if-your-quorum-is-static).";
        }
    }

    /**
     * The brokers support a newer {@code metadata.version} than the finalized one.
     *
     * @param finalized the level that is finalized
     * @param supported the highest level that the responding broker supports
     */
    record UpgradeUnfinished(int finalized, int supported) implements SettingFinding {
        @Override
        public String id() {
            return "upgrade-unfinished";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.INFO;
        }

        @Override
        public String message() {
            return "The finalized metadata.version is level " + finalized
                    + ", but the broker that responded supports level " + supported + ".";
        }

        @Override
        public String producerImpact() {
            return "Unaffected.";
        }

        @Override
        public String consumerImpact() {
            return "Unaffected.";
        }

        @Override
        public String remedy() {
            return "When every node runs the new version and you no longer need a rollback, finalize the upgrade"
                    + " (Upgrades.finalizeUpgrade in quorate-upgrade).";
        }
    }

    /**
     * The cluster has active claims, or its claims could not be read. A {@link io.quorate.cluster.Claim} is a marker with which a tool
     * announces that it is working on the cluster.
     *
     * @param claims the claims that are in effect
     */
    record Claimed(Observed<List<Claim>> claims) implements SettingFinding {
        @Override
        public String id() {
            return "claims";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.INFO;
        }

        @Override
        public String message() {
            return claims.value()
                    .map(all -> "Tools are at work: " + Text.clauses(all, 10) + ".")
                    .orElseGet(
                            () -> "Could not read " + claims.gaps().getFirst().describe() + ".");
        }

        @Override
        public String producerImpact() {
            return "Unaffected.";
        }

        @Override
        public String consumerImpact() {
            return "Unaffected.";
        }

        @Override
        public String remedy() {
            return claims.isComplete()
                    ? "No action needed. The claim of a dead holder expires; Claims.breakClaim ends one earlier."
                    : "Moves and restarts are refused while they cannot read claims. To repair an outage meanwhile, use Claims.ignoringUnreadable.";
        }
    }
}
