// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.steps;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.QuorumReplica;
import io.quorate.cluster.Topic;
import io.quorate.cluster.TopicVisibility;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.risk.ElrImpact;
import io.quorate.internal.text.Text;
import io.quorate.observe.ClusterConditions;
import io.quorate.observe.Section;
import io.quorate.problem.Problem;
import io.quorate.reassignment.durability.DurabilityStep;
import io.quorate.reassignment.durability.DurabilityStep.AddVoter;
import io.quorate.reassignment.durability.DurabilityStep.AwaitBrokers;
import io.quorate.reassignment.durability.DurabilityStep.AwaitFullIsr;
import io.quorate.reassignment.durability.DurabilityStep.LowerMinIsr;
import io.quorate.reassignment.durability.DurabilityStep.MinIsrChange;
import io.quorate.reassignment.durability.DurabilityStep.RaiseDefaultMinIsr;
import io.quorate.reassignment.durability.DurabilityStep.RaiseMinIsr;
import io.quorate.reassignment.durability.DurabilityStep.ReplicaChange;
import io.quorate.reassignment.durability.DurabilityStep.SpreadLeaders;
import io.quorate.reassignment.durability.ForgetNode;
import io.quorate.reassignment.durability.ReplaceVoter;
import io.quorate.reassignment.durability.internal.DefaultMinIsr;
import io.quorate.reassignment.durability.internal.VoterStatus;
import io.quorate.reassignment.internal.ending.Unregistration;
import io.quorate.reassignment.internal.run.CallErrors;
import io.quorate.reassignment.internal.run.ClusterGateway;
import io.quorate.reassignment.internal.run.HaltException;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.internal.run.RunControl.PollResult;
import io.quorate.reassignment.internal.run.Writes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Carries out the steps of a durability plan that move no replica: waits, changes of the controller quorum, and changes of
 * {@code min.insync.replicas}. Each poll makes the change that is still needed, and returns what is missing. Used by {@code DurabilityRun}.
 */
public record ClusterSteps(String clusterId, ClusterGateway gateway, Writes writes, Consumer<Problem> unverified) {

    private static final String MIN_ISR = ElrImpact.CONFIG;
    private static final Set<Section> MIN_ISR_SECTIONS =
            Set.of(Section.TOPICS, Section.TOPIC_CONFIGS, Section.BROKER_CONFIGS, Section.FEATURES);

    /**
     * Returns the poll to repeat until nothing is missing: for one step, or for several of the type {@link MinIsrChange}. {@code later} are
     * the steps of the plan that follow the first of them.
     */
    public Supplier<PollResult> pollFor(List<DurabilityStep> together, List<DurabilityStep> later) {
        DurabilityStep step = together.getFirst();
        return switch (step) {
            case AwaitBrokers brokers ->
                () -> new PollResult(ClusterConditions.brokersOnline(brokers.nodeIds())
                        .missing(gateway.observe(Set.of(), _ -> false)));
            case AwaitFullIsr full ->
                () -> {
                    ClusterState state = gateway.observe(Set.of(Section.TOPICS), full.topics()::contains);
                    return state.topics().gaps().isEmpty()
                            ? new PollResult(ClusterConditions.everyIsrFull(full.topics()::contains)
                                    .missing(state))
                            : PollResult.ofGaps(state.topics());
                };
            case AddVoter voter -> () -> addVoter(voter, Optional.empty(), later);
            case ReplaceVoter replace -> {
                var replaced = new ReplacedDirectory(replace.replaced());
                yield () -> addVoter(replace.successor(), Optional.of(replaced), List.of());
            }
            case ForgetNode gone -> () -> forgetNode(gone);
            case MinIsrChange _ -> {
                List<MinIsrChange> changes =
                        together.stream().map(MinIsrChange.class::cast).toList();
                Set<ConfigResource> written = new HashSet<>();
                AtomicBoolean isFirstPoll = new AtomicBoolean(true);
                yield () -> changeMinIsr(changes, written, isFirstPoll.getAndSet(false));
            }
            case ReplicaChange _, SpreadLeaders _ ->
                throw new IllegalStateException("Unsupported step: " + step.describe());
        };
    }

