// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.cluster.Role;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.delivery.internal.ClientAgent;
import io.quorate.testkit.internal.Texts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds to the {@link Evidence} what no single fault knows: which faults did not run, which topics have one replica, and what the check
 * could not observe. {@link CheckRun} reports each skipped fault to this class, and calls the rest after the last fault.
 */
final class Coverage {
    private static final Logger LOGGER = LoggerFactory.getLogger(Coverage.class);
    private static final String DEFAULT_FACTOR = "default.replication.factor";
    private static final Set<DeliveryFault> FAULTS_NEEDING_PROCESS = Set.of(
            DeliveryFault.CRASH_DURING_OUTAGE,
            DeliveryFault.CRASH_WHILE_SENDS_HANG,
            DeliveryFault.REDEPLOY_APPLICATION);

    private final CheckRun run;
    private final TestCluster cluster;
    private final Set<DeliveryFault> planned;
    private final Map<String, String> skipped = new HashMap<>();

    Coverage(CheckRun run, TestCluster cluster, Set<DeliveryFault> planned) {
        this.run = run;
        this.cluster = cluster;
        this.planned = planned;
    }

    void noteSkipped(String fault, NotApplicable why) {
        if (why.leavesUntested()) {
            skipped.put(fault, String.valueOf(why.getMessage()));
        }
    }

    /**
     * Records the written topics that have one replica, and so lose their records with one disk. Such a topic is blamed on the application
     * only if the check runs its process and the topic did not get the cluster's default of one replica during the run. Otherwise it may
     * differ from the real topic, and is recorded as a gap.
     */
    void judgeReplication(Set<String> earlierTopics) throws InterruptedException {
        List<TestNode> brokers = cluster.nodes().stream()
                .filter(node -> node.roles().contains(Role.BROKER))
                .toList();
        if (!cluster.isOwn() || !planned.contains(DeliveryFault.KILL_LEADER) || brokers.size() < 2) {
            return;
        }
        for (String topic : Footprint.topics(run.writtenSinceStart().stream()
                .filter(one -> !one.isReplicated())
                .toList())) {
            boolean byDefault = !earlierTopics.contains(topic) && defaultsToOneReplica(brokers.get(0));
            for (Subject subject : run.subjectsUsing(topic)) {
                if (subject.isProcess() && !byDefault) {
                    subject.evidence().unreplicated.add(topic);
                } else {
                    subject.evidence()
                            .gaps
                            .add("the loss of a disk (" + topic + " has one replica"
                                    + (byDefault
                                            ? ", the default of this cluster; set applicationDefaults = true in @KafkaTest, or "
                                                    + DEFAULT_FACTOR + "=3)"
                                            : "; create it with three)"));
                }
            }
        }
    }

    private boolean defaultsToOneReplica(TestNode broker) throws InterruptedException {
        var resource = new ConfigResource(ConfigResource.Type.BROKER, "" + broker.nodeId());
        return Footprint.get(
                        "broker configs",
                        cluster.admin().describeConfigs(List.of(resource)).all())
                .values()
                .stream()
                .anyMatch(config -> "1".equals(config.get(DEFAULT_FACTOR).value()));
    }

    void completeEvidence(Subject subject, List<DeliveryReport.Phase> phases) {
        noteFaultsNotRun(subject, phases);
        noteTraffic(subject);
        Set<String> limits = subject.evidence().limits;
        limits.add(
                subject.check().dependencies().isEmpty()
                        ? "an outage of a database or a service (none is named with dependency)"
                        : "a dependency that hangs (unless its stop hook makes it hang)");
        if (!subject.isProcess()) {
            limits.add("whether a client uses another cluster (use application)");
            return;
        }
        ApplicationClients clients = subject.process().clients();
        if (!clients.hasNoted(ClientAgent.ADDRESS)) {
            limits.add(
                    "whether a client uses another cluster, and sends that hang (no client of kafka-clients was seen in the process)");
        } else if (!clients.otherClusters().isEmpty()) {
            String others = Texts.list(clients.otherClusters());
            LOGGER.warn("Test items may have reached another cluster: a client of the application used {}", others);
            limits.add(
                    "the other cluster at " + others
                            + " (the test opened it or passed its address, and a client used it, so items may have reached it)");
        }
    }

    private void noteFaultsNotRun(Subject subject, List<DeliveryReport.Phase> phases) {
        Map<String, List<String>> byReason = new LinkedHashMap<>();
        for (DeliveryFault fault : DeliveryFault.values()) {
            String reason = skipped.get(fault.name());
            if (!planned.contains(fault)) {
                reason = FAULTS_NEEDING_PROCESS.contains(fault) && !subject.isProcess()
                        ? "use application"
                        : "not selected";
            } else if (phases.stream().noneMatch(phase -> phase.name().equals(fault.name()))) {
                reason = "the run ended before";
            }
            // Without a reason, the fault ran or had nothing to hit. A fault that a gap already names is not listed
            // again as a limit.
            if (reason != null && subject.evidence().gaps.stream().noneMatch(gap -> gap.contains(fault.name()))) {
                byReason.computeIfAbsent(reason, key -> new ArrayList<>()).add(fault.name());
            }
        }
        byReason.forEach(
                (reason, faults) -> subject.evidence().limits.add(String.join(", ", faults) + " (" + reason + ")"));
    }

    private static void noteTraffic(Subject subject) {
        Evidence evidence = subject.evidence();
        Sender sender = subject.traffic().sender();
        if (!subject.isProcess() && subject.check().canRestart() && !sender.yieldsRecordMetadata()) {
            evidence.limits.add(
                    "commits ahead of the output (the input names no offsets; use inputTopic or application)");
        }
        if (subject.check().isAsync() && sender.isPooled()) {
            evidence.limits.add(
                    "the order of sends from a pool during faults (records were created after the input call had returned)");
        }
        if (!subject.ledger().splitKeys().isEmpty()) {
            evidence.limits.add("the order of keys whose items are in several partitions");
        }
        Set<String> outputs = subject.check().outputTopicNames();
        if (outputs.size() > 1) {
            evidence.limits.add("the order between output topics");
            outputs.forEach(topic -> evidence.observedEffects.add(
                    Texts.count(subject.ledger().deliveredIn(topic), "item") + " came out in " + topic));
        }
        List<String> untried = evidence.detours.stream()
                .filter(topic -> !evidence.sendsTried.contains(topic))
                .toList();
        if (!untried.isEmpty() && !evidence.gaps.contains(Evidence.FAILED_SEND)) {
            evidence.limits.add("a failed send to " + Texts.list(untried) + " (written only during outages)");
        }
        // A detour to an output topic explains no loss, because the check has read that topic.
        evidence.detours.removeAll(outputs);
    }
}
