// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.Gap;
import io.quorate.problem.Subject;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a listing of topics, groups or transactions may be incomplete. Kafka silently leaves out what the principal may not
 * describe, so a cluster looks empty to a principal without ACLs. Readers of groups, commits and transactions ask this class before they
 * treat a listing as complete, and add the {@link Gap} that it returns to their result.
 *
 * <p>A request for one name is denied whether or not that resource exists. So this class describes {@link #UNUSED_NAME}. The answer "not
 * found" ({@code Gap.Category.VANISHED}) shows that the principal may describe any name. A denial, or any other error, becomes the gap.
 *
 * <p>This test does not detect a DENY ACL that hides only some resources. For topics, {@code VisibilityCheck} does, with more requests.
 */
public final class ListingVisibility {
    /** A name chosen so that no resource has it, and no usual prefix of an ACL covers it. */
    public static final String UNUSED_NAME = "_.quorate-asks-whether-listings-are-whole._";

    private static final String HIDDEN_TOPICS_SUBJECT = "topics that this principal may not describe";
    private static final Subject HIDDEN_COMMITS_SUBJECT = new Subject.Other("commits in " + HIDDEN_TOPICS_SUBJECT);
    private static final String HIDDEN_GROUPS_SUBJECT = "groups that this principal may not describe";

    private final AdminCalls calls;
    private final LeaderCalls leaders;

    public ListingVisibility(AdminCalls calls) {
        this(calls, calls.leaders(List.of()));
    }

    /** Shares the descriptions of topics with the rest of an operation, which can have {@link #UNUSED_NAME} described with its own topics. */
    public ListingVisibility(AdminCalls calls, LeaderCalls leaders) {
        this.calls = calls;
        this.leaders = leaders;
    }

    /** Returns why the list of topics may be incomplete; empty if the principal may describe the unused name. */
    public Optional<Gap> findHiddenTopicsGap() {
        return gapOfDescribingTopic(UNUSED_NAME).filter(gap -> gap.category() != Gap.Category.VANISHED);
    }

    /**
     * Whether the expensive search of {@code VisibilityCheck}, through all ACLs and log dirs, could find a hidden topic although
     * {@link #findHiddenTopicsGap} found no gap. It cannot if no ACL denies describing a topic, and the principal is a super user or has a
     * wildcard ACL. In doubt the result is true.
     */
    public boolean mayFindHiddenTopics() {
        try {
            if (readTopicAcls(null, AclPermissionType.DENY).stream()
                    .map(acl -> acl.entry().operation())
                    .anyMatch(Set.of(AclOperation.DESCRIBE, AclOperation.ALL)::contains)) {
                return true;
            }
            // Work out why the principal may describe the unused name. If no ACL matches that name, it is a super
            // user, or topics without ACLs are open to everyone. If an ACL other than the wildcard matches, the
            // permission may come from that ACL, which does not cover all topics.
            Collection<AclBinding> aclsAllowingUnusedName = readTopicAcls(UNUSED_NAME, AclPermissionType.ALLOW);
            return aclsAllowingUnusedName.isEmpty()
                    ? mayAllowWithoutAcls()
                    : aclsAllowingUnusedName.stream()
                            .anyMatch(acl -> !acl.pattern().name().equals("*"));
        } catch (KafkaException e) {
            // Without an authorizer nothing is hidden, and without DESCRIBE on the cluster the search cannot run.
            return !AdminErrors.isSecurityDisabled(e) && !AdminErrors.isMissingAcl(e);
        }
    }

    /**
     * Reads the ACLs of all principals that apply to a topic name, including wildcard and prefixed ones. A null name matches all topics.
     */
    private Collection<AclBinding> readTopicAcls(@Nullable String name, AclPermissionType permission) {
        var topics = new ResourcePatternFilter(ResourceType.TOPIC, name, PatternType.MATCH);
        var entries = new AccessControlEntryFilter(null, null, AclOperation.ANY, permission);
        return calls.access()
                .describeAcls(new AclBindingFilter(topics, entries))
                .get();
    }

    /**
     * Whether {@code allow.everyone.if.no.acl.found} may be true. In that case the unused name is open to everyone, while a topic that has
     * only other principals' ACLs is hidden. This asks one broker, which reports only that the property is set, and not its value. The
     * result is also true if the broker's configs cannot be read.
     */
    private boolean mayAllowWithoutAcls() {
        return calls.cluster().describe().get().nodes().stream()
                .findFirst()
                .flatMap(node -> calls.configs()
                        .describe(ConfigCalls.brokerResource(node.id()))
                        .observed(HIDDEN_TOPICS_SUBJECT)
                        .value())
                .map(config -> config.get("allow.everyone.if.no.acl.found") != null)
                .orElse(true);
    }

    /**
     * Whether it is certain that no group has ever existed: {@code __consumer_offsets} does not exist, and the principal may describe the
     * cluster. A caller can then skip its request for a group, which would make the brokers create that topic.
     */
    public boolean hasNoGroups() {
        return lacksOffsetsTopic() && mayDescribeCluster();
    }

    private boolean lacksOffsetsTopic() {
        return gapOfDescribingTopic(GroupCalls.OFFSETS_TOPIC)
                .filter(gap -> gap.category() == Gap.Category.VANISHED)
                .isPresent();
    }

    /** Returns why a group's committed offsets may be incomplete: Kafka omits those in topics that the principal may not describe. */
    public Optional<Gap> findHiddenCommitsGap() {
        return findHiddenTopicsGap().map(gap -> gap.about(HIDDEN_COMMITS_SUBJECT));
    }

    /** Whether the gap is one that {@link #findHiddenCommitsGap} returns. */
    public static boolean isHiddenCommitsGap(Gap gap) {
        return gap.subject().equals(HIDDEN_COMMITS_SUBJECT);
    }

    /** Returns why the list of groups may be incomplete; empty if the principal sees all groups. */
    public Optional<Gap> findHiddenGroupsGap() {
        // DESCRIBE on the cluster lists all groups. Without __consumer_offsets there are no groups, and describing the
        // unused name below would make the brokers create that topic.
        if (mayDescribeCluster() || lacksOffsetsTopic()) {
            return Optional.empty();
        }
        return toGap(
                        GroupCalls.errorIfCoordinatorOffline(UNUSED_NAME, leaders)
                                .or(() -> calls.groups()
                                        .describeConsumerGroups(List.of(UNUSED_NAME), group -> group)
                                        .only()
                                        .error()),
                        HIDDEN_GROUPS_SUBJECT)
                .filter(gap -> gap.category() != Gap.Category.VANISHED);
    }

    /**
     * Returns why the list of transactions may be incomplete; empty if the principal may describe the unused name as a transactional id.
     */
    public Optional<Gap> findHiddenTransactionsGap() {
        return toGap(
                        calls.transactions()
                                .describe(List.of(UNUSED_NAME))
                                .only()
                                .error(),
                        "transactional ids that this principal may not describe")
                .filter(gap -> gap.category() != Gap.Category.VANISHED);
    }

    /**
     * Returns a gap if some transaction coordinator does not answer, since a listing silently lacks the transactions of an offline one. It
     * is for a caller that cannot describe {@code __transaction_state}. It describes 200 unused ids, which reach the coordinator of every
     * partition if that topic has at most 200.
     */
    public Optional<Gap> findTransactionCoordinatorGap() {
        // These ids have consecutive hash codes, so they belong to consecutive partitions.
        List<String> ids = IntStream.range(0, 200)
                .mapToObj(index -> UNUSED_NAME + (char) ('A' + index / 31) + (char) ('A' + index % 31))
                .toList();
        return calls
                .transactions()
                .describe(ids)
                .forEachValueCollectingGaps(
                        id -> new Subject.Other("transactions whose coordinator is offline"), (id, found) -> {})
                .stream()
                .filter(gap -> gap.category() != Gap.Category.VANISHED)
                .findFirst();
    }

    /**
     * Whether the principal has DESCRIBE on the cluster, with which brokers list all groups ({@code KafkaApis.handleListGroupsRequest}).
     * False if that is unknown, as with brokers before 2.3.
     */
    private boolean mayDescribeCluster() {
        return calls.cluster()
                .readAuthorizedOperations()
                .observed(HIDDEN_GROUPS_SUBJECT)
                .orElse(Set.of())
                .contains(AclOperation.DESCRIBE);
    }

    /** Describes a topic, and returns the error as a gap; empty if the topic could be described. */
    private Optional<Gap> gapOfDescribingTopic(String name) {
        return toGap(leaders.topicId(name).error(), HIDDEN_TOPICS_SUBJECT);
    }

    /** Converts an error to a gap. In its text, "*" replaces the unused name, so that a missing ACL is reported for all resources. */
    private static Optional<Gap> toGap(Optional<KafkaException> error, String subject) {
        return error.map(cause -> AdminErrors.gap(subject, cause))
                .map(gap -> gap.reworded(text -> text.replace(UNUSED_NAME, "*")));
    }
}