    /**
     * Adds a voter once it has caught up as an observer. If it has a new disk, the voter with the {@code replaced} directory is removed
     * first. The first voter of a pair also waits for the second, which is among the {@code later} steps.
     */
    private PollResult addVoter(AddVoter step, Optional<ReplacedDirectory> replaced, List<DurabilityStep> later) {
        ClusterState state = gateway.observe(Set.of(Section.QUORUM), name -> false);
        Optional<MetadataQuorum> quorum = state.quorum().value();
        if (quorum.isEmpty()) {
            return PollResult.ofGaps(state.quorum());
        }
        List<QuorumReplica> voters = quorum.get().voters().stream()
                .filter(voter -> voter.nodeId() == step.nodeId())
                .toList();
        boolean votesWithReplacedDirectory = !voters.isEmpty()
                && replaced.map(ReplacedDirectory::id)
                        .equals(Optional.of(voters.getFirst().directoryId()));
        // The step is done: the node votes, and not with the directory that is to be replaced.
        if (!voters.isEmpty() && !votesWithReplacedDirectory) {
            return new PollResult(List.of());
        }
        Optional<String> obstacle = whyNotReadyToVote(quorum.get(), step)
                .or(() -> findPartner(quorum.get(), later)
                        .flatMap(partner -> whyNotReadyToVote(quorum.get(), partner))
                        .map(reason -> reason + "; controller " + step.nodeId()
                                + " waits for it, because voters are added in pairs"));
        if (obstacle.isPresent()) {
            return new PollResult(List.of(obstacle.get()));
        }
        // The new one has caught up, so the quorum lacks a voter for a moment only.
        if (votesWithReplacedDirectory) {
            Optional<String> needed = whyVoteMustStay(quorum.get(), step.nodeId())
                    .or(() -> replaced.orElseThrow().whyNotKnownToBeGone(quorum.get(), voters.getFirst()));
            if (needed.isPresent()) {
                return new PollResult(List.of(needed.get()));
            }
            writes.run(() -> gateway.removeVoter(
                    clusterId, step.nodeId(), voters.getFirst().directoryId()));
        }
        try {
            writes.run(() -> gateway.addVoter(clusterId, step));
        } catch (KafkaException e) {
            if (AdminErrors.classify(e) != AdminErrors.Kind.OUTCOME_UNKNOWN) {
                throw e;
            }
            // Kafka also reports a timeout if the leader cannot connect to the new voter.
            throw new TimeoutException(
                    Text.withoutPeriod(String.valueOf(e.getMessage())) + ". If controller " + step.nodeId()
                            + " does not listen at "
                            + step.endpoints().getFirst().endpoint()
                            + ", cancel the run and plan again with DurabilityPolicy.Builder.controllerEndpoint("
                            + step.nodeId() + ", ...)",
                    e);
        }
        return new PollResult(List.of("controller " + step.nodeId() + " is not a voter yet"));
    }

    /**
     * Returns the voter that must follow the next one, because that one makes the number of voters even. Voters that the plan removes do
     * not count, so the replacement of a lost voter waits for no other.
     */
    private static Optional<AddVoter> findPartner(MetadataQuorum quorum, List<DurabilityStep> later) {
        Set<Integer> staying = new HashSet<>();
        quorum.voters().forEach(voter -> staying.add(voter.nodeId()));
        for (DurabilityStep step : later) {
            if (step instanceof ForgetNode gone) {
                staying.remove(gone.nodeId());
            }
        }
        if (staying.size() % 2 == 0) {
            return Optional.empty();
        }
        return later.stream()
                .filter(AddVoter.class::isInstance)
                .map(AddVoter.class::cast)
                .filter(add -> !staying.contains(add.nodeId()))
                .findFirst();
    }

