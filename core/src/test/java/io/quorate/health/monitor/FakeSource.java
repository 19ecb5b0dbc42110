// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.TieredPartition;
import io.quorate.cluster.Topic;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.transaction.OpenTransaction;
import io.quorate.health.group.internal.LogEvidence;
import io.quorate.health.probe.ProbeReport;
import io.quorate.observe.Section;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TimeoutException;

/** A cluster that answers as the test wants. */
final class FakeSource implements ClusterSource {
    final List<String> calls = new ArrayList<>();
    boolean silent;
    boolean rejects;
    Set<Integer> dead = Set.of();
    boolean sparing;
    QuorumWatch.Answer quorum = QuorumWatch.Answer.RESPONDS;
    UnaryOperator<ClusterState.Builder> fault = state -> state;
    boolean throttled;
    List<OngoingReassignment> moves = List.of();
    boolean silentUntilRenewed;
    List<Topic> topics = List.of();
    int brokers = 3;
    Observed<Map<String, ConsumerGroup>> groups = Observed.present(Map.of());
    Observed<Map<Integer, List<LogDir>>> logDirs = Observed.present(Map.of());
    Supplier<Observed<List<OpenTransaction>>> transactions = () -> Observed.present(List.of());
    Observed<List<TieredPartition>> tiered = Observed.present(List.of());
    Optional<ProbeReport> probe = Optional.empty();

    Optional<Set<String>> ownTopics = Optional.empty();
    Map<String, Set<AclOperation>> authorized = Map.of();
    int minIsr = 2;

    volatile Runnable beforeGroups = () -> {};
    volatile Runnable beforeProbe = () -> {};

    private final Time time;

    FakeSource(Time time) {
        this.time = time;
    }

    private void answer() {
        if (silent || silentUntilRenewed || rejects) {
            throw new TimeoutException("nobody is there");
        }
    }

    @Override
    public boolean bootstrapServerResponds() {
        return !silent;
    }

    @Override
    public boolean failedBecauseOfSettings() {
        return rejects;
    }

    @Override
    public void pingCluster() {
        calls.add("ping");
        answer();
    }

    @Override
    public ClusterState observe(Set<Section> sections, Predicate<String> wanted) {
        calls.add("observe " + sections);
        answer();
        ClusterState.Builder state = ClusterState.builder("c", time.now()).brokers(Clusters.brokers(brokers));
        Map<String, ConfigSet> topicConfigs = new HashMap<>();
        topics.stream()
                .map(Topic::name)
                .filter(wanted)
                .forEach(name -> topicConfigs.put(name, Clusters.minIsr(minIsr)));
        Map<Integer, ConfigSet> brokerConfigs = new HashMap<>();
        for (int nodeId = 1; nodeId <= brokers; nodeId++) {
            brokerConfigs.put(nodeId, Clusters.minIsr(1));
        }
        if (throttled) {
            topicConfigs.replaceAll((name, own) -> with(
                    own,
                    "leader.replication.throttled.replicas",
                    new ConfigValue("*", ConfigValue.Source.DYNAMIC_TOPIC)));
            brokerConfigs.replaceAll((id, own) -> with(
                    own,
                    "leader.replication.throttled.rate",
                    new ConfigValue("1000", ConfigValue.Source.DYNAMIC_BROKER)));
        }
        for (Section section : sections) {
            switch (section) {
                case QUORUM -> state.quorum(Observed.present(Clusters.quorum(3)));
                case TOPICS -> state.topics(Clusters.topics(topics.toArray(Topic[]::new)));
                case REASSIGNMENTS -> state.reassignments(Observed.present(moves));
                case TOPIC_CONFIGS -> state.topicConfigs(Observed.present(topicConfigs));
                case BROKER_CONFIGS ->
                    state.brokerConfigs(Observed.present(brokerConfigs))
                            .clusterDefaults(Observed.present(new ConfigSet(Map.of())));
                case LOG_DIRS -> state.logDirs(logDirs);
                case FEATURES -> state.features(Observed.present(new ClusterFeatures(Map.of("kraft.version", 1))));
            }
        }
        return fault.apply(state).build();
    }

    @Override
    public Set<Integer> findUnresponsiveBrokers(ClusterState state, Set<Integer> asked, Duration limit) {
        return asked.stream().filter(dead::contains).collect(Collectors.toSet());
    }

    @Override
    public QuorumWatch.Answer askQuorum(Duration limit) {
        calls.add("quorum within " + limit);
        return quorum;
    }

    @Override
    public boolean sparesZooKeeper() {
        return sparing;
    }

    @Override
    public Optional<Set<String>> ownTopics() {
        return ownTopics;
    }

    @Override
    public Map<String, Set<AclOperation>> readAuthorizedOperations(Set<String> names, Duration limit) {
        calls.add("authorized operations");
        return authorized;
    }

    @Override
    public Supplier<GroupRead> prepareGroupRead() {
        calls.add("groups");
        return () -> {
            beforeGroups.run();
            return new GroupRead(groups, new LogEvidence() {});
        };
    }

    @Override
    public Observed<List<OpenTransaction>> readTransactions(ClusterState state) {
        return transactions.get();
    }

    @Override
    public Observed<List<TieredPartition>> readTieredStorage(ClusterState state) {
        return tiered;
    }

    @Override
    public Optional<ProbeReport> runProbe() {
        beforeProbe.run();
        return probe;
    }

    @Override
    public void discardClients() {
        calls.add("renew");
        silentUntilRenewed = false;
    }

    @Override
    public void close() {
        calls.add("close");
    }

    private static ConfigSet with(ConfigSet configs, String key, ConfigValue value) {
        Map<String, ConfigValue> all = new HashMap<>(configs.values());
        all.put(key, value);
        return new ConfigSet(all);
    }
}
