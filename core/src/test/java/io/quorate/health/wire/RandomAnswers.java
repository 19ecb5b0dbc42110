// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import io.quorate.health.wire.RandomCluster.Group;
import io.quorate.health.wire.RandomCluster.Voter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/** What the brokers of a {@link RandomCluster} answer. */
record RandomAnswers(RandomCluster cluster) {
    private static final long NOW = 1_000_000;

    Optional<ApiMessage> to(int nodeId, ApiMessage request) {
        return switch (request) {
            case ListGroupsRequestData _ ->
                Optional.of(new ListGroupsResponseData()
                        .setGroups(nodeId == 1 ? each(cluster.groups().keySet(), this::listed) : List.of()));
            case DescribeGroupsRequestData asked ->
                Optional.of(new DescribeGroupsResponseData().setGroups(each(asked.groups(), this::classic)));
            case ConsumerGroupDescribeRequestData asked ->
                Optional.of(new ConsumerGroupDescribeResponseData().setGroups(each(asked.groupIds(), this::consumer)));
            case ShareGroupDescribeRequestData asked ->
                Optional.of(new ShareGroupDescribeResponseData().setGroups(each(asked.groupIds(), this::share)));
            case StreamsGroupDescribeRequestData asked ->
                Optional.of(new StreamsGroupDescribeResponseData().setGroups(each(asked.groupIds(), this::streams)));
            case OffsetFetchRequestData asked ->
                Optional.of(new OffsetFetchResponseData()
                        .setGroups(each(asked.groups(), group -> commits(group.groupId()))));
            case DescribeShareGroupOffsetsRequestData asked ->
                Optional.of(new DescribeShareGroupOffsetsResponseData().setGroups(each(asked.groups(), this::starts)));
            case ListOffsetsRequestData asked ->
                Optional.of(new ListOffsetsResponseData()
                        .setTopics(each(asked.topics(), topic -> offsets(topic, asked.isolationLevel()))));
            default -> request instanceof DescribeQuorumRequestData ? Optional.of(quorum()) : Optional.empty();
        };
    }

    private static <A, B> List<B> each(Collection<A> asked, Function<A, B> answer) {
        return asked.stream().map(answer).toList();
    }

    private String state(String id) {
        return cluster.group(id).assigned().isEmpty() ? "Empty" : "Stable";
    }

    private ListGroupsResponseData.ListedGroup listed(String id) {
        var listed = new ListGroupsResponseData.ListedGroup().setGroupId(id).setGroupState(state(id));
        return switch (cluster.group(id).kind()) {
            case COMMITS_ONLY -> listed.setGroupType("classic");
            case CLASSIC -> listed.setGroupType("classic").setProtocolType("consumer");
            case CONNECT -> listed.setGroupType("classic").setProtocolType("connect");
            case CONSUMER -> listed.setGroupType("consumer").setProtocolType("consumer");
            case SHARE -> listed.setGroupType("share").setProtocolType("share");
            case STREAMS -> listed.setGroupType("streams").setProtocolType("streams");
        };
    }

    /** Each type has its own request, and is not found by that of another. */
    private short unless(String type, String id) {
        return listed(id).groupType().equals(type) ? 0 : Errors.GROUP_ID_NOT_FOUND.code();
    }

    private DescribeGroupsResponseData.DescribedGroup classic(String id) {
        return new DescribeGroupsResponseData.DescribedGroup()
                .setGroupId(id)
                .setErrorCode(unless("classic", id))
                .setGroupState(state(id))
                .setProtocolType(listed(id).protocolType())
                .setMembers(each(
                        cluster.group(id).assigned(),
                        partition -> new DescribeGroupsResponseData.DescribedGroupMember()
                                .setMemberId(partition.toString())
                                .setMemberAssignment(Utils.toArray(ConsumerProtocol.serializeAssignment(
                                        new ConsumerPartitionAssignor.Assignment(List.of(partition)))))));
    }

    private ConsumerGroupDescribeResponseData.DescribedGroup consumer(String id) {
        var group = new ConsumerGroupDescribeResponseData.DescribedGroup().setGroupId(id);
        for (TopicPartition partition : cluster.group(id).assigned()) {
            var member = new ConsumerGroupDescribeResponseData.Member().setMemberId(partition.toString());
            var assigned = new ConsumerGroupDescribeResponseData.TopicPartitions()
                    .setTopicName(partition.topic())
                    .setPartitions(List.of(partition.partition()));
            member.assignment().topicPartitions().add(assigned);
            group.members().add(member);
        }
        return group.setErrorCode(unless("consumer", id)).setGroupState(state(id));
    }

    private ShareGroupDescribeResponseData.DescribedGroup share(String id) {
        var group = new ShareGroupDescribeResponseData.DescribedGroup().setGroupId(id);
        for (TopicPartition partition : cluster.group(id).assigned()) {
            var member = new ShareGroupDescribeResponseData.Member().setMemberId(partition.toString());
            var assigned = new ShareGroupDescribeResponseData.TopicPartitions()
                    .setTopicName(partition.topic())
                    .setPartitions(List.of(partition.partition()));
            member.assignment().topicPartitions().add(assigned);
            group.members().add(member);
        }
        return group.setErrorCode(unless("share", id)).setGroupState(state(id));
    }

