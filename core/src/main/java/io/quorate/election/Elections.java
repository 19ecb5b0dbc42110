// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.topic.Partitions;
import io.quorate.observe.Section;
import io.quorate.result.Consent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Elects the leaders of partitions, like {@code kafka-leader-election.sh}.
 *
 * <pre>{@code
 * quorate.elections().electPreferred().requireSuccess();
 *
 * ElectionPlan plan = quorate.elections().planUnclean(Set.of(new TopicPartition("orders", 0)));
 * System.out.println(plan.describe()); // which broker to start instead, and which replica would lead
 * quorate.elections().apply(plan, Set.of(new TopicConsent("orders", Risk.DATA_LOSS))).requireSuccess();
 * }</pre>
 *
 * <p>Elections need Kafka 2.4 or later, {@code ALTER} on the cluster and {@code DESCRIBE} on the topics. Every method that reads the
 * cluster throws {@link io.quorate.observe.ClusterObservationException} if no broker responds to the initial read, before anything has been
 * changed. It throws {@link io.quorate.error.OperationInterruptedException} if the thread is interrupted. Thread-safe. The caller owns
 * {@code Admin} and closes it.
 */
public final class Elections {
    private final ElectionReader reader;

    /**
     * For Quorate's own use. Call {@code quorate.elections()} instead.
     *
     * @param context the settings of the {@code Quorate}
     */
    public Elections(FeatureContext context) {
        this.reader = new ElectionReader(context.calls(), context.time(), context.assumesAllTopicsVisible());
    }

    /**
     * Runs a preferred leader election for all partitions. This method works like {@link #electPreferred(Set)}, but the result is not a
     * success if topics may be hidden from the principal.
     *
     * @return the elected leaders, and the reason for each failure
     */
    public ElectionResult electPreferred() {
        ClusterState state = reader.readAllTopics(Set.of(Section.TOPICS));
        return new PreferredElection(reader).run(state, partitions(state), ElectionReader.listingGaps(state));
    }

    /**
     * Elects the preferred (first) replica as the leader of these partitions, in batches of 500. Loses no records and changes no replica
     * assignment. If a preferred replica is online but not yet in sync, this method waits up to the call timeout for it to join the ISR.
     *
     * <p>The controller decides whether an election is needed, so the call is safe right after a reassignment. If the principal may not
     * elect, or the cluster has no elections, a partition that a broker reports with its preferred leader is no failure, but is
     * {@linkplain ElectionResult#unverified() unverified}.
     *
     * @param partitions the partitions; an empty set elects nothing
     * @return the elected leaders, and the reason for each failure
     */
    public ElectionResult electPreferred(Set<TopicPartition> partitions) {
        return new PreferredElection(reader).run(reader.topics(partitions), partitions, List.of());
    }

    /**
     * Plans an unclean election for every offline partition. Changes nothing.
     *
     * @return the plan. If topics may be hidden from the principal, {@link ElectionPlan#leftOut()} has an entry that says so
     */
    public ElectionPlan planUnclean() {
        ClusterState state = reader.readAllTopics(Set.of(Section.TOPICS, Section.REASSIGNMENTS, Section.LOG_DIRS));
        List<TopicPartition> offline = partitions(state).stream()
                .filter(name -> Partitions.find(state, name).orElseThrow().isOffline())
                .toList();
        var configs =
                reader.readTopicsOf(offline, Set.of(Section.TOPIC_CONFIGS)).topicConfigs();
        return plan(
                reader.planning(state.toBuilder().topicConfigs(configs).build(), offline, Map.of()),
                offline,
                ElectionReader.listingGaps(state));
    }

    /**
     * Plans an unclean election for each given partition that is offline and has no in-sync replica online. Changes nothing.
     *
     * <p>The plan chooses the first online replica, as Kafka does, unless there is evidence that another replica has newer records. If the
     * replicas cannot be compared, for example because the principal has neither {@code READ} nor {@code DESCRIBE_CONFIGS} on the topic,
     * the plan says so. The evidence is, in order of precedence:
     * <ol>
     *   <li>The last write of each idempotent producer, as recorded in each replica's producer state. Reading this state needs Kafka 2.8 or
     *       later and {@code READ} on the topic. The state expires after a day by default.
     *   <li>The log sizes, which need {@code DESCRIBE_CONFIGS}. They count only if the topic's configs disable compaction, tiered storage
     *       and retention-based deletion, and the topic is not a Kafka Streams repartition topic. Sizes can still mislead, because the plan
     *       cannot detect whether earlier configs or {@code deleteRecords} have shortened a log.
     * </ol>
     *
     * <p>The plan leaves a partition out if the chosen log is empty while another is not, unless producer state shows that it is ahead.
     * Name its leader with {@link #planUnclean(Map)}.
     *
     * <p>On Kafka 4.4, it also leaves a partition out if the chosen replica must be moved to the front while a replica is on a cordoned
     * broker, even a dead one, and names the ways out. To learn of a cordon, it validates the creation of the topic
     * {@code quorate-cordon-check}. Without {@code CREATE} on that topic, the cordon is {@linkplain ElectionPlan#unverified() unverified},
     * and only the result of {@link #apply} shows it.
     *
     * @param partitions the partitions. A partition that has a leader is skipped. An empty set results in an empty plan
     * @return the plan
     */
    public ElectionPlan planUnclean(Set<TopicPartition> partitions) {
        return plan(reader.planning(reader.forUnclean(partitions), partitions, Map.of()), partitions, List.of());
    }

