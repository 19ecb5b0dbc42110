// SPDX-License-Identifier: Apache-2.0
package io.quorate.walk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.fixture.ClusterInUse;
import io.quorate.fixture.SmallDisks;
import io.quorate.group.ResetRequest;
import io.quorate.group.ResetTarget;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.result.ChangeResult;
import io.quorate.result.OperationResult;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.walk.Events.Event;
import io.quorate.walk.Operation.Run;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** What users do, with the calls of the guides. Each goal is read with Kafka's own clients. */
final class Operations {
    private static final String GROUP = "reports";

    private final Step step;
    private final World world;
    private final Tool tool;

    Operations(Step step, Tool tool) {
        this.step = step;
        this.world = step.world;
        this.tool = tool;
    }

    /** An operation whose call blocks until it has ended. */
    Operation<?> anyCall(ClusterInUse inUse, boolean besideARoll) throws Exception {
        return switch (step.random.nextInt(12)) {
            case 0 -> declare();
            case 1 -> changeRetention(Duration.ofMinutes(60L + step.random.nextInt(20_000)), true);
            case 2 -> changeRetention(Duration.ofMillis(1), false);
            case 3 -> expand();
            case 4 -> delete();
            case 5 -> startUp();
            case 6 -> besideARoll ? resetForwards() : reset(inUse);
            case 7 -> backUp();
            case 8 -> restore();
            case 9, 10 -> changeDefault();
            default -> elect();
        };
    }

    private Operation<TopicChanges> topics(String name, Supplier<TopicChanges> plan) {
        var operation = new Operation<>(
                name, plan, changes -> Run.of(tool.quorate.topics().applyPlan(changes)));
        operation.nothingToDo = Optional.of(
                changes -> changes.steps().isEmpty() && changes.leftOut().isEmpty());
        return operation;
    }

    private TopicChanges reconcile(TopicPolicy.Builder topic, TopicConsent... consents) {
        return tool.quorate
                .topics()
                .plan(TopicPolicies.builder().topic(topic.build()).build(), Mode.RECONCILE, consents);
    }

    private Operation<?> declare() {
        String topic = world.newName();
        step.late.add(topic);
        var operation = topics(
                "declare " + topic,
                () -> reconcile(TopicPolicy.named(topic)
                        .partitions(2)
                        .replicationFactor(3)
                        .minInSyncReplicas(2)));
        operation.goal = () -> assertThat(world.replicas(topic)).hasSize(2).allMatch(on -> on.size() == 3);
        return operation;
    }

    private Operation<?> changeRetention(Duration retention, boolean consent) {
        String topic = step.takeTopic();
        TopicPolicy.Builder policy = TopicPolicy.named(topic).retention(retention);
        var operation = topics(
                "retain " + topic + " for " + retention,
                () -> consent ? reconcile(policy, new TopicConsent(topic, Risk.DATA_LOSS)) : reconcile(policy));
        operation.filed = () -> reconcile(policy);
        operation.goal = () -> assertThat(world.configs().get(topic + " retention.ms"))
                .isEqualTo(String.valueOf(retention.toMillis()));
        operation.disturbs = false;
        operation.harmful = !consent;
        if (consent) {
            operation.needs(world, 2, 3);
        }
        return operation;
    }

    /** Any dynamic log setting makes some releases forget the retention in their files. */
    private Operation<?> changeDefault() {
        int broker = step.any(World.BROKERS);
        boolean everywhere = step.random.nextBoolean();
        String key = everywhere ? "log.segment.bytes" : "log.index.interval.bytes";
        String value = String.valueOf((everywhere ? 500_000_000 : 5000) + step.random.nextInt(1000));
        ConfigUpdate update = ConfigUpdate.of(everywhere ? Configs.cluster() : Configs.broker(broker))
                .set(key, value);
        var operation = new Operation<>(
                "set " + key + (everywhere ? "" : " on broker " + broker),
                () -> tool.quorate.configs().plan(update),
                plan -> Run.of(tool.quorate.configs().apply(plan)));
        operation.goal = () -> assertThat(world.configs()).containsEntry(broker + " " + key, value);
        operation.disturbs = !step.restarting.isEmpty(); // it needs the configs of every broker
        operation.needs(world, 2, 3);
        return operation;
    }

