// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.migration.plan.MigrationSurvey;
import io.quorate.upgrade.migration.state.MigrationSigns;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The reads that a migration needs beyond those of an upgrade, and its access to ZooKeeper. {@code ZooKeeperMigration} creates one for each
 * call, and the checks and steps use it throughout the run.
 *
 * @param signs asks the given brokers for their modes, and the controllers for their migration flags
 * @param quorum reads the quorum from the controllers
 * @param zooKeeper the user's access to ZooKeeper, which callers wrap in a {@link RetryingZooKeeper}
 * @param details the reads of settings and of the whole cluster
 */
public record MigrationAccess(
        Function<Set<Integer>, MigrationSigns> signs,
        Supplier<Observed<MetadataQuorum>> quorum,
        ZooKeeperNodes zooKeeper,
        Details details) {
    /** The reads for the checks before a change, and for the preparation of a rollback's steps. */
    public interface Details {
        /** Observes the cluster as for a new plan. If it is empty, as in some simulations, the checks that plan again are skipped. */
        Optional<MigrationSurvey> survey();

        /** Describes the mismatch if the controllers' client is connected to another cluster. */
        Optional<String> quorumMismatch();

        Observed<Map<String, String>> controllerConfig(int nodeId);

        Observed<Map<ConfigResource, Map<String, String>>> dynamicConfigs(Set<ConfigResource> resources);
    }

    /** Reads the signs for a decision that rests on one read. Reads once more if a node that is not known to be stopped did not respond. */
    MigrationSigns readSignsWithRetry(MigrationScope scope, BrokerLifecycle lifecycle) {
        MigrationSigns first = signs.apply(scope.brokers());
        boolean missedRunningNode = !first.unseen().isEmpty()
                && scope.nodes().stream()
                        .filter(node -> !first.brokers().containsKey(node)
                                && !first.controllers().containsKey(node))
                        .anyMatch(node -> !lifecycle.status(node).isStopped());
        return missedRunningNode ? signs.apply(scope.brokers()) : first;
    }

    /** Reads the signs for one poll of a wait. Ends the run if a node denied the read. */
    MigrationSigns pollSigns(MigrationScope scope) {
        return requireNotDenied(signs.apply(scope.brokers()));
    }

    /**
     * Polls the signs until {@code describeMissing} finds nothing missing in them, and returns the last ones. The scope is read for each
     * poll, because a broker may be removed meanwhile.
     */
    MigrationSigns awaitSigns(
            Supplier<MigrationScope> scope,
            RunContext context,
            Function<MigrationSigns, List<String>> describeMissing) {
        AtomicReference<MigrationSigns> last = new AtomicReference<>();
        context.await(
                "every node to report its migration state (start those that are down)",
                context.settings().nodeTimeout(),
                () -> {
                    MigrationSigns found = pollSigns(scope.get());
                    last.set(found);
                    return describeMissing.apply(found);
                });
        return Objects.requireNonNull(last.get());
    }

    /** Returns the signs, or ends the run if a node denied the read. */
    static MigrationSigns requireNotDenied(MigrationSigns found) {
        for (Problem gap : found.unseen()) {
            if (gap.kind() == Problem.Kind.DENIED || gap.kind() == Problem.Kind.LOGIN_FAILED) {
                throw deniedReadException(gap);
            }
        }
        return found;
    }

    /**
     * The exception that ends the run after a denied read. Unless a login failed, it adds the remedy for a controller that has no ACLs yet.
     */
    static RunStoppedException deniedReadException(Problem gap) {
        String superUsersAdvice = gap.kind() == Problem.Kind.LOGIN_FAILED
                ? ""
                : "If a controller refused before the copy, no ACL helps. Check its super.users, and that it has the"
                        + " brokers' sasl.kerberos.principal.to.local.rules or ssl.principal.mapping.rules. To change those, stop"
                        + " the controllers, and plan again with that controllerSetting. Do not add User:ANONYMOUS to"
                        + " super.users, because clients without a login would get all rights. If the controllers'"
                        + " listener has no login, require one with MigrationRequest.Builder.listener. ";
        return RunStoppedException.blockedBy(
                        gap, List.of(gap.message() + ".", superUsersAdvice + RunStoppedException.remedyForDenial(gap)))
                .asFailedRead();
    }
}
