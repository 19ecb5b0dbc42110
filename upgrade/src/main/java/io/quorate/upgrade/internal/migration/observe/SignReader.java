// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration.observe;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.context.FeatureContext;
import io.quorate.observe.KafkaVersionProbe;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.NodeSettings;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.migration.state.MigrationSigns;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.KafkaException;

/**
 * Reads the {@link MigrationSigns} for {@link MigrationObserver}: the mode of each broker, whether each controller has the migration flag,
 * and whether the metadata has been copied.
 */
final class SignReader {
    private static final String MIGRATION_STATE_METRIC = "kafka.controller:type=KafkaController,name=ZkMigrationState";

    private final FeatureContext context;
    private final MigrationRequest request;
    private final MigrationSources sources;
    private final QuorumClient quorum;

    SignReader(FeatureContext context, MigrationRequest request, MigrationSources sources, QuorumClient quorum) {
        this.context = context;
        this.request = request;
        this.sources = sources;
        this.quorum = quorum;
    }

    MigrationSigns read(Set<Integer> expected) {
        List<Problem> unobserved = new ArrayList<>();
        Observed<Map<Integer, NodeSettings>> files =
                new SettingsReader(context.admin(), context.callTimeout()).read(expected);
        Map<Integer, BrokerMode> modes = new TreeMap<>();
        files.orElse(Map.of()).forEach((node, file) -> modes.put(node, mode(file)));
        new TreeSet<>(expected)
                .stream()
                        .filter(node -> !modes.containsKey(node))
                        .forEach(node -> unobserved.add(unseen("broker " + node + " does not report its mode")));
        files.gaps().stream()
                .filter(gap -> gap.category() != Gap.Category.UNREACHABLE)
                .forEach(gap -> unobserved.add(gap.withMessage(gap.describe())));
        Map<Integer, Boolean> controllers = readMigrationFlags(unobserved);
        OptionalInt state = controllers.isEmpty() ? OptionalInt.empty() : readMigrationState(controllers.keySet());
        // A minority without the flag has not finalized anything, and the stopped controllers may still have it.
        if (modes.containsValue(BrokerMode.KRAFT)
                && !controllers.isEmpty()
                && controllers.size() <= request.controllers().size() / 2) {
            unobserved.add(unseen("only controllers " + controllers.keySet() + " respond, which is not a majority"));
        }
        // Probe for the metadata copy only while every broker that answered is in migration mode. A failed probe is
        // reported only if the state metric is missing too.
        boolean allMigrating = modes.values().stream().allMatch(mode -> mode == BrokerMode.MIGRATION);
        Observed<Optional<Boolean>> copied =
                allMigrating && !controllers.isEmpty() ? readWhetherCopied() : Observed.present(Optional.empty());
        if (state.isEmpty()) {
            copied.gaps().forEach(gap -> unobserved.add(gap.withMessage(gap.describe())));
        }
        return new MigrationSigns(modes, controllers, state, copied.orElse(Optional.empty()), unobserved);
    }

    private static BrokerMode mode(NodeSettings file) {
        if (file.value("process.roles").isPresent()) {
            return BrokerMode.KRAFT;
        }
        return file.value(MigrationSettings.FLAG).orElse("false").equalsIgnoreCase("true")
                ? BrokerMode.MIGRATION
                : BrokerMode.ZOOKEEPER;
    }

    /**
     * Whether each controller that answers runs with the migration flag. A silent controller may still take part in the migration, so it is
     * added to {@code unobserved} unless it counts as down.
     */
    private Map<Integer, Boolean> readMigrationFlags(List<Problem> unobserved) {
        KafkaVersionProbe probe = new KafkaVersionProbe(context.calls(), request.controllers(), sources.sockets());
        Map<Integer, Boolean> flags = new TreeMap<>();
        for (int node : request.controllers().keySet()) {
            Observed<Boolean> flag = probe.isMigratingFromZooKeeper(node);
            if (flag.value().isPresent()) {
                flags.put(node, flag.value().get());
            } else if (!countsAsDown(node, unobserved)) {
                unobserved.add(unseen("controller " + node + " does not respond: "
                        + flag.gaps().getFirst().cause()));
            }
        }
        return flags;
    }

    private boolean countsAsDown(int node, List<Problem> unobserved) {
        try {
            // Without a lifecycle, a controller that is not started yet looks like one that hangs.
            return sources.lifecycle()
                    .map(one -> one.status(node))
                    .map(NodeStatus::isStopped)
                    .orElse(true);
        } catch (IllegalArgumentException e) {
            unobserved.add(unseen("the lifecycle does not know controller " + node + ": " + e.getMessage()));
            return false;
        }
    }

    private OptionalInt readMigrationState(Set<Integer> controllers) {
        return controllers.stream()
                .flatMap(node ->
                        sources
                                .lifecycle()
                                .flatMap(one -> one.metric(node, MIGRATION_STATE_METRIC, "Value")
                                        .value())
                                .stream())
                .mapToInt(Double::intValue)
                .findFirst();
    }

    /** Tests for the metadata copy by asking the controllers about one of the brokers' topics. Empty if there is no topic. */
    private Observed<Optional<Boolean>> readWhetherCopied() {
        try {
            Set<String> topics = context.calls().topics().listNames().get();
            Optional<String> any = topics.stream().sorted().findFirst();
            return Observed.present(any.map(this::controllersKnowTopic));
        } catch (KafkaException e) {
            return Observed.unavailable(AdminErrors.gap("topics at the controllers", e));
        }
    }

    private boolean controllersKnowTopic(String topic) {

        try {
            quorum.call(admin -> new AdminCalls(admin, context.callTimeout())
                    .configs()
                    .describe(ConfigCalls.topicResource(topic))
                    .get());
            return true;
        } catch (KafkaException e) {
            if (AdminErrors.classify(e) != AdminErrors.Kind.NOT_FOUND) {
                throw e;
            }
            return false;
        }
    }

    private static Problem unseen(String reason) {
        return Reason.of(Problem.Kind.UNREACHABLE, new Subject.Cluster(), reason);
    }
}