    private Operation<?> expand() throws Exception {
        String topic = step.takeTopic();
        step.late.add(topic);
        int count = world.replicas(topic).size() + 1;
        var operation = topics(
                "expand " + topic, () -> tool.quorate.topicOperations().planPartitions(topic, count, Risk.ORDERING));
        operation.filed = () -> tool.quorate.topicOperations().planPartitions(topic, count);
        operation.goal = () -> {
            List<List<Integer>> all = world.replicas(topic);
            assertThat(all)
                    .hasSize(count)
                    .allMatch(on -> on.size() == all.getFirst().size());
        };
        return operation;
    }

    private Operation<?> delete() {
        String topic = step.takeTopic();
        world.giveUp(topic);
        var operation = new Operation<>(
                "delete " + topic,
                () -> tool.quorate.topicDeletion().plan(topic),
                plan -> Run.of(tool.quorate.topicDeletion().apply(plan, new TopicConsent(topic, Risk.DATA_LOSS))));
        operation.fromTicket = ticket -> tool.quorate.topicDeletion().restorePlan(ticket);
        operation.nothingToDo = Optional.of(plan -> !plan.isExecutable());
        operation.goal = () -> assertThat(world.topics()).doesNotContain(topic);
        operation.needs(world, 2, 8);
        return operation;
    }

    private Operation<?> startUp() {
        TopicPolicy orders = TopicPolicy.named(ClusterInUse.ORDERS)
                .partitions(3)
                .replicationFactor(3)
                .minInSyncReplicas(2)
                .build();
        var operation = new Operation<>(
                "start-up check",
                () -> TopicPolicies.builder().topic(orders).build(),
                policies ->
                        Run.of(tool.quorate.topics().require(policies, Mode.CREATE_MISSING, Duration.ofSeconds(30))));
        operation.disturbs = false;
        return operation;
    }

    private Operation<?> reset(ClusterInUse inUse) throws Exception {
        AutoCloseable consumer = inUse.startReader(GROUP);
        Await.until(() -> assertThat(world.commits(GROUP).values()).hasSize(3).doesNotContain(0L));
        Operation<?> operation = reset(GROUP, new ResetTarget.Earliest(), 0);
        operation.approval = () -> {
            consumer.close();
            Await.until(() -> assertThat(world.admin
                            .describeConsumerGroups(List.of(GROUP))
                            .all()
                            .get()
                            .values())
                    .allMatch(group -> group.members().isEmpty()));
        };
        return operation;
    }

    /** A roll must not stop for this reset. It must for one that goes backwards, which {@code ResetDuringRestartIT} checks. */
    private Operation<?> resetForwards() throws Exception {
        String group = world.newName();
        world.admin
                .alterConsumerGroupOffsets(
                        group,
                        IntStream.range(0, 3)
                                .boxed()
                                .collect(Collectors.toMap(
                                        partition -> new TopicPartition(ClusterInUse.ORDERS, partition),
                                        _ -> new OffsetAndMetadata(0))))
                .all()
                .get();
        return reset(group, new ResetTarget.Offset(1), 1);
    }

    private Operation<?> reset(String group, ResetTarget target, long expected) {
        ResetRequest request = ResetRequest.builder(group, target).build();
        var operation = new Operation<>(
                "reset " + group,
                () -> tool.quorate.groupChanges().plan(request),
                plan -> Run.of(tool.quorate.groupChanges().apply(plan)));
        operation.fromTicket = ticket -> tool.quorate.groupChanges().restorePlan(ticket);
        operation.nothingToDo = Optional.of(
                plan -> plan.changes().stream().allMatch(change -> change.from().orElse(-1) == change.to()));
        operation.goal = () -> assertThat(world.commits(group).values()).containsExactly(expected, expected, expected);
        operation.disturbs = false;
        return operation;
    }

    private Operation<?> backUp() {
        Path file = tool.file("backup.json");
        String topic = step.takeTopic();
        var operation = new Operation<>("back up", () -> tool.quorate.backup(), backup -> {
            backup.writeTo(file);
            return Run.of(OperationResult.allOf(backup.gaps().stream()
                    .filter(_ -> !backup.isComplete())
                    .map(gap -> ChangeResult.notMade(gap.describe(), gap))
                    .toList()));
        });
        operation.disturbs = !step.restarting.isEmpty(); // it needs the configs of every broker
        operation.goal = () -> assertThat(file)
                .content(StandardCharsets.UTF_8)
                .contains(topic, ClusterInUse.SCRATCH, ClusterInUse.ABANDONED_GROUP, ClusterInUse.WORKING_GROUP);
        return operation;
    }

