// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterReadException;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.EditEvidenceReader;
import io.quorate.internal.admin.MissingTopics;
import io.quorate.internal.admin.OnlineBrokerConfigs;
import io.quorate.internal.client.ClientFeature;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.risk.InheritedChange;
import io.quorate.internal.risk.ReplicaDefaults;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Reads a resource's configs for {@link Configs} and {@link ConfigRun}. For a plan, also reads the brokers and topics that the change
 * affects.
 */
final class ConfigReads {

    private static final Subject ANY_BROKER = new Subject.Other("the configs of any broker");

    private final AdminCalls calls;
    private final boolean assumeVisible;

    ConfigReads(AdminCalls calls, boolean assumeVisible) {
        this.calls = calls;
        this.assumeVisible = assumeVisible;
    }

    Config describe(ConfigResource resource) {
        if (Resources.isOfOneBroker(resource)) {
            requireRunning(resource, observer(Set.of()).build().observe());
        }
        return readConfig(resource);
    }

    private Config readConfig(ConfigResource resource) {
        try {
            return calls.configs().describeWithSynonyms(resource).get();
        } catch (KafkaException e) {
            Gap gap = AdminErrors.gap(what(resource), e);
            boolean noTopic = Resources.isTopic(resource) && gap.category() == Gap.Category.VANISHED;
            throw new ClusterReadException(
                    noTopic ? new MissingTopics(calls).gap(gap.subject(), resource.name()) : gap, e);
        }
    }

    private static Subject what(ConfigResource resource) {
        return new Subject.Part("the configs", Resources.toSubject(resource));
    }

    /** Fails at once for a broker that is not running. The client would wait for that broker until its timeout. */
    private static void requireRunning(ConfigResource resource, ClusterState state) {
        int nodeId = Integer.parseInt(resource.name());
        if (!state.onlineBrokers().contains(nodeId)) {
            throw new ClusterReadException(
                    new Gap(
                            what(resource),
                            Gap.Category.UNREACHABLE,
                            "broker " + nodeId + " is down or does not exist; the running brokers are "
                                    + new TreeSet<>(state.onlineBrokers())),
                    null);
        }
    }

    ObservedConfigs forPlan(ConfigUpdate change) {
        ConfigResource resource = change.resource();
        boolean reachesTopics = Resources.isBrokers(resource)
                && !InheritedChange.topicKeys(change.edits().keySet()).isEmpty();
        ClusterState state = observeClusterFor(change, reachesTopics);
        if (Resources.isOfOneBroker(resource)) {
            requireRunning(resource, state);
        }
        Config config = readConfig(resource);
        PlanRead read = new PlanRead();
        if (resource.equals(Resources.CLUSTER)) {
            read.readAllBrokers(state, config);
        } else if (Resources.isBrokers(resource)) {
            read.brokers.put(Integer.valueOf(resource.name()), BrokerValues.of(config));
        } else if (Resources.isTopic(resource)) {
            state = read.readBrokersOfTopic(state, change, config);
        } else if (Resources.isGroup(resource) && isUnlisted(resource.name())) {
            read.notes.add("group " + resource.name() + " does not exist, or may not be described; check its name");
        }
        if (reachesTopics) {
            read.noteUnreadTopics(state);
        }
        return new ObservedConfigs(
                resource,
                config,
                state,
                read.brokers,
                read.notes,
                read.unreachable,
                read.unread.stream().distinct().toList());
    }

    /** Collects what a plan needs beside the configs of its resource. The fields become those of {@link ObservedConfigs}. */
    private final class PlanRead {
        final List<String> notes = new ArrayList<>();
        final List<Problem> unread = new ArrayList<>();
        final Map<Integer, BrokerValues> brokers = new TreeMap<>();
        final Set<Integer> unreachable = new TreeSet<>();