    /** Returns why a controller cannot become a voter yet. Halts if it has another disk than the plan names. */
    private static Optional<String> whyNotReadyToVote(MetadataQuorum quorum, AddVoter step) {
        // If the node is listed more than once, prefer the entry with the planned directory.
        Optional<QuorumReplica> observer = quorum.observers().stream()
                .filter(found -> found.nodeId() == step.nodeId())
                .max(Comparator.comparing(found -> found.directoryId().equals(step.directoryId())));
        if (observer.isEmpty()) {
            return Optional.of(
                    "controller " + step.nodeId() + " is not an observer of the quorum; check that it is running");
        }
        if (!quorum.isCaughtUp(observer.get(), QuorumImpact.TOLERANCE)) {
            return Optional.of("controller " + step.nodeId() + " has not caught up with the metadata log");
        }
        if (!observer.get().directoryId().equals(step.directoryId())) {
            throw HaltException.stalePlan(
                    List.of("controller " + step.nodeId() + " has a different metadata log: expected directory "
                            + step.directoryId() + ", found " + observer.get().directoryId()));
        }
        return Optional.empty();
    }

    private PollResult forgetNode(ForgetNode gone) {
        Observed<MetadataQuorum> quorum =
                gateway.observe(Set.of(Section.QUORUM), name -> false).quorum();
        if (gone.voter().isPresent() && quorum.value().isEmpty()) {
            return PollResult.ofGaps(quorum);
        }
        boolean votes = quorum.value().stream()
                .flatMap(seen -> seen.voters().stream().filter(new VoterStatus(seen)::runs))
                .anyMatch(voter -> voter.nodeId() == gone.nodeId());
        if (votes) {
            throw HaltException.stalePlan(List.of("controller " + gone.nodeId() + " is running and voting again"));
        }
        Optional<String> needed = quorum.value()
                .filter(_ -> gone.voter().isPresent())
                .flatMap(seen -> whyVoteMustStay(seen, gone.nodeId()));
        if (needed.isPresent()) {
            return new PollResult(List.of(needed.get()));
        }
        writes.run(() -> Unregistration.run(gateway, gone.nodeId()));
        gone.voter().ifPresent(directory -> writes.run(() -> gateway.removeVoter(clusterId, gone.nodeId(), directory)));
        // Only a voter is known to be a controller, so nothing is reported for what is most likely a mere broker.
        boolean isController = gone.voter().isPresent()
                || quorum.value().stream()
                        .flatMap(seen -> seen.voters().stream())
                        .anyMatch(voter -> voter.nodeId() == gone.nodeId());
        Unregistration.runForController(gateway, gone.nodeId(), writes)
                .filter(_ -> isController)
                .ifPresent(unverified);
        return new PollResult(List.of());
    }

    /**
     * Returns why a voter must not be removed yet. One that has just restarted is not caught up, but the quorum may depend on it. Kafka
     * does not check that the other voters have a majority, and without one the removal cannot be undone.
     */
    private static Optional<String> whyVoteMustStay(MetadataQuorum quorum, int nodeId) {
        long others = quorum.voters().stream()
                .filter(voter -> voter.nodeId() != nodeId)
                .count();
        Set<Integer> behind = new VoterStatus(quorum).behind();
        behind.remove(nodeId);
        if (others - behind.size() > others / 2) {
            return Optional.empty();
        }
        return Optional.of(
                "controller " + nodeId + " keeps its vote until a majority of the other voters is caught up; start "
                        + Text.named("controller", behind) + ", or wait for " + Text.plural(behind.size(), "it", "them")
                        + " to catch up");
    }