    /** After a backup, somebody deletes a topic and a group. The first rule then requires the group's commits. */
    private Operation<?> restore() throws Exception {
        // Plans warn of stray copies, which would break the recreated topic.
        List<String> own = world.ownTopics();
        for (int broker : World.BROKERS) {
            Set<TopicPartition> strays = world.strays(broker);
            if (strays.stream().anyMatch(stray -> own.contains(stray.topic()))) {
                step.restart(broker, strays);
                world.settle();
            }
        }
        Path file = tool.file("backup.json");
        tool.quorate.backup().writeTo(file);
        String topic = step.takeTopic();
        List<Integer> factors = world.replicas(topic).stream().map(List::size).toList();
        step.foreign.add(topic);
        step.late.add(topic);
        world.delete(topic);
        world.admin
                .deleteConsumerGroups(List.of(ClusterInUse.ABANDONED_GROUP))
                .all()
                .get();
        world.awaitMetadata();
        // With ZooKeeper, the name is taken until every replica is deleted.
        Await.until(() -> world.admin
                .createTopics(List.of(new NewTopic(topic, 1, (short) 1)), new CreateTopicsOptions().validateOnly(true))
                .all()
                .get());
        // A durability run beside it may raise a min ISR, which the user wants to keep.
        RestoreOptions.Builder options = RestoreOptions.builder();
        if (!world.release.isAtLeast(2, 8)) {
            // Without topic ids, only the user knows that the commits are of the same topic.
            for (int i = 0; i < 3; i++) {
                options.consent(
                        "group " + ClusterInUse.ABANDONED_GROUP + " in " + ClusterInUse.ORDERS + "-" + i,
                        Risk.DATA_LOSS);
            }
        }
        world.ownTopics().forEach(other -> options.skipIfRefused("configs of topic " + other + " " + World.MIN_ISR));
        var operation = new Operation<>(
                "restore " + topic,
                () -> tool.quorate.restore().plan(ClusterBackup.readFrom(file), options.build()),
                plan -> Run.of(tool.quorate.restore().apply(plan)));
        operation.nothingToDo = Optional.of(plan -> plan.writes().isEmpty());
        operation.goal = () -> {
            assertThat(world.replicas(topic)).map(List::size).isEqualTo(factors);
            assertThat(world.configs().get(topic + " retention.ms"))
                    .isEqualTo(step.configs.get(topic + " retention.ms"));
            assertThat(world.commits(ClusterInUse.ABANDONED_GROUP)).hasSize(3);
        };
        return operation;
    }

    private Operation<?> elect() {
        var operation = new Operation<>(
                "elect", () -> tool.quorate.elections(), elections -> Run.of(elections.electPreferred()));
        operation.goalAtRest = this::preferredReplicasLead;
        operation.needs(world, 2, 2);
        return operation;
    }

    private void preferredReplicasLead() throws Exception {
        world.partitions()
                .forEach((name, info) -> assertThat(info.leader())
                        .as("leader of %s", name)
                        .isEqualTo(info.replicas().getFirst()));
    }