        void readAllBrokers(ClusterState state, Config clusterDefaults) {
            List<Gap> gaps = readBrokers(state.onlineBrokers(), brokers);
            if (brokers.isEmpty()) {
                throw new ClusterReadException(
                        gaps.isEmpty()
                                ? new Gap(ANY_BROKER, Gap.Category.UNREACHABLE, "")
                                : new Gap(
                                        gaps.getFirst().category(),
                                        gaps.getFirst()
                                                .withMessage(gaps.stream()
                                                        .map(Gap::describe)
                                                        .collect(Collectors.joining("; ")))
                                                .about(ANY_BROKER)),
                        null);
            }
            unread.addAll(gaps);
            for (Broker broker : state.brokers().orElse(List.of())) {
                if (brokers.putIfAbsent(broker.nodeId(), BrokerValues.unread(clusterDefaults)) == null) {
                    notes.add("broker " + broker.nodeId() + (broker.isOnline() ? " did not respond" : " is down")
                            + ": it will get the change later, unless it has its own value");
                    if (!broker.isOnline()) {
                        unread.add(new Gap(brokerSubject(broker.nodeId()), Gap.Category.UNREACHABLE, "it is down"));
                    }
                }
            }
        }

        /** Returns the state, with the described defaults of the brokers that responded but did not show their configs. */
        ClusterState readBrokersOfTopic(ClusterState state, ConfigUpdate change, Config config) {
            Set<Integer> online = state.onlineBrokers();
            Set<Integer> hosts = new TreeSet<>(state.topic(change.resource().name())
                    .map(topic -> InheritedConfigs.replicaBrokers(topic, online))
                    .orElse(Set.of()));
            unreachable.addAll(hosts);
            hosts.retainAll(state.onlineBrokers());
            List<Gap> gaps = readBrokers(hosts, brokers);
            unread.addAll(gaps);
            unreachable.removeIf(nodeId -> hosts.contains(nodeId) && !isUnreachable(nodeId, gaps));
            hosts.removeAll(brokers.keySet());
            hosts.removeAll(unreachable);
            // An empty value is a removal, after which the topic inherits the defaults of these brokers.
            if (change.edits().containsValue(Optional.<String>empty())) {
                gaps.stream().findFirst().ifPresent(gap -> notes.add("a default is unknown: " + gap.describe()));
            }
            return hosts.isEmpty() ? state : withDescribedDefaults(state, change, config, gaps);
        }

        void noteUnreadTopics(ClusterState state) {
            InheritedConfigs.gapThatMayHideTopics(state).ifPresent(unread::add);
            unread.addAll(state.topicConfigs().gaps());
            InheritedConfigs.gapThatMayHideTopics(state)
                    .ifPresent(gap -> notes.add("could not read " + gap.describe()));
            state.topicConfigs().gaps().stream()
                    .findFirst()
                    .ifPresent(gap -> notes.add("could not read " + gap.describe()));
        }
    }

    /** Asks the brokers of the topic for their defaults, if the change could delete records. The gaps are those of their configs. */
    private ClusterState withDescribedDefaults(ClusterState state, ConfigUpdate change, Config config, List<Gap> gaps) {
        Map<String, ConfigValue> described = new HashMap<>();
        config.entries().forEach(entry -> Values.of(entry).ifPresent(value -> described.put(entry.name(), value)));
        List<ReplicaDefaults> edits = state.topic(change.resource().name()).stream()
                .map(topic -> new ReplicaDefaults(topic, described, change.edits()))
                .filter(ReplicaDefaults::mayDeleteRecords)
                .toList();
        return new EditEvidenceReader(calls).readInto(state, edits, List.of(), gaps);
    }

    /**
     * Whether a complete listing lacks the group. That only causes a note: brokers accept configs for any group id, so that a group can be
     * configured before it starts.
     */
    private boolean isUnlisted(String groupId) {
        if (!ClientFeature.GROUPS_OF_EVERY_TYPE.isAvailable()) {
            return false;
        }
        try {
            var listing = calls.withoutRetries().groups().list();
            return listing.errors().isEmpty()
                    && listing.groups().stream()
                            .noneMatch(group -> group.groupId().equals(groupId));
        } catch (KafkaException _) {
            return false; // only a note depends on it
        }
    }