    /**
     * Plans an unclean election of replicas that you choose, for example after {@code kafka-dump-log.sh} has shown where each log ends.
     * Changes nothing.
     *
     * <p>If all replicas of a partition are on offline brokers, you can name any online broker. That broker replaces the first broker in
     * the replica list, and the partition restarts empty at offset 0.
     *
     * @param leaders for each partition, the id of the broker that is to lead it
     * @return the plan
     */
    public ElectionPlan planUnclean(Map<TopicPartition, Integer> leaders) {
        Map<TopicPartition, Integer> wanted = Map.copyOf(leaders);
        Set<TopicPartition> partitions = wanted.keySet();
        return plan(reader.planning(reader.forUnclean(partitions), partitions, wanted), partitions, List.of());
    }

    private ElectionPlan plan(UncleanPlanning planning, Collection<TopicPartition> partitions, List<Gap> unseen) {
        return planning.plan(partitions, unseen, reader::commits);
    }

    /**
     * Runs the planned unclean elections. <b>Records that the new leader lacks are permanently lost</b>: the other replicas truncate their
     * logs when they return.
     *
     * <p>Nothing is done if the plan is not {@linkplain ElectionPlan#isExecutable() executable}, if the plan is for another cluster, or if you have
     * not accepted data loss for every affected topic. A partition is {@linkplain ElectionPlan#leftOut() left out} and reported as a
     * failure if, at planning time, it had no online replica, or had an online replica that could lead without an unclean election.
     *
     * <p>No leader is elected for a partition that has changed since planning. Such a partition is reported as a failure, unless it is now
     * led by the chosen replica or by one of the brokers that the plan advised you to {@linkplain ElectionPlan.Choice#startFirst() start
     * first}. An ongoing reassignment continues after the election.
     *
     * <p>Kafka elects the first online replica, so this method moves the chosen replica to the front of the replica list if needed. If the
     * reordered list contains an unregistered broker, Kafka rejects the list. This method then removes the unregistered broker from the
     * list. You should add a replacement replica afterwards.
     *
     * <p>This method restores the order of the replicas after the election, even after a failure or an interrupt. If it cannot, the result
     * reports a failure that states the original order. After an interrupt, that failure is attached to the thrown exception as a
     * suppressed exception. If the election request times out twice and no leader appears, the chosen replica is deliberately left first:
     * the controller may still receive the request, and would elect a different replica if the original order were restored.
     *
     * <p>After the election, this method looks for groups whose committed offsets are beyond the new log end offset, which needs
     * {@code DESCRIBE} on the groups. A new leader might not report its end offset while the ISR is smaller than
     * {@code min.insync.replicas}. In that case, {@link ElectionResult#commitsBeyondEnd()} is incomplete. It also has a gap
     * if producers may have written past a commit before the end offset was read.
     *
     * @param plan the plan
     * @param consents your acceptance of {@link io.quorate.topic.Risk#DATA_LOSS} for each topic of {@link ElectionPlan#choices()}
     * @return the elected leaders, the failures, and the groups with committed offsets beyond the new log end offsets
     */
    public ElectionResult apply(ElectionPlan plan, Set<? extends Consent> consents) {
        List<Gap> refusals = plan.refusals(consents);
        return refusals.isEmpty()
                ? new UncleanElection(reader, plan).run()
                : ElectionResult.of(Map.of(), Set.of(), refusals);
    }

    /**
     * Reads a file in the format of {@code kafka-leader-election.sh --path-to-json-file}:
     * <code>{"partitions":[{"topic":"orders","partition":0}]}</code>.
     *
     * @param file the file
     * @return its partitions
     * @throws IOException if it cannot be read
     * @throws IllegalArgumentException if it is malformed, or names a partition twice
     */
    public static Set<TopicPartition> readPartitions(Path file) throws IOException {
        return ElectionFile.read(file);
    }

    /**
     * Writes a file in the format of {@code kafka-leader-election.sh --path-to-json-file}. An existing file is replaced.
     *
     * @param partitions the partitions
     * @param file the file
     * @throws IOException if it cannot be written
     */
    public static void writePartitions(Set<TopicPartition> partitions, Path file) throws IOException {
        Files.writeString(file, JsonWriter.lines(JsonObject.of("partitions", JsonParts.partitions(partitions))));
    }

    private static List<TopicPartition> partitions(ClusterState state) {
        return LeaderCalls.allPartitionsOf(state.topics().orElse(Map.of()).values());
    }
}