    /** A reassignment with any goal, or a durability run. */
    Operation<?> anyMove() throws Exception {
        int broker = step.any(World.BROKERS);
        if (step.lateBrokerDeletes && step.random.nextInt(4) == 0) {
            return empty(ReassignmentGoal.replaceBroker(1, ClusterChoice.LATE_BROKER), 1);
        }
        if (!world.disks.isEmpty() && world.release.isAtLeast(3, 3) && step.random.nextInt(4) == 0) {
            return emptyFullestLogDir();
        }
        return switch (step.random.nextInt(world.disks.isEmpty() ? 17 : 19)) {
            case 0, 1 -> empty(ReassignmentGoal.decommission(broker), broker);
            case 2 ->
                empty(
                        ReassignmentGoal.replaceBroker(broker, broker <= 2 ? broker + 3 : Math.max(1, broker - 3)),
                        broker);
            case 3 -> {
                int emptiest = Collections.min(
                        World.BROKERS,
                        Comparator.comparingLong(id -> step.replicas.values().stream()
                                .filter(on -> on.contains(id))
                                .count()));
                yield atRest(
                        ReassignmentGoal.addBrokers(emptiest),
                        () -> assertThat(world.replicas().values()).anyMatch(on -> on.contains(emptiest)));
            }
            case 4 -> atRest(ReassignmentGoal.rebalance(), this::brokersOfARackAreEven);
            case 5 -> {
                String topic = step.takeTopic();
                step.staying.remove(broker);
                yield placing(
                        new ReassignmentGoal.MoveTopics(Set.of(topic), step.staying),
                        (name, on) -> !name.topic().equals(topic) || !on.contains(broker));
            }
            case 6 -> {
                String topic = step.takeTopic();
                step.placed.add(topic);
                int factor = Integer.parseInt(step.configs.getOrDefault(topic + " " + World.MIN_ISR, "2"))
                        + 1
                        + step.random.nextInt(2);
                yield placing(
                        ReassignmentGoal.changeReplicationFactor(topic, factor),
                        (name, on) -> !name.topic().equals(topic) || on.size() == factor);
            }
            case 7 -> {
                TopicPartition first = new TopicPartition(step.takeTopic(), 0);
                step.placed.add(first.topic());
                List<Integer> target = step.shuffled(World.BROKERS)
                        .subList(0, world.replicas(first.topic()).getFirst().size());
                yield placing(
                        ReassignmentGoal.explicitTarget(TargetReplicas.of(first.topic(), 0, target)),
                        (name, on) -> !name.equals(first) || on.equals(target));
            }
            case 8 ->
                atRest(
                        ReassignmentGoal.repairRacks(),
                        () -> assertThat(world.replicas().values()).allMatch(World::isSpread));
            case 9 -> emptyLogDir(broker, step.any(world.logDirs(broker).keySet()));
            case 10 -> keepingBrokers(ReassignmentGoal.evenLogDirs());
            // The only broker of a rack has every partition with three replicas, so it may not get below that.
            case 11 -> atRest(ReassignmentGoal.relieveBrokers(1.5), () -> noBrokerHoldsMoreThan(1.5));
            case 12, 17, 18 -> step.random.nextBoolean() ? relieveDisks() : repairLogDirs();
            case 13 -> atRest(ReassignmentGoal.balanceLeaders(), this::preferredReplicasLead);
            case 14 ->
                atRest(
                        ReassignmentGoal.evacuateLeadership(broker),
                        () -> assertThat(world.partitions().values())
                                .noneMatch(info -> info.replicas().size() > 1
                                        && info.leader().id() == broker));
            default -> makeDurable();
        };
    }

    private Operation<?> emptyLogDir(int broker, String dir) {
        var operation = move(ReassignmentGoal.emptyLogDir(broker, dir));
        operation.goal = () -> assertThat(
                        Objects.requireNonNull(world.logDirs(broker).get(dir))
                                .replicaInfos()
                                .keySet())
                .filteredOn(name -> !step.late.contains(name.topic()))
                .isSubsetOf(world.strays(broker));
        return operation;
    }

    /** Sends as much as possible to one disk. */
    private Operation<?> emptyFullestLogDir() {
        Path dir = Collections.max(world.disks.values(), Comparator.comparingDouble(SmallDisks.Disk::usage))
                .path();
        int broker = World.BROKERS.stream()
                .filter(id -> world.cluster.node(id).logDirs().contains(dir))
                .findFirst()
                .orElseThrow();
        return emptyLogDir(broker, dir.toString());
    }

    private Operation<?> relieveDisks() {
        var operation = after(Event.DISK_FILLS, ReassignmentGoal.relieveDisks(world.disks.isEmpty() ? 0.99 : 0.95));
        // The goal tolerates half of what its limit leaves free. The disk was 98 % full.
        operation.relief = () -> assertThat(world.disks.values()).allMatch(disk -> disk.usage() <= 0.975);
        operation.needs(world, 3, 3);
        return operation;
    }

    /** A replica stays if it has no source, or no other broker to go to. */
    private Operation<?> repairLogDirs() {
        var operation = after(Event.DISK_FAILS, ReassignmentGoal.repairLogDirs());
        operation.relief = () -> Await.until(() -> {
            Step.LogDir failed = step.troubled.orElseThrow();
            assertThat(world.replicas().entrySet())
                    .filteredOn(one -> failed.replicas().contains(one.getKey()))
                    .filteredOn(
                            one -> one.getValue().size() > 1 && one.getValue().size() < World.BROKERS.size())
                    .noneMatch(one -> one.getValue().contains(failed.broker()));
        });
        return operation;
    }

    /** If no disk is full or has failed, the goal must leave the cluster alone. */
    private Operation<?> after(Event cause, ReassignmentGoal goal) {
        var operation = keepingBrokers(goal);
        Await.Assertion unchanged = operation.goal;
        operation.goal = () -> {
            if (step.troubled.isEmpty()) {
                unchanged.check();
            }
        };
        operation.cause = Optional.of(cause);
        return operation;
    }

    private void brokersOfARackAreEven() throws Exception {
        List<Integer> all =
                world.replicas().values().stream().flatMap(List::stream).toList();
        assertThat(all).containsAll(World.BROKERS);
        for (int broker : List.of(1, 2)) {
            assertThat(Collections.frequency(all, broker) - Collections.frequency(all, broker + 3))
                    .as("replicas that broker %d has more than the other of its rack", broker)
                    .isBetween(-1, 1);
        }
    }

