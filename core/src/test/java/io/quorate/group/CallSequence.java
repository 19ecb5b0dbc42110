// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.cluster.Observed;
import io.quorate.observe.Live;
import io.quorate.result.Consent;
import io.quorate.result.OperationResult;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.topic.Risk;
import io.quorate.topic.apply.RecordDeletionPlan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.Producer;
import org.jspecify.annotations.Nullable;

/**
 * One random sequence of calls on a topic of its own, for {@link CallSequenceCases}. Before each call, records are written, and consumers
 * start, catch up or stop. A consent that the call needs for its own purpose is always given, and any further one by a coin.
 */
final class CallSequence {
    private static final int CALLS = 6;

    private enum Call {
        ADD_PARTITION,
        DELETE_OLD_RECORDS,
        PURGE,
        BACK_UP,
        DELETE_AND_RESTORE_TOPIC,
        RESTORE_UNRELATED_TOPIC,
        RESTORE_EXPIRED_GROUP,
        REWIND
    }

    private final String name;
    private final Random random;
    private final TestCluster cluster;
    private final Quorate quorate;
    private final SequenceTopic topic;
    private final SequenceTopic unrelated;
    private final List<SequenceReader> readers = new ArrayList<>();
    private final List<String> history = new ArrayList<>();
    private @Nullable ClusterBackup backup;
    private boolean isRecreatedSinceBackup;

    CallSequence(String name, long seed, TestCluster cluster, Producer<String, String> producer) {
        this.name = name;
        this.random = new Random(seed);
        this.cluster = cluster;
        this.quorate = Quorate.using(cluster.admin());
        this.topic = new SequenceTopic(name + "-orders", cluster.admin(), producer);
        this.unrelated = new SequenceTopic(name + "-unrelated", cluster.admin(), producer);
    }

    /** Runs the sequence, and returns its failure with the steps that led to it. */
    Optional<AssertionError> run() {
        try {
            setUp();
            for (int i = 0; i < CALLS; i++) {
                readers.forEach(this::stopOrCatchUpOrLag);
                topic.write();
                make(choose(List.of(Call.values())));
                topic.write();
            }
            readers.forEach(this::catchUp);
            cleanUp();
            return Optional.empty();
        } catch (AssertionError | RuntimeException e) {
            return Optional.of(new AssertionError(name + ": " + e + "\nafter:\n  " + String.join("\n  ", history), e));
        } finally {
            readers.forEach(SequenceReader::stop);
        }
    }

    private void setUp() {
        unrelated.create(1);
        topic.create(1 + random.nextInt(2));
        for (String suffix : List.of("-billing", "-shipping")) {
            var style = random.nextInt(3) == 0 ? SequenceReader.Style.ASSIGNS : SequenceReader.Style.SUBSCRIBES;
            readers.add(new SequenceReader(name + suffix, style, topic, cluster.clientConfig()));
        }
        // A group becomes a reader of the topic with its first commit.
        readers.forEach(this::catchUp);
        topic.write();
        readers.forEach(this::catchUp);
        backUp();
    }

    /** Backups and restores read the whole cluster, so what a sequence left behind would slow down the later ones. */
    private void cleanUp() {
        readers.forEach(SequenceReader::stop);
        Live.get(cluster.admin()
                .deleteConsumerGroups(
                        readers.stream().map(reader -> reader.groupId).toList())
                .all());
        topic.delete();
        unrelated.delete();
    }

    private void stopOrCatchUpOrLag(SequenceReader reader) {
        switch (random.nextInt(4)) {
            case 0 -> reader.stop();
            case 1 -> catchUp(reader);
            default -> {}
        }
    }

    private void catchUp(SequenceReader reader) {
        history.add("catch up " + reader);
        reader.catchUp();
    }