    /**
     * Applies the steps in one call, and only while every affected ISR is full. The ISRs are read again here, because a topic may have lost
     * a replica since they were awaited. Each write makes the controller forget eligible leader replicas ({@link ElrImpact}), so a value is
     * not written again just because a broker does not show it yet.
     *
     * @param written the resources whose write Kafka has confirmed; this method adds to it
     * @param isFirstPoll the first poll usually writes, so it also checks for hidden topics. A later one does that only before a write
     */
    private PollResult changeMinIsr(List<MinIsrChange> steps, Set<ConfigResource> written, boolean isFirstPoll) {
        Set<String> topics = new HashSet<>();
        boolean raisesDefault = false;
        for (MinIsrChange step : steps) {
            switch (step) {
                case RaiseMinIsr raise -> topics.add(raise.topic());
                case LowerMinIsr lower -> topics.add(lower.topic());
                case RaiseDefaultMinIsr _ -> raisesDefault = true;
            }
        }
        boolean hasVisibility = raisesDefault && isFirstPoll;
        ClusterState state = hasVisibility
                ? gateway.observeWithVisibility(MIN_ISR_SECTIONS)
                : gateway.observe(MIN_ISR_SECTIONS, raisesDefault ? name -> true : topics::contains);
        List<String> missing = RunControl.describeGapsOrHalt(state.topics(), state.topicConfigs());
        if (raisesDefault) {
            missing.addAll(RunControl.describeGapsOrHalt(state.brokerConfigs()));
        }
        if (!missing.isEmpty()) {
            return new PollResult(missing).causedByGapsOf(state.topics(), state.topicConfigs(), state.brokerConfigs());
        }
        Map<ConfigResource, Integer> changes = new HashMap<>();
        for (MinIsrChange step : steps) {
            switch (step) {
                case RaiseMinIsr raise -> {
                    refuseTooFewReplicas(requireSameTopic(state, raise.topic(), raise.topicId()), raise);
                    int currentMinIsr = state.minIsr().lowest(raise.topic()).orElse(0);
                    addTopicChange(raise.topic(), currentMinIsr, Math.max(currentMinIsr, raise.to()), changes, missing);
                }
                case LowerMinIsr lower -> {
                    requireSameTopic(state, lower.topic(), lower.topicId());
                    int currentMinIsr = state.minIsr().highest(lower.topic()).orElse(0);
                    addTopicChange(lower.topic(), currentMinIsr, Math.min(currentMinIsr, lower.to()), changes, missing);
                }
                case RaiseDefaultMinIsr raise -> addDefaultChanges(state, raise.to(), changes, missing);
            }
        }
        changes.keySet().removeAll(written);
        if (!changes.isEmpty()) {
            List<String> objections = objections(
                    state, changes.keySet(), hasVisibility ? state::topicVisibility : gateway::topicVisibility);
            if (objections.isEmpty() && changes.keySet().stream().anyMatch(ClusterSteps::isDefault)) {
                objections.addAll(requireNoHarmedTopics(state, steps, topics));
            }
            if (objections.isEmpty()) {
                writes.run(() -> gateway.setMinIsr(changes));
                written.addAll(changes.keySet());
            }
            missing.addAll(0, objections);
        }
        return new PollResult(missing);
    }

    /**
     * Returns why {@code min.insync.replicas} must not be written yet: ISRs that are not full, and eligible leader replicas that would be
     * lost.
     */
    private List<String> objections(
            ClusterState polled, Set<ConfigResource> resources, Supplier<TopicVisibility> visibility) {
        List<String> objections =
                new ArrayList<>(ClusterConditions.everyIsrFull(name -> true).missing(polled));
        boolean clusterWide = resources.stream().anyMatch(ClusterSteps::isDefault);
        if (clusterWide && !objections.isEmpty()) {
            return objections; // visibility is checked before the write, not in each poll
        }
        ClusterState state = clusterWide ? requireAllTopics(polled, visibility.get()) : polled;
        resources.stream()
                .flatMap(resource -> ElrImpact.objection(state, resource, Set.of(MIN_ISR)).stream())
                .distinct()
                .forEach(objections::add);
        return objections;
    }