    /** Reads the resource again, and for the cluster's defaults the brokers that answered before and are not {@code confirmed}. */
    ObservedConfigs readAgain(ObservedConfigs before, Set<Integer> confirmed) {
        ConfigResource resource = before.resource();
        Config config = readConfig(resource);
        Map<Integer, BrokerValues> brokers = new TreeMap<>();
        List<Gap> gaps = List.of();
        if (resource.equals(Resources.CLUSTER)) {
            Set<Integer> asked =
                    new TreeSet<>(observer(Set.of()).build().observe().onlineBrokers());
            before.brokers().forEach((nodeId, broker) -> {
                if (!broker.isRead()) {
                    asked.remove(nodeId);
                }
            });
            asked.removeAll(confirmed);
            gaps = readBrokers(asked, brokers);
        } else if (Resources.isBrokers(resource)) {
            brokers.put(Integer.valueOf(resource.name()), BrokerValues.of(config));
        }
        return new ObservedConfigs(
                resource,
                config,
                before.state(),
                brokers,
                gaps.stream().map(Gap::describe).toList(),
                Set.of(),
                List.copyOf(gaps));
    }

    private List<Gap> readBrokers(Set<Integer> nodeIds, Map<Integer, BrokerValues> into) {
        var read = new OnlineBrokerConfigs(calls).observe(nodeIds, config -> config, ConfigReads::brokerSubject);
        read.orElse(Map.of()).forEach((nodeId, config) -> into.put(nodeId, BrokerValues.of(config)));
        return read.gaps();
    }

    private static Subject brokerSubject(int nodeId) {
        return new Subject.Part("configs", new Subject.Broker(nodeId));
    }

    private static boolean isUnreachable(int nodeId, List<Gap> gaps) {
        return gaps.stream()
                .anyMatch(gap -> gap.category() == Gap.Category.UNREACHABLE
                        && gap.subject().equals(brokerSubject(nodeId)));
    }

    private ClusterState observeClusterFor(ConfigUpdate change, boolean reachesTopics) {
        ConfigResource resource = change.resource();
        // Only the risks of min ISR depend on reassignments, and the controller logs a denied listing as an error.
        boolean needsTargets = change.edits().containsKey(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG);
        Set<Section> sections = EnumSet.of(Section.TOPICS, Section.FEATURES);
        if (needsTargets) {
            sections.add(Section.REASSIGNMENTS);
        }
        if (reachesTopics) {
            sections.add(Section.TOPIC_CONFIGS);
            ClusterObserver.Builder all = observer(sections);
            return (assumeVisible ? all.assumeAllTopicsVisible() : all).build().observe();
        }
        if (Resources.isTopic(resource)) {
            ClusterObserver.Builder one = observer(sections)
                    .withoutVisibilityCheck()
                    .topics(resource.name()::equals)
                    .topicsByName(Set.of(resource.name()));
            ClusterObserver withListings = one.build();
            ClusterState state = one.sections(EnumSet.of(Section.TOPICS, Section.FEATURES))
                    .withoutListing()
                    .build()
                    .observe();
            // Read again, with the listings, in two cases: the reassignment targets are needed and a replica is out of
            // sync, as it is during a reassignment; or the topic was not found, but another broker may already know it.
            boolean isEnough = state.topic(resource.name())
                    .map(topic -> !needsTargets || topic.partitions().stream().allMatch(Partition::isFullyInSync))
                    .orElse(!state.topics().isComplete());
            return isEnough ? state : withListings.observe();
        }
        return observer(Set.of()).build().observe();
    }

    private ClusterObserver.Builder observer(Set<Section> sections) {
        return ClusterObserver.builder(calls.admin())
                .callTimeout(calls.callTimeout())
                .sections(sections);
    }
}