    private void make(Call call) {
        history.add(call + " beside " + readers);
        switch (call) {
            case ADD_PARTITION -> addPartition();
            case DELETE_OLD_RECORDS -> deleteOldRecords();
            case PURGE -> deleteRecords(() -> quorate.recordDeletion().planPurge(topic.name), _ -> false);
            case BACK_UP -> backUp();
            case DELETE_AND_RESTORE_TOPIC -> deleteAndRestoreTopic();
            case RESTORE_UNRELATED_TOPIC -> restoreUnrelatedTopic();
            case RESTORE_EXPIRED_GROUP -> restoreExpiredGroup();
            case REWIND -> rewind();
        }
    }

    private void addPartition() {
        int before = topic.partitions().size();
        Set<Consent> required =
                quorate.topicOperations().planPartitions(topic.name, before + 1).requiredConsents();
        List<Consent> given = giveConsents(required, Risk.ORDERING, SequenceReader::hasMembers);
        OperationResult result =
                quorate.topics().applyPlan(quorate.topicOperations().planPartitions(topic.name, before + 1, given));
        if (checkOutcome(result, given.size() == required.size())) {
            var _ = Live.until(topic::partitions, partitions -> partitions.size() == before + 1);
            if (isRecreatedSinceBackup) {
                // A restore refuses a topic that has both another id and more partitions than the saved one.
                backUp();
            }
            return;
        }
        assertThat(topic.partitions()).as("partitions after a refusal").hasSize(before);
        stopAllByCoinAndThen(this::addPartition);
    }

    private void deleteOldRecords() {
        Instant time = topic.chooseRecentTime(random);
        deleteRecords(
                () -> quorate.recordDeletion().plan(topic.name, time),
                reader -> !reader.isKnownToBeStopped() && topic.hasUnreadRecordsBefore(time, reader.groupId));
    }

    private void deleteRecords(Supplier<RecordDeletionPlan> planner, Predicate<SequenceReader> canSkip) {
        var startsBefore = topic.startOffsets();
        RecordDeletionPlan plan = planner.get();
        List<Consent> given = giveConsents(plan.requiredConsents(), Risk.DATA_LOSS, canSkip);
        if (!checkOutcome(
                quorate.recordDeletion().apply(plan, given),
                given.size() == plan.requiredConsents().size())) {
            assertThat(topic.startOffsets()).as("log starts after a refusal").isEqualTo(startsBefore);
            stopAllByCoinAndThen(() -> deleteRecords(planner, canSkip));
        } else if (topic.hasEmptyPartition()) {
            // A running consumer jumps to the end at its next fetch, which is harmless only until more records arrive.
            readers.stream().filter(SequenceReader::isRunning).forEach(this::catchUp);
        }
    }

    /** Follows a refusal's way forward in half of the cases. */
    private void stopAllByCoinAndThen(Runnable repeat) {
        if (random.nextBoolean()) {
            history.add("stop all groups and repeat");
            readers.forEach(SequenceReader::stop);
            repeat.run();
        }
    }

    /** Takes a backup, and keeps this sequence's part of it, so that a restore with the default options leaves the others alone. */
    private void backUp() {
        isRecreatedSinceBackup = false;
        ClusterBackup whole = quorate.backup();
        backup = whole.toBuilder()
                .topics(ownPart(whole.topics()))
                .groups(ownPart(whole.groups()))
                .configs(ConfigScope.TOPIC, ownPart(whole.configs(ConfigScope.TOPIC)))
                .configs(ConfigScope.GROUP, ownPart(whole.configs(ConfigScope.GROUP)))
                .build();
    }

    private <T> Observed<Map<String, T>> ownPart(Observed<Map<String, T>> section) {
        Map<String, T> own = new HashMap<>(section.orElse(Map.of()));
        own.keySet().removeIf(key -> !key.startsWith(name + "-"));
        return Observed.present(own);
    }