    /** Producers go on writing, so the goal allows 5 % and one fetch on top. */
    private void noBrokerHoldsMoreThan(double shares) throws Exception {
        LongSummaryStatistics bytes = new LongSummaryStatistics();
        for (int broker : World.BROKERS) {
            Set<TopicPartition> strays = world.strays(broker);
            bytes.accept(world.logDirs(broker).values().stream()
                    .flatMap(dir -> dir.replicaInfos().entrySet().stream())
                    .filter(replica -> !strays.contains(replica.getKey()))
                    .mapToLong(replica -> replica.getValue().size())
                    .sum());
        }
        assertThat((double) bytes.getMax()).isLessThanOrEqualTo(shares * 1.05 * bytes.getAverage() + (1 << 20));
    }

    private Operation<ReassignmentPlan> move(ReassignmentGoal goal) {
        // The only replica of a partition cannot give up its leadership.
        ReassignmentRequest.Builder builder = ReassignmentRequest.builder(goal);
        if (goal instanceof ReassignmentGoal.EvacuateLeadership) {
            builder.topics(topic -> !topic.equals(ClusterInUse.SCRATCH));
        } else if (goal instanceof ReassignmentGoal.EmptyLogDir) {
            builder.keepDisk();
        }
        // Kafka 3.8 can lose records of such a replica when it changes its log dir. The rules still check that none is
        // lost.
        if (world.choice.release().major() == 3 && world.choice.release().minor() == 8) {
            builder.allowUnsafeLogDirMovesOn(Set.copyOf(World.BROKERS));
        }
        ReassignmentRequest request = builder.build();
        var operation = new Operation<>(
                goal.toString(),
                () -> tool.moves(step).plan(request),
                plan -> Run.of(tool.moves(step).start(plan)));
        operation.fromTicket = ticket -> tool.moves(step).restorePlan(ticket);
        operation.resume = () -> tool.moves(step).resume().map(Run::of);
        operation.nothingToDo = Optional.of(plan -> plan.isExecutable() && plan.isEmpty());
        operation.needs(world, 2, 4);
        return operation;
    }

    private Operation<?> atRest(ReassignmentGoal goal, Await.Assertion holds) {
        var operation = move(goal);
        operation.goalAtRest = holds;
        return operation;
    }

    private Operation<?> placing(ReassignmentGoal goal, BiPredicate<TopicPartition, List<Integer>> holds) {
        var operation = move(goal);
        operation.goal = () -> assertThat(world.replicas().entrySet())
                .filteredOn(
                        one -> !step.late.contains(one.getKey().topic()) && !holds.test(one.getKey(), one.getValue()))
                .isEmpty();
        return operation;
    }

    private Operation<?> keepingBrokers(ReassignmentGoal goal) {
        return placing(
                goal,
                (name, on) -> step.foreign.contains(name.topic()) || on.equals(step.replicas.getOrDefault(name, on)));
    }

    /** An emptied broker stays cordoned until the user wants it back. */
    private Operation<?> empty(ReassignmentGoal goal, int broker) {
        step.staying.remove(broker);
        var operation = placing(goal, (name, on) -> !on.contains(broker));
        if (world.release.isAtLeast(4, 3)) {
            operation.afterwards =
                    () -> world.alterBroker(broker, AlterConfigOp.OpType.DELETE, "cordoned.log.dirs", "");
        }
        return operation;
    }

    private Operation<?> makeDurable() {
        String topic = step.takeTopic();
        DurabilityPolicy policy =
                DurabilityPolicy.builder().topics(topic::equals).build();
        var operation = new Operation<>(
                "make " + topic + " durable",
                () -> tool.moves(step).plan(policy),
                plan -> Run.of(tool.moves(step).start(plan)));
        operation.fromTicket = ticket -> tool.moves(step).restoreDurabilityPlan(ticket);
        operation.resume = () -> tool.moves(step).resumeDurability().map(Run::of);
        operation.nothingToDo = Optional.of(plan -> plan.isExecutable() && plan.isEmpty());
        operation.needs(world, 2, 4);
        operation.goal = () -> {
            assertThat(step.late.contains(topic) ? List.<List<Integer>>of() : world.replicas(topic))
                    .allMatch(on -> on.size() >= 3);
            assertThat(world.configs().get(topic + " " + World.MIN_ISR)).isEqualTo("2");
        };
        return operation;
    }
}
