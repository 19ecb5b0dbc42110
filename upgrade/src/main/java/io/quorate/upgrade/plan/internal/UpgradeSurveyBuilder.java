// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.InterBrokerProtocol;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OldestRecord;
import io.quorate.upgrade.lifecycle.HostLimits;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.HostFacts;
import io.quorate.upgrade.plan.Traffic;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclBinding;
import org.jspecify.annotations.Nullable;

/**
 * Assembles an {@link UpgradeSurvey} for the observers, and for the checks that judge one start with the planner's rules. Not thread-safe.
 */
@CanIgnoreReturnValue
public final class UpgradeSurveyBuilder {
    private static volatile @Nullable Function<Parts, UpgradeSurvey> constructor;

    private final ClusterState state;
    private final Era era;
    private Map<Integer, DetectedVersion> versions = Map.of();
    private Map<Integer, InterBrokerProtocol> protocols = Map.of();
    private Map<Integer, HostFacts> hosts = Map.of();
    private Map<Integer, NodeStatus> statuses = Map.of();
    private Map<Integer, Observed<HostLimits>> hostLimits = Map.of();
    private Map<Integer, Observed<Optional<String>>> installObstacles = Map.of();
    private Map<Integer, Observed<List<String>>> oldClients = Map.of();
    private Observed<Set<String>> groups = notAsked("consumer groups");
    private Observed<List<String>> hangingTransactions = notAsked("transactions");
    private Observed<Traffic> traffic = notAsked("traffic");
    private Observed<Set<String>> topicsAheadOfTheClock = notAsked("timestamps of records");
    private OptionalInt zookeeperController = OptionalInt.empty();
    private Observed<Set<Integer>> migratingControllers = notAsked("migration of the controllers");
    private Observed<Set<Integer>> registeredControllers = notAsked("registered controllers");
    private Observed<List<AclBinding>> cidrAcls = notAsked("ACLs");
    private List<String> changeObstacles = List.of();
    private Map<Integer, Observed<NextStart>> nextStarts = Map.of();
    private Map<Integer, Map<String, List<ConfigValue>>> brokerSettings = Map.of();
    private Observed<Map<String, OldestRecord>> oldestRecords = notAsked("oldest records");

    /** The arguments of the survey's constructor, which copies the collections. */
    public record Parts(
            ClusterState state,
            Era era,
            Map<Integer, DetectedVersion> versions,
            Map<Integer, InterBrokerProtocol> protocols,
            Map<Integer, HostFacts> hosts,
            Map<Integer, NodeStatus> statuses,
            Map<Integer, Observed<HostLimits>> hostLimits,
            Map<Integer, Observed<Optional<String>>> installObstacles,
            Map<Integer, Observed<List<String>>> oldClients,
            Observed<Set<String>> groups,
            Observed<List<String>> hangingTransactions,
            Observed<Traffic> traffic,
            Observed<Set<String>> topicsAheadOfTheClock,
            OptionalInt zookeeperController,
            Observed<Set<Integer>> migratingControllers,
            Observed<Set<Integer>> registeredControllers,
            Observed<List<AclBinding>> cidrAcls,
            List<String> changeObstacles,
            Map<Integer, Observed<NextStart>> nextStarts,
            Map<Integer, Map<String, List<ConfigValue>>> brokerSettings,
            Observed<Map<String, OldestRecord>> oldestRecords) {}

    public UpgradeSurveyBuilder(ClusterState state, Era era) {
        this.state = Objects.requireNonNull(state, "state");
        this.era = Objects.requireNonNull(era, "era");
    }

    /** Returns a builder with every part of the survey. */
    public static UpgradeSurveyBuilder copyOf(UpgradeSurvey survey) {
        UpgradeSurveyBuilder builder = new UpgradeSurveyBuilder(survey.state(), survey.era())
                .versions(survey.versions())
                .protocols(survey.protocols())
                .hosts(survey.hosts())
                .statuses(survey.statuses())
                .hostLimits(survey.hostLimits())
                .installObstacles(survey.installObstacles())
                .oldClients(survey.oldClients())
                .groups(survey.groups())
                .hangingTransactions(survey.hangingTransactions())
                .traffic(survey.traffic())
                .topicsAheadOfTheClock(survey.topicsAheadOfTheClock())
                .cidrAcls(survey.cidrAcls())
                .changeObstacles(survey.changeObstacles())
                .nextStarts(survey.nextStarts())
                .brokerSettings(survey.brokerSettings())
                .oldestRecords(survey.oldestRecords())
                .registeredControllers(survey.registeredControllers())
                .migratingControllers(survey.migratingControllers());
        builder.zookeeperController = survey.zookeeperController();
        return builder;
    }

    /** {@link UpgradeSurvey} calls this when it is initialized, because Java cannot open a constructor to just one other package. */
    public static void registerConstructor(Function<Parts, UpgradeSurvey> value) {
        constructor = value;
    }

    private static <T> Observed<T> notAsked(String subject) {
        return Observed.unavailable(new Gap(subject, Gap.Category.NOT_ASKED, "it was not requested"));
    }

    /**
     * Sets the release of every node. If not set, the releases are unknown.
     */
    public UpgradeSurveyBuilder versions(Map<Integer, DetectedVersion> byNode) {
        this.versions = byNode;
        return this;
    }

    /**
     * Sets the inter-broker protocol version of each broker. If not set, the versions are unknown.
     */
    public UpgradeSurveyBuilder protocols(Map<Integer, InterBrokerProtocol> byNode) {
        this.protocols = byNode;
        return this;
    }