    private static boolean isDefault(ConfigResource resource) {
        return resource.type() == ConfigResource.Type.BROKER;
    }

    /**
     * Halts if the higher default would harm a topic that was created or changed after the plan was made. The {@code planned} topics get a
     * value of their own. Returns what must be read first: without the features, a harmless topic with one replica looks harmed.
     */
    private static List<String> requireNoHarmedTopics(
            ClusterState state, List<MinIsrChange> steps, Set<String> planned) {
        int to = steps.stream()
                .mapToInt(step -> step instanceof RaiseDefaultMinIsr raise ? raise.to() : 0)
                .max()
                .orElseThrow();
        List<String> harmed = state.topics().orElse(Map.of()).values().stream()
                .filter(topic -> !planned.contains(topic.name()))
                .filter(topic -> state.minIsr().lowest(topic.name()).orElse(0) < to)
                .filter(topic -> DefaultMinIsr.wouldHarm(state, topic, to))
                .map(topic -> "topic " + topic.name() + " has too few replicas for a default " + MIN_ISR + " of " + to
                        + ", so the default was not raised")
                .toList();
        if (harmed.isEmpty()) {
            return List.of();
        }
        if (state.features().gaps().stream().anyMatch(gap -> !CallErrors.isFatal(gap))) {
            return RunControl.describeGapsOrHalt(state.features());
        }
        throw HaltException.stalePlan(harmed);
    }

    private static ClusterState requireAllTopics(ClusterState polled, TopicVisibility visibility) {
        visibility.gap().ifPresent(gap -> {
            throw new HaltException("raising the default " + MIN_ISR, List.of(gap.withMessage(gap.cause())));
        });
        return polled.toBuilder().topicVisibility(visibility).build();
    }

    private static void addTopicChange(
            String topic, int now, int wanted, Map<ConfigResource, Integer> changes, List<String> missing) {
        if (now != wanted) {
            changes.put(new ConfigResource(ConfigResource.Type.TOPIC, topic), wanted);
            missing.add(topic + " still has min.insync.replicas=" + now);
        }
    }

    /** Adds the changes that raise the cluster's default. A broker's own value overrides the default, so it is raised too. */
    private static void addDefaultChanges(
            ClusterState state, int to, Map<ConfigResource, Integer> changes, List<String> missing) {
        state.brokerConfigs().orElse(Map.of()).forEach((nodeId, configs) -> {
            int now = configs.intValue(MIN_ISR).orElse(0);
            if (now < to) {
                // The empty name stands for the cluster-wide default.
                String broker = state.minIsr().ownValues().containsKey(nodeId) ? nodeId.toString() : "";
                changes.put(new ConfigResource(ConfigResource.Type.BROKER, broker), to);
                missing.add("broker " + nodeId + " still has min.insync.replicas=" + now);
            }
        });
    }

    /** Before Kafka 3.7 a partition with fewer replicas, added since the plan was made, would refuse every acks=all. */
    private static void refuseTooFewReplicas(Topic topic, RaiseMinIsr step) {
        List<String> changes = topic.partitions().stream()
                .filter(partition -> partition.replicas().size() <= step.to())
                .map(partition -> step.topic() + "-" + partition.index() + " has replicas " + partition.replicas()
                        + ", too few for min.insync.replicas=" + step.to())
                .toList();
        if (!changes.isEmpty()) {
            throw HaltException.stalePlan(changes);
        }
    }

    /** Finds a topic in a complete poll. Throws if it is gone, or is another one of the same name. */
    static Topic requireSameTopic(ClusterState state, String name, Uuid id) {
        Topic topic = state.topic(name).orElseThrow(() -> stale("topic " + name + " was deleted"));
        if (!topic.id().equals(id)) {
            throw stale("topic " + name + " was deleted and recreated: expected id " + id + ", found " + topic.id());
        }
        return topic;
    }

    private static HaltException stale(String change) {
        return HaltException.stalePlan(List.of(change));
    }
}