    private StreamsGroupDescribeResponseData.DescribedGroup streams(String id) {
        var topology = new StreamsGroupDescribeResponseData.Topology().setSubtopologies(new ArrayList<>());
        var group = new StreamsGroupDescribeResponseData.DescribedGroup().setGroupId(id);
        for (TopicPartition partition : cluster.group(id).assigned()) {
            String name = partition.toString();
            topology.subtopologies()
                    .add(new StreamsGroupDescribeResponseData.Subtopology()
                            .setSubtopologyId(name)
                            .setSourceTopics(List.of(partition.topic())));
            var member = new StreamsGroupDescribeResponseData.Member().setMemberId(name);
            var task = new StreamsGroupDescribeResponseData.TaskIds()
                    .setSubtopologyId(name)
                    .setPartitions(List.of(partition.partition()));
            member.assignment().activeTasks().add(task);
            group.members().add(member);
        }
        return group.setErrorCode(unless("streams", id))
                .setGroupState(state(id))
                .setTopology(topology);
    }

    private OffsetFetchResponseData.OffsetFetchResponseGroup commits(String id) {
        Group group = cluster.group(id);
        var answer = new OffsetFetchResponseData.OffsetFetchResponseGroup().setGroupId(id);
        if (group.denied()) {
            return answer.setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code());
        }
        if (group.kind() != RandomCluster.Kind.SHARE) {
            group.commits()
                    .forEach((partition, offset) -> answer.topics()
                            .add(new OffsetFetchResponseData.OffsetFetchResponseTopics()
                                    .setName(partition.topic())
                                    .setPartitions(List.of(new OffsetFetchResponseData.OffsetFetchResponsePartitions()
                                            .setPartitionIndex(partition.partition())
                                            .setCommittedOffset(offset)))));
        }
        return answer;
    }

    /** Like Kafka, answers for each partition that the request names, with -1 where the group has not begun. */
    private DescribeShareGroupOffsetsResponseGroup starts(DescribeShareGroupOffsetsRequestGroup asked) {
        var answer = new DescribeShareGroupOffsetsResponseGroup().setGroupId(asked.groupId());
        if (cluster.group(asked.groupId()).denied()) {
            return answer.setErrorCode(Errors.GROUP_AUTHORIZATION_FAILED.code());
        }
        Map<TopicPartition, Long> commits = cluster.group(asked.groupId()).commits();
        List<TopicPartition> partitions = asked.topics() == null
                ? List.copyOf(commits.keySet())
                : asked.topics().stream()
                        .flatMap(topic ->
                                topic.partitions().stream().map(index -> new TopicPartition(topic.topicName(), index)))
                        .toList();
        for (TopicPartition partition : partitions) {
            long offset = commits.getOrDefault(partition, -1L);
            // Half of the records after an even start offset are acknowledged; after an odd one the brokers do not say.
            long lag = offset % 2 == 0 ? Math.max(0, cluster.log(partition).end() - offset) / 2 : -1;
            answer.topics()
                    .add(new DescribeShareGroupOffsetsResponseTopic()
                            .setTopicName(partition.topic())
                            .setPartitions(List.of(new DescribeShareGroupOffsetsResponsePartition()
                                    .setPartitionIndex(partition.partition())
                                    .setStartOffset(offset)
                                    .setLag(lag))));
        }
        return answer;
    }

    private ListOffsetsResponseData.ListOffsetsTopicResponse offsets(
            ListOffsetsRequestData.ListOffsetsTopic topic, byte isolation) {
        return new ListOffsetsResponseData.ListOffsetsTopicResponse()
                .setName(topic.name())
                .setPartitions(each(topic.partitions(), asked -> {
                    RandomCluster.Log log = cluster.log(new TopicPartition(topic.name(), asked.partitionIndex()));
                    long end = isolation == IsolationLevel.READ_COMMITTED.id() ? log.stable() : log.end();
                    return new ListOffsetsResponseData.ListOffsetsPartitionResponse()
                            .setPartitionIndex(asked.partitionIndex())
                            .setErrorCode(log.denied() ? Errors.TOPIC_AUTHORIZATION_FAILED.code() : 0)
                            .setOffset(asked.timestamp() == -2 ? log.start() : end);
                }));
    }

    private DescribeQuorumResponseData quorum() {
        var quorum = new DescribeQuorumResponseData.PartitionData().setLeaderId(1);
        for (int id = 1; id <= cluster.voters().size(); id++) {
            Voter voter = cluster.voters().get(id - 1);
            long fetched = switch (voter) {
                case BEHIND -> NOW - 60_000;
                case NEVER_SEEN -> -1;
                case NEW_DISK -> NOW - 6_000;
                case ID_IN_USE_TWICE -> NOW - 1_000;
                default -> NOW;
            };
            quorum.currentVoters()
                    .add(replica(id, voter == Voter.WITHOUT_DIRECTORY_ID ? Uuid.ZERO_UUID : new Uuid(id, 1), fetched));
            if (voter == Voter.NEW_DISK || voter == Voter.ID_IN_USE_TWICE) {
                quorum.observers().add(replica(id, new Uuid(id, 2), NOW));
            } else if (voter == Voter.OLD_DISK_STILL_LISTED) {
                quorum.observers().add(replica(id, new Uuid(id, 2), NOW - 60_000));
            }
        }
        return new DescribeQuorumResponseData()
                .setTopics(List.of(new DescribeQuorumResponseData.TopicData()
                        .setTopicName("__cluster_metadata")
                        .setPartitions(List.of(quorum))));
    }

    private static ReplicaState replica(int nodeId, Uuid directory, long fetched) {
        return new ReplicaState()
                .setReplicaId(nodeId)
                .setReplicaDirectoryId(directory)
                .setLastFetchTimestamp(fetched)
                .setLastCaughtUpTimestamp(fetched);
    }
}