    /**
     * Sets the information that the hosts report. If not set, the survey has no host information.
     */
    public UpgradeSurveyBuilder hosts(Map<Integer, HostFacts> byNode) {
        this.hosts = byNode;
        return this;
    }

    /**
     * Sets the status of each node. If not set, the plan warns that hosts were not checked.
     */
    public UpgradeSurveyBuilder statuses(Map<Integer, NodeStatus> byNode) {
        this.statuses = byNode;
        return this;
    }

    /**
     * Sets the restrictions that each host imposes on a restart. If not set, no restrictions are assumed.
     */
    public UpgradeSurveyBuilder hostLimits(Map<Integer, Observed<HostLimits>> byNode) {
        this.hostLimits = byNode;
        return this;
    }

    /**
     * Sets the reasons why the target release cannot be installed. If not set, the plan warns that this was not checked.
     */
    public UpgradeSurveyBuilder installObstacles(Map<Integer, Observed<Optional<String>>> byNode) {
        this.installObstacles = byNode;
        return this;
    }

    /**
     * Sets the consumer groups. If not set, the survey reports this data as unavailable.
     */
    public UpgradeSurveyBuilder groups(Observed<Set<String>> section) {
        this.groups = section;
        return this;
    }

    /**
     * Sets the clients that Kafka 4.0 no longer supports. If not set, {@link HostFacts#deprecatedRequests} is used.
     */
    public UpgradeSurveyBuilder oldClients(Map<Integer, Observed<List<String>>> byNode) {
        this.oldClients = byNode;
        return this;
    }

    /**
     * Sets the transactions that have been open for too long. If not set, the survey reports this data as unavailable.
     */
    public UpgradeSurveyBuilder hangingTransactions(Observed<List<String>> section) {
        this.hangingTransactions = section;
        return this;
    }

    /**
     * Sets the cluster's produce traffic. If not set, the survey reports this data as unavailable.
     */
    public UpgradeSurveyBuilder traffic(Observed<Traffic> section) {
        this.traffic = section;
        return this;
    }

    /**
     * Sets the topics with record timestamps more than an hour in the future. If not set, the plan gives only a general warning about
     * such records.
     */
    public UpgradeSurveyBuilder topicsAheadOfTheClock(Observed<Set<String>> section) {
        this.topicsAheadOfTheClock = section;
        return this;
    }

    /**
     * Sets the controller broker of a ZooKeeper cluster. That broker restarts last. If not set, no broker is moved to the end of the
     * restart order.
     */
    public UpgradeSurveyBuilder zookeeperController(int nodeId) {
        this.zookeeperController = OptionalInt.of(nodeId);
        return this;
    }

    /**
     * Sets the controllers that run with {@code zookeeper.metadata.migration.enable}. If not set, the survey reports this data as
     * unavailable, and the checks before the upgrade warn if the cluster could have an unfinished migration.
     */
    public UpgradeSurveyBuilder migratingControllers(Observed<Set<Integer>> section) {
        this.migratingControllers = section;
        return this;
    }

    /**
     * Sets the registered controllers. If not set, the plan does not warn of former controllers.
     */
    public UpgradeSurveyBuilder registeredControllers(Observed<Set<Integer>> value) {
        this.registeredControllers = value;
        return this;
    }

    /**
     * Sets the ACLs whose host is a CIDR range. If not set, a plan that crosses Kafka 4.4 lists them as unverified.
     */
    public UpgradeSurveyBuilder cidrAcls(Observed<List<AclBinding>> section) {
        this.cidrAcls = section;
        return this;
    }

    /**
     * Sets the reasons why the lifecycle cannot apply the config changes in the upgrade request. If not set, no reason is known.
     */
    public UpgradeSurveyBuilder changeObstacles(List<String> value) {
        this.changeObstacles = value;
        return this;
    }

    /**
     * Sets what each node would start with. If not set, the plan judges only the request, and the run checks each node before its stop.
     */
    public UpgradeSurveyBuilder nextStarts(Map<Integer, Observed<NextStart>> byNode) {
        this.nextStarts = byNode;
        return this;
    }

    /**
     * Sets the brokers' config values from all sources. If not set, only the effective values in {@link UpgradeSurvey#state()} are
     * known.
     */
    public UpgradeSurveyBuilder brokerSettings(Map<Integer, Map<String, List<ConfigValue>>> byBroker) {
        this.brokerSettings = byBroker;
        return this;
    }

    /**
     * Sets how old the records of each topic are. The planner uses the ages to refuse a broker setting that would delete existing
     * records. If the ages are not set, the plan only warns about such a setting. The ages are then read when the plan is executed, and
     * the check is repeated before the first node is stopped.
     */
    public UpgradeSurveyBuilder oldestRecords(Observed<Map<String, OldestRecord>> section) {
        this.oldestRecords = section;
        return this;
    }

    /** {@return the survey} */
    public UpgradeSurvey build() {
        try {
            MethodHandles.lookup().ensureInitialized(UpgradeSurvey.class);
        } catch (IllegalAccessException e) {
            throw new LinkageError("UpgradeSurvey must be public", e);
        }
        return Objects.requireNonNull(constructor)
                .apply(new Parts(
                        state,
                        era,
                        versions,
                        protocols,
                        hosts,
                        statuses,
                        hostLimits,
                        installObstacles,
                        oldClients,
                        groups,
                        hangingTransactions,
                        traffic,
                        topicsAheadOfTheClock,
                        zookeeperController,
                        migratingControllers,
                        registeredControllers,
                        cidrAcls,
                        changeObstacles,
                        nextStarts,
                        brokerSettings,
                        oldestRecords));
    }
}
