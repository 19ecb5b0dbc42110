// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.TopicVisibility;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ListingVisibility;
import io.quorate.internal.admin.LogDirReader;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Finds out whether a topic listing is complete, from two kinds of evidence. Both need DESCRIBE on the cluster.
 *
 * <ul>
 *   <li>Log dirs name every partition of a running broker, whichever authorizer is used.
 *   <li>Describing a name is denied whether or not the topic exists. If neither a name that no ACL covers nor a name for each ACL pattern
 *       is denied, then no name is. This also covers brokers that are down, DENY ACLs and {@code allow.everyone.if.no.acl.found}.
 * </ul>
 */
final class VisibilityCheck {
    private static final Pattern TOPIC_NAME = Pattern.compile("(?!\\.{1,2}$)[a-zA-Z0-9._-]{1,249}");
    private static final AclBindingFilter TOPIC_ACLS = new AclBindingFilter(
            new ResourcePatternFilter(ResourceType.TOPIC, null, PatternType.ANY), AccessControlEntryFilter.ANY);

    private final AdminCalls calls;
    private final Set<String> listed;

    VisibilityCheck(AdminCalls calls, Set<String> listed) {
        this.calls = calls;
        this.listed = listed;
    }

    /** Checks a state whose log dirs were requested, and reads the ACLs only if those leave a doubt. Normally sends no request. */
    TopicVisibility withLogDirs(ClusterState state) {
        TopicVisibility found = byLogDirs(state, state.logDirs());
        if (found.status() != TopicVisibility.Status.UNKNOWN) {
            return found;
        }
        boolean hasSilentBroker =
                state.logDirs().gaps().stream().anyMatch(gap -> gap.category() == Gap.Category.UNREACHABLE);
        return new VisibilityCheck(hasSilentBroker ? Hedging.forSmallReads(calls, state) : calls, listed)
                .byAcls()
                .map(gap -> unknown(gap, state.logDirs()))
                .orElse(TopicVisibility.complete());
    }

    /** Checks the ACLs now. The returned function reads the log dirs, which is expensive, only if the ACLs left a doubt. */
    Function<ClusterState, TopicVisibility> withoutLogDirs() {
        Optional<Gap> doubt = byAcls();
        return state -> doubt.map(gap -> resolve(gap, state)).orElse(TopicVisibility.complete());
    }

    private TopicVisibility resolve(Gap doubt, ClusterState state) {
        Observed<Map<Integer, List<LogDir>>> dirs =
                new LogDirReader(calls).request(state.onlineBrokers()).get();
        TopicVisibility found = byLogDirs(state, dirs);
        return found.status() == TopicVisibility.Status.UNKNOWN ? unknown(doubt, dirs) : found;
    }

    /**
     * Returns an unknown visibility with the gap that the user can fix: that of the log dirs if ACLs are unsupported, else that of the
     * ACLs.
     */
    private static TopicVisibility unknown(Gap ofAcls, Observed<?> dirs) {
        return TopicVisibility.unknown(
                ofAcls.category() == Gap.Category.UNSUPPORTED && !dirs.isComplete()
                        ? dirs.gaps().getFirst()
                        : ofAcls);
    }

    private TopicVisibility byLogDirs(ClusterState state, Observed<Map<Integer, List<LogDir>>> observed) {
        Map<Integer, List<LogDir>> dirs = observed.orElse(Map.of());
        List<LogDir> all = dirs.values().stream().flatMap(List::stream).toList();
        Set<String> hosted = new HashSet<>();
        all.forEach(dir -> hosted.addAll(dir.topics()));
        // A topic may also be unlisted because it was just created or deleted.
        Map<String, KafkaException> failures = probe(hosted);
        Set<String> hidden = new HashSet<>();
        failures.forEach((name, error) -> {
            if (AdminErrors.isMissingAcl(error)) {
                hidden.add(name);
            }
        });
        if (!hidden.isEmpty()) {
            return TopicVisibility.partial(hidden);
        }
        // The listing is complete only if every log dir of every broker was read, and they cover all listed topics.
        boolean exhaustive = failures.isEmpty()
                && state.brokers().isComplete()
                && state.brokers().orElse(List.of()).stream().allMatch(broker -> dirs.containsKey(broker.nodeId()))
                && all.stream().allMatch(dir -> dir.problem().isEmpty())
                && hosted.containsAll(listed);
        return exhaustive
                ? TopicVisibility.complete()
                : TopicVisibility.unknown(new Gap("log dirs", Gap.Category.UNREACHABLE, "some could not be read"));
    }

    /** Returns why a topic may be hidden; empty if none can be. */
    private Optional<Gap> byAcls() {
        Set<String> names = new HashSet<>(Set.of(ListingVisibility.UNUSED_NAME));
        try {
            for (AclBinding acl : calls.access().describeAcls(TOPIC_ACLS).get()) {
                String name = acl.pattern().name();
                if (acl.pattern().patternType() == PatternType.PREFIXED) {
                    // Besides the prefix itself, probe a longer name that the pattern covers.
                    names.add(name + "._");
                }
                names.add(name);
            }
        } catch (KafkaException e) {
            if (!AdminErrors.isSecurityDisabled(e)) {
                return Optional.of(AdminErrors.gap("ACLs", e));
            }
        }
        names.removeIf(name -> !TOPIC_NAME.matcher(name).matches());
        Map<String, KafkaException> failures = probe(names);
        KafkaException ofAnyName = failures.get(ListingVisibility.UNUSED_NAME);
        if (ofAnyName != null && AdminErrors.isMissingAcl(ofAnyName)) {
            return Optional.of(new Gap("topics", Gap.Category.DENIED, "Missing ACL: DESCRIBE on all topics"));
        }
        return AdminErrors.gaps(failures, Gap::topicSubject).stream().findFirst();
    }

    /** Describes the names that were not listed, and returns every error but "not found". */
    private Map<String, KafkaException> probe(Set<String> names) {
        Map<String, KafkaException> failures = calls.topics()
                .describe(
                        names.stream()
                                .filter(name -> !listed.contains(name))
                                .sorted()
                                .toList(),
                        TopicDescription::name)
                .failures();
        failures.values().removeIf(error -> AdminErrors.classify(error) == AdminErrors.Kind.NOT_FOUND);
        return failures;
    }
}
