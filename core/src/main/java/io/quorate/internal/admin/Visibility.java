// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.text.Reasons;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
 * Finds out whether listings are complete. Kafka silently leaves out what the principal may not describe, so that a cluster looks empty
 * to somebody who may see nothing. A request for one name is denied whether or not the thing exists. So this asks for a name that
 * nobody has and no prefix covers: a principal who may not describe it does not see everything.
 *
 * <p>A principal who may describe all but some, by an ACL that denies those, is not detected.
 */
public final class Visibility {
    /** A name that no resource has and no prefix covers. */
    public static final String UNUSED_NAME = "_.quorate-asks-whether-listings-are-whole._";

    private static final String TOPICS = "topics that this principal may not describe";
    private static final String COMMITS = "commits in " + TOPICS;
    private static final String GROUPS = "groups that this principal may not describe";

    private final AdminCalls calls;

    public Visibility(AdminCalls calls) {
        this.calls = calls;
    }

    /** Returns why the list of topics, and of commits in them, may lack some; empty if it does not. */
    public Optional<Gap> topics() {
        return topic(UNUSED_NAME).filter(gap -> gap.kind() != Gap.Kind.VANISHED);
    }

    /**
     * Whether a search of all ACLs and log dirs could find a hidden topic although {@link #topics} found no gap. It cannot if nothing
     * is denied, and the principal is a super user or has a wildcard ACL; nor if the principal may not describe the cluster.
     */
    public boolean mayFindHiddenTopics() {
        try {
            if (topicAcls(null, AclPermissionType.DENY).stream()
                    .map(acl -> acl.entry().operation())
                    .anyMatch(Set.of(AclOperation.DESCRIBE, AclOperation.ALL)::contains)) {
                return true;
            }
            Collection<AclBinding> matching = topicAcls(UNUSED_NAME, AclPermissionType.ALLOW);
            return matching.isEmpty()
                    ? mayAllowWithoutAcls()
                    : matching.stream().anyMatch(acl -> !acl.pattern().name().equals("*"));
        } catch (KafkaException e) {
            return !AdminErrors.isSecurityDisabled(e) && !AdminErrors.isMissingAcl(e);
        }
    }

    private Collection<AclBinding> topicAcls(@Nullable String name, AclPermissionType permission) {
        var topics = new ResourcePatternFilter(ResourceType.TOPIC, name, PatternType.MATCH);
        var entries = new AccessControlEntryFilter(null, null, AclOperation.ANY, permission);
        return calls.access().acls(new AclBindingFilter(topics, entries)).get();
    }

    /** Then another team's ACL hides its topic. Brokers report only that the property is set, not its value. */
    private boolean mayAllowWithoutAcls() {
        return calls.cluster().describe().get().nodes().stream()
                .findFirst()
                .flatMap(node -> calls.configs()
                        .describe(ConfigCalls.broker(node.id()))
                        .observed(TOPICS)
                        .value())
                .map(config -> config.get("allow.everyone.if.no.acl.found") != null)
                .orElse(true);
    }

    /** Whether no group has ever existed. A request for one would make the brokers create {@code __consumer_offsets}. */
    public boolean hasNoGroups() {
        return lacksOffsetsTopic() && mayDescribeCluster();
    }

    private boolean lacksOffsetsTopic() {
        return topic("__consumer_offsets")
                .filter(gap -> gap.kind() == Gap.Kind.VANISHED)
                .isPresent();
    }

    /** Returns why the commits of a group may lack some topics; empty if they do not. */
    public Optional<Gap> commits() {
        return topics().map(gap -> new Gap(COMMITS, gap.kind(), gap.cause()));
    }

    /** Whether the gap is that of {@link #commits}. */
    public static boolean isOfHiddenCommits(Gap gap) {
        return gap.subject().equals(COMMITS);
    }

    /** Returns why the list of groups may lack some; empty if it does not. */
    public Optional<Gap> groups() {
        // Asking about a group makes the brokers create the topic of the commits. Without that topic there are no
        // groups.
        if (mayDescribeCluster() || lacksOffsetsTopic()) {
            return Optional.empty();
        }
        return failure(
                        calls.groups().offlineCoordinator(UNUSED_NAME).or(() -> calls.groups()
                                .describeConsumerGroups(List.of(UNUSED_NAME), group -> group)
                                .only()
                                .error()),
                        GROUPS)
                .filter(gap -> gap.kind() != Gap.Kind.VANISHED);
    }

    /** Returns why the list of transactions may lack some; empty if it does not. */
    public Optional<Gap> transactions() {
        return failure(
                        calls.transactions()
                                .describe(List.of(UNUSED_NAME))
                                .only()
                                .error(),
                        "transactional ids that this principal may not describe")
                .filter(gap -> gap.kind() != Gap.Kind.VANISHED);
    }

    /** Returns why a transaction coordinator does not answer. Reaches all of up to 200 partitions, without an ACL on their topic. */
    public Optional<Gap> transactionCoordinators() {
        // These ids have consecutive hash codes, so they belong to consecutive partitions.
        List<String> ids = IntStream.range(0, 200)
                .mapToObj(index -> UNUSED_NAME + (char) ('A' + index / 31) + (char) ('A' + index % 31))
                .toList();
        return calls
                .transactions()
                .describe(ids)
                .collect(id -> "transactions whose coordinator is offline", (id, found) -> {})
                .stream()
                .filter(gap -> gap.kind() != Gap.Kind.VANISHED)
                .findFirst();
    }

    /** With that right, all groups are listed ({@code KafkaApis.handleListGroupsRequest}). Brokers before 2.3 do not say. */
    private boolean mayDescribeCluster() {
        return calls.cluster()
                .authorizedOperations()
                .observed(GROUPS)
                .orElse(Set.of())
                .contains(AclOperation.DESCRIBE);
    }

    private Optional<Gap> topic(String name) {
        return failure(
                calls.topics().describe(List.of(name), topic -> topic).only().error(), TOPICS);
    }

    private static Optional<Gap> failure(Optional<KafkaException> error, String subject) {
        return error.map(found -> AdminErrors.gap(subject, found))
                .map(gap ->
                        new Gap(subject, gap.kind(), Reasons.from(gap.cause().replace(UNUSED_NAME, "*"), gap.cause())));
    }

    /** A listing with what may be missing in it: denied if nothing at all was seen. */
    public static <T> Observed<Map<String, T>> with(Observed<Map<String, T>> listing, List<Gap> hidden) {
        if (hidden.isEmpty() || listing.value().isEmpty()) {
            return listing;
        }
        return listing.value().get().isEmpty()
                ? Observed.unavailable(hidden.get(0))
                : Observed.of(
                        listing.value().get(),
                        Stream.concat(hidden.stream(), listing.gaps().stream()).toList());
    }

    /** What was found, with the gap that something unlisted leaves. */
    public static <T> Observed<T> partial(Observed<T> found, Optional<Gap> hidden) {
        return found.value()
                .map(value -> Observed.of(
                        value,
                        Stream.concat(hidden.stream(), found.gaps().stream()).toList()))
                .orElse(found);
    }
}
