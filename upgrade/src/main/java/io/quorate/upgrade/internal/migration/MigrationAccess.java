// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.internal.text.Reasons;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.migration.plan.MigrationSurvey;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigResource;

/** What a migration reads beyond an upgrade: the signs of the given brokers, the quorum from the controllers, and ZooKeeper. */
public record MigrationAccess(
        Function<Set<Integer>, MigrationSigns> signs,
        Supplier<Observed<MetadataQuorum>> quorum,
        ZooKeeperNodes zooKeeper,
        Details details) {
    /** Reads that only the checks before a change need. */
    public interface Details {
        /** The cluster as a plan made now would see it. */
        Optional<MigrationSurvey> survey();

        /** Why the controllers' client is connected to another cluster. */
        Optional<String> otherQuorum();

        Observed<Map<String, String>> controllerConfig(int nodeId);

        Observed<Map<ConfigResource, Map<String, String>>> dynamicConfigs(Set<ConfigResource> resources);
    }

    /** For a decision that rests on one read: repeats it if a running node did not respond. */
    MigrationSigns confirmedSigns(MigrationScope scope, BrokerLifecycle lifecycle) {
        MigrationSigns first = signs.apply(scope.brokers());
        boolean missed = !first.unseen().isEmpty()
                && scope.nodes().stream()
                        .filter(node -> !first.brokers().containsKey(node)
                                && !first.controllers().containsKey(node))
                        .anyMatch(node -> !lifecycle.status(node).isStopped());
        return missed ? signs.apply(scope.brokers()) : first;
    }

    /** For a wait, which an authorization error ends. */
    MigrationSigns pollSigns(MigrationScope scope) {
        return unlessDenied(signs.apply(scope.brokers()));
    }

    /** Polls until {@code missing} finds nothing. The scope is read for each poll, because a broker may be removed meanwhile. */
    MigrationSigns awaitSigns(
            Supplier<MigrationScope> scope, RunContext context, Function<MigrationSigns, List<String>> missing) {
        AtomicReference<MigrationSigns> last = new AtomicReference<>();
        context.await(
                "every node to report its migration state (start those that are down)",
                context.settings().nodeTimeout(),
                () -> {
                    MigrationSigns found = pollSigns(scope.get());
                    last.set(found);
                    return missing.apply(found);
                });
        return Objects.requireNonNull(last.get());
    }

    /** Signs carry their gaps as text only. */
    static MigrationSigns unlessDenied(MigrationSigns found) {
        for (String gap : found.unseen()) {
            if (gap.contains(": " + Gap.Kind.DENIED + " (")) {
                throw denied(gap);
            }
        }
        return found;
    }

    static RunStoppedException denied(String gap) {
        String principals = Reasons.isOfFailedLogin(gap)
                ? ""
                : "If a controller refused before the copy, no ACL helps. Check its super.users, and that it has the"
                        + " brokers' sasl.kerberos.principal.to.local.rules or ssl.principal.mapping.rules. To change those, stop"
                        + " the controllers, and plan again with that controllerSetting. ";
        return new RunStoppedException(
                Outcome.BLOCKED, List.of(Reasons.concat(gap, "."), principals + RunStoppedException.remedy(gap)));
    }
}
