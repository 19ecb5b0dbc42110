// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.throttle;

import io.quorate.Quorate;
import io.quorate.claim.Claims;
import io.quorate.cluster.Broker;
import io.quorate.cluster.Claim;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.facade.FeatureContexts;
import io.quorate.internal.remedy.LostNodeRemedies;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.reassignment.internal.text.ConfigTexts;
import io.quorate.reassignment.internal.throttle.AdminThrottleGateway;
import io.quorate.reassignment.internal.throttle.ConfigChange;
import io.quorate.reassignment.internal.throttle.LeaseStatus;
import io.quorate.reassignment.internal.throttle.ReplicaList;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import io.quorate.reassignment.internal.throttle.ThrottleLease;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.journal.ReassignmentJournal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Finds throttles that a crash or another tool has left behind, and removes those that you name. {@code
 * kafka-reassign-partitions} leaves its throttle until somebody runs the script with {@code --verify}.
 *
 * <pre>{@code
 * ThrottleJanitor janitor = ThrottleJanitor.of(quorate);
 * janitor.restore(journal).values().forEach(ThrottleStatus::requireSuccess); // pending cleanup of earlier runs
 * ThrottleReport report = janitor.observe();
 * LOGGER.info("Left behind:\n{}", report.describe());
 * janitor.sweep(report.left()).requireSuccess(); // or a part of it
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class ThrottleJanitor {
    private final FeatureContext context;
    private final Claims claims;
    private final ThrottleGateway gateway;

    private ThrottleJanitor(FeatureContext context, Claims claims) {
        this.context = context;
        this.claims = claims;
        this.gateway = new AdminThrottleGateway(context);
    }

    /**
     * {@return a janitor with the client and the settings of a {@link Quorate}}
     *
     * @param quorate the connection to the cluster
     */
    public static ThrottleJanitor of(Quorate quorate) {
        return new ThrottleJanitor(FeatureContexts.of(quorate), quorate.claims());
    }

    /**
     * Looks for throttles that no ongoing reassignment needs. Changes nothing. Offline brokers are not queried. The returned report lists
     * those brokers in {@link ThrottleReport#gaps()}, along with topics that the principal may not describe.
     *
     * @return the report. If a tool has a {@linkplain Claim claim} on the cluster or on any node, the report lists no throttles. A claim
     *     marks an operation in progress, and that operation may still need its throttle. If the ongoing reassignments or the claims could
     *     not be read, the report also lists no throttles
     * @throws io.quorate.observe.ClusterObservationException if the cluster does not answer at all
     */
    public ThrottleReport observe() {
        ClusterState state = claims.addTo(observeCluster(Set.of(Section.TOPICS, Section.REASSIGNMENTS)));
        List<Gap> gaps = new ArrayList<>();
        gaps.addAll(state.brokers().gaps());
        gaps.addAll(state.topics().gaps());
        state.topicVisibility().gap().ifPresent(gaps::add);
        gaps.addAll(state.reassignments().gaps());
        Set<Integer> online = state.onlineBrokers();
        for (Broker broker : state.brokers().orElse(List.of())) {
            if (!online.contains(broker.nodeId())) {
                gaps.add(new Gap(
                        new Subject.Part("throttle", new Subject.Broker(broker.nodeId())),
                        Gap.Category.UNREACHABLE,
                        LostNodeRemedies.BROKER_OFFLINE + ". " + LostNodeRemedies.REMOVE_BROKER));
            }
        }
        // A live run keeps its throttle while it is paused or between two moves.
        List<Claim> working = state.claims().orElse(List.of()).stream()
                .filter(claim -> claim.role().isEmpty())
                .toList();
        working.forEach(claim -> gaps.add(new Gap(
                Gap.Category.NOT_ASKED,
                Reason.of(Problem.Kind.CONFLICT, new Subject.Other("throttles"), claim.describe()))));
        List<Gap> unread = state.claims().gaps().stream()
                .filter(gap -> gap.category() != Gap.Category.NOT_ASKED)
                .toList();
        gaps.addAll(unread);
        if (!state.reassignments().isComplete() || !working.isEmpty() || !unread.isEmpty()) {
            return new ThrottleReport(List.of(), gaps);
        }
        List<OngoingReassignment> ongoing = state.reassignments().orElse(List.of());
        ThrottleGateway.Reading reading = gateway.read(resources(state));
        reading.failed()
                .forEach((resource, error) ->
                        gaps.add(AdminErrors.gap(new Subject.Part("throttle", ConfigTexts.subject(resource)), error)));
        return ThrottleReport.of(reading.found(), ongoing, movingLogDirs(online, reading.found(), gaps), gaps);
    }

    /**
     * Returns the brokers that may be moving replicas between their log dirs, including those that do not answer, for which it adds gaps.
     * The brokers are asked only if a log dir rate is set anywhere; otherwise all online brokers are returned.
     */
    private Set<Integer> movingLogDirs(
            Set<Integer> online, Map<ConfigResource, Map<String, String>> found, List<Gap> gaps) {
        Set<Integer> moving = new HashSet<>(online);
        if (found.values().stream().anyMatch(values -> values.containsKey(ThrottleGateway.LOG_DIR_RATE))) {
            var replies = context.calls().replicas().describeLogDirs(online, dirs -> dirs);
            gaps.addAll(replies.forEachValueCollectingGaps(
                    id -> new Subject.Part("log dirs", new Subject.Broker(id)), (id, dirs) -> {
                        var replicas = dirs.values().stream().flatMap(dir -> dir.replicaInfos().values().stream());
                        if (replicas.noneMatch(ReplicaInfo::isFuture)) {
                            moving.remove(id);
                        }
                    }));
        }
        return moving;
    }

    private static List<ConfigResource> resources(ClusterState state) {
        List<ConfigResource> resources = new ArrayList<>();
        state.topics()
                .orElse(Map.of())
                .keySet()
                .forEach(name -> resources.add(new ConfigResource(ConfigResource.Type.TOPIC, name)));
        resources.add(new ConfigResource(ConfigResource.Type.BROKER, ""));
        state.onlineBrokers()
                .forEach(id -> resources.add(new ConfigResource(ConfigResource.Type.BROKER, String.valueOf(id))));
        return resources;
    }

    /**
     * Removes throttles after reading them again. A throttle that has changed or is now needed is left alone. If some entries in a topic's
     * list of throttled replicas are still needed, those entries are kept.
     *
     * @param agreed the throttles to remove, from a {@link #observe() report}
     * @return the throttles that were removed and those that were kept
     * @throws io.quorate.error.KafkaOperationException if the brokers are older than Kafka 2.3; nothing was changed
     */
    public ThrottleSweep sweep(Collection<LeftThrottle> agreed) {
        ThrottleReport report = observe();
        List<LeftThrottle> now = report.left();
        String gaps = report.gaps().stream()
                .limit(3)
                .map(gap -> "; " + gap.describe())
                .collect(Collectors.joining());
        Map<LeftThrottle, Problem> kept = new LinkedHashMap<>();
        List<LeftThrottle> removed = new ArrayList<>();
        Map<ConfigResource, Map<String, ConfigChange>> changes = new HashMap<>();
        for (LeftThrottle left : agreed) {
            if (now.contains(left)) {
                removed.add(left);
                changes.computeIfAbsent(left.resource(), _ -> new HashMap<>()).put(left.key(), change(left));
            } else {
                String reason = "it has changed since it was reported, or could not be read again" + gaps;
                Subject subject = ConfigTexts.subject(left.resource());
                kept.put(
                        left,
                        report.gaps().stream()
                                .filter(gap -> gap.category() != Gap.Category.UNSUPPORTED
                                        && gap.errorType().isPresent())
                                .findFirst()
                                .map(gap -> gap.withMessage(reason).about(subject))
                                .orElseGet(() -> Reason.outdated(subject, reason)));
            }
        }
        Map<ConfigResource, KafkaException> failed = AdminCalls.writeAndRecheck(
                changes.keySet(),
                some -> {
                    var request = new HashMap<>(changes);
                    request.keySet().retainAll(Set.copyOf(some));
                    return gateway.alter(request);
                },
                some -> recheck(gateway.read(some), removed));
        removed.removeIf(left -> {
            KafkaException error = failed.get(left.resource());
            if (error != null) {
                kept.put(left, AdminErrors.writeProblem(ConfigTexts.subject(left.resource()), error));
            }
            return error != null;
        });
        return new ThrottleSweep(removed, kept);
    }

    private static Function<ConfigResource, Recheck> recheck(
            ThrottleGateway.Reading reading, List<LeftThrottle> removing) {
        var byResource = removing.stream().collect(Collectors.groupingBy(LeftThrottle::resource));
        return resource -> {
            Map<String, String> now = reading.found().get(resource);
            List<LeftThrottle> own = byResource.getOrDefault(resource, List.of());
            return now == null
                    ? Recheck.UNKNOWN
                    : Recheck.fromAppliedOrUnchanged(
                            own.stream().allMatch(left -> left.keep().equals(Optional.ofNullable(now.get(left.key())))),
                            own.stream().allMatch(left -> left.value().equals(now.get(left.key()))));
        };
    }

    /**
     * Deletes the config, unless a reassignment still needs a part of the list. Then only the other entries are subtracted, because the
     * list's owner may be adding entries at the same time.
     */
    private static ConfigChange change(LeftThrottle left) {
        if (left.keep().isEmpty()) {
            return ConfigChange.delete();
        }
        Set<String> away = new LinkedHashSet<>(ReplicaList.entries(Optional.of(left.value())));
        away.removeAll(ReplicaList.entries(left.keep()));
        return ConfigChange.subtract(away);
    }

    /**
     * Restores the original throttle configs from the journal, which stores the state of earlier reassignment runs. A run leaves its
     * throttle behind if its process ends early, or if a broker is down during the cleanup. After this call, any ongoing moves of these
     * runs are unthrottled. To continue a run, resume it instead of calling this method.
     *
     * @param journal the journal with the original values
     * @return the status by plan id; empty if no cleanup is pending
     * @throws io.quorate.error.JournalInUseException if a run is still using the journal; nothing was changed
     */
    public Map<String, ThrottleStatus> restore(ReassignmentJournal journal) {
        ClusterState state = observeCluster(Set.of());
        Map<String, ThrottleStatus> restored = new LinkedHashMap<>();
        for (String plan : journal.unfinished(state.clusterId())) {
            try (JournalSession session = journal.open(state.clusterId(), plan)) {
                LeaseStatus status = ThrottleLease.restore(gateway, session, state.onlineBrokers());
                // A second attempt reads again, so one lost request or response does not fail the restore.
                LeaseStatus last =
                        status.isComplete() ? status : ThrottleLease.restore(gateway, session, state.onlineBrokers());
                restored.put(
                        plan,
                        new ThrottleStatus(last.missing(), last.events(), status.hasWritten() || last.hasWritten()));
            }
        }
        return restored;
    }

    private ClusterState observeCluster(Set<Section> sections) {
        var observer = ClusterObserver.builder(context.admin())
                .callTimeout(context.callTimeout())
                .time(context.time());
        return (context.assumesAllTopicsVisible() ? observer.assumeAllTopicsVisible() : observer)
                .sections(sections)
                .build()
                .observe();
    }
}