    private void deleteAndRestoreTopic() {
        // The guide demands this, because a running consumer would keep its position in the old log.
        readers.forEach(SequenceReader::stop);
        topic.delete();
        isRecreatedSinceBackup = true;
        readers.forEach(reader -> Live.until(() -> topic.commits(reader.groupId), Map::isEmpty));
        restore(_ -> false);
        assertThat(topic.exists()).as("the topic is restored").isTrue();
    }

    private void restoreUnrelatedTopic() {
        unrelated.delete();
        restore(this::mayObjectToRestore);
        assertThat(unrelated.exists()).as("the unrelated topic is restored").isTrue();
    }

    /** Loses a group, as Kafka does after {@code offsets.retention.minutes}. In half of the cases, its saved offsets expire too. */
    private void restoreExpiredGroup() {
        SequenceReader lost = choose(readers);
        history.add("lose " + lost);
        lost.stop();
        Live.get(cluster.admin().deleteConsumerGroups(List.of(lost.groupId)).all());
        lost.forgetGroup();
        if (random.nextBoolean()) {
            history.add("delete old records");
            // Nobody can know that the lost group reads the topic, so it is no reason to ask for a consent.
            readers.remove(lost);
            deleteOldRecords();
            readers.add(lost);
        }
        restore(this::mayObjectToRestore);
    }

    /** A restore may stop at a group that was rewound on purpose, or at one with members whose commits it would have to replace. */
    private boolean mayObjectToRestore(SequenceReader reader) {
        return reader.isRewound() || (reader.hasMembers() && reader.maySkip());
    }

    private void restore(Predicate<SequenceReader> canSkip) {
        ClusterBackup saved = requireNonNull(backup);
        RestorePlan plan = quorate.restore().plan(saved, RestoreOptions.defaults());
        Set<Consent> required = plan.requiredConsents();
        List<Consent> given = giveConsents(required, Risk.ORDERING, canSkip);
        if (!given.isEmpty()) {
            plan = quorate.restore()
                    .plan(saved, RestoreOptions.builder().consent(given).build());
        }
        var _ = checkOutcome(quorate.restore().apply(plan), given.size() == required.size());
    }

    private void rewind() {
        SequenceReader reader = choose(readers);
        history.add("rewind " + reader);
        reader.stop();
        var request =
                ResetRequest.builder(reader.groupId, new ResetTarget.Earliest()).topics(Set.of(topic.name));
        quorate.groupChanges()
                .apply(quorate.groupChanges().plan(request.build()))
                .requireSuccess();
        reader.expectToReadAgain();
        if (random.nextBoolean()) {
            make(Call.RESTORE_UNRELATED_TOPIC);
        }
    }

    /**
     * Returns the consents to the call's own risk, and by a coin the further ones too. Those may be required only if a group can skip
     * records, and they excuse only such groups.
     */
    private List<Consent> giveConsents(Set<Consent> required, Risk ownRisk, Predicate<SequenceReader> canSkip) {
        List<Consent> own =
                required.stream().filter(consent -> consent.risk() == ownRisk).toList();
        // The coin is always tossed, so that the rest of a sequence depends less on what the plans say.
        boolean givesAll = random.nextBoolean();
        if (own.size() == required.size()) {
            return own;
        }
        history.add((givesAll ? "give " : "withhold the further consents of ") + required);
        List<SequenceReader> victims = readers.stream().filter(canSkip).toList();
        assertThat(victims).as("groups that justify the consents %s", required).isNotEmpty();
        if (!givesAll) {
            return own;
        }
        victims.forEach(SequenceReader::allowSkipping);
        return List.copyOf(required);
    }

    /** Checks that a call has succeeded exactly if it had all the consents that its plan required, and returns whether it has. */
    private static boolean checkOutcome(OperationResult result, boolean hadAllConsents) {
        assertThat(result.isSuccess()).as("success of: %s", result.describe()).isEqualTo(hadAllConsents);
        return result.isSuccess();
    }

    private <T> T choose(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
