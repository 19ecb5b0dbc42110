// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.plan.RestoreStep.Outcome;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.ClusterMismatch;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.internal.risk.OfflineTopics;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.ReadableTimes;
import io.quorate.internal.text.Repeats;
import io.quorate.problem.Finding;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.result.AbstractPlan;
import io.quorate.result.Consent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * The steps that restore a metadata backup, including any refused steps and the reasons for refusing them. Nothing has been changed yet.
 */
public final class RestorePlan extends AbstractPlan {
    private static final String RISKY_ACCESS_FIELD = "riskyAccess";

    private final ClusterBackup backup;
    private final String targetId;
    private final RestoreOptions options;
    private final List<RestoreStep> steps;
    private final List<String> kept;
    private final RestoreFacts basis;
    /** This and the next supplier plan again, so they are called only on demand. */
    private final Supplier<Approval> approval;

    private final Supplier<Set<Consent>> missingConsents;

    RestorePlan(
            ClusterBackup backup,
            String targetId,
            RestoreOptions options,
            List<RestoreStep> steps,
            List<String> kept,
            RestoreFacts basis,
            Supplier<Approval> approval,
            Supplier<Set<Consent>> missingConsents) {
        this.backup = backup;
        this.targetId = targetId;
        this.options = options;
        this.steps = List.copyOf(steps);
        this.kept = List.copyOf(kept);
        this.basis = basis;
        this.approval = approval;
        this.missingConsents = missingConsents;
    }

    /** {@return the backup to restore} */
    public ClusterBackup backup() {
        return backup;
    }

    /** {@return the id of the target cluster} */
    public String targetId() {
        return targetId;
    }

    /** {@return what the restore may do} */
    public RestoreOptions options() {
        return options;
    }

    /** {@return one step for each item, such as a topic or an ACL, in execution order} */
    public List<RestoreStep> steps() {
        return steps;
    }

    /** {@return the items that exist on the target but not in the backup; they are left unchanged} */
    public List<String> kept() {
        return kept;
    }

    /**
     * Returns the steps with the given planned outcome, such as {@code CREATE} or {@code REFUSED}.
     *
     * @param outcome the outcome to select
     * @return the steps in order
     */
    public List<RestoreStep> steps(Outcome outcome) {
        return steps.stream().filter(step -> step.outcome() == outcome).toList();
    }

    /** {@return the steps that create or change something, in order; empty if there is nothing to do} */
    public List<RestoreStep> writes() {
        return steps.stream().filter(RestoreStep::isWrite).toList();
    }

    /**
     * Returns the reasons why this plan no longer matches the target. If a planned change is already in effect, for example after an
     * earlier run of this plan, the plan stays valid. The plan also stays valid if a group has meanwhile committed an offset at or after
     * the planned offset. It is stale if an item that matched the backup now needs a write, if a config write may now cost records of
     * a topic that has gone offline since, if a restored group would have no committed offset in a partition that was added since, or if
     * one of its topics was deleted and created again (topic ids show that from Kafka 2.8 on).
     *
     * @param now a new plan for the same backup and the same options
     * @return human-readable differences; empty if this plan can be applied
     */
    public List<String> outdatedBy(RestorePlan now) {
        List<String> differences = new ArrayList<>();
        ClusterMismatch.find(targetId, now.targetId).map(Reason::message).ifPresent(differences::add);
        Map<RestoreItem, RestoreStep> fresh = new HashMap<>();
        now.steps.forEach(step -> fresh.put(step.item(), step));
        for (RestoreStep step : withoutLogStarts(writes())) {
            RestoreStep again = fresh.get(step.item());
            if (again == null) {
                differences.add("planned to " + step.describe() + "; it is no longer in the plan");
            } else if (!again.equals(step) && again.outcome() != Outcome.SAME && !isRestOf(step, again)) {
                differences.add("planned to " + step.describe() + "; now it would be " + again.describe());
            }
        }
        Map<RestoreItem, RestoreStep> planned = new HashMap<>();
        steps.forEach(step -> planned.put(step.item(), step));
        boolean writesNothing = writes().isEmpty();
        for (RestoreStep step : withoutLogStarts(now.steps)) {
            RestoreStep earlier = planned.get(step.item());
            if (earlier == null
                    && step instanceof RestoreStep.Refused refused
                    && refused.kind() == Problem.Kind.NEEDS_CONSENT
                    && step.item() instanceof RestoreItem.OfGroup one) {
                // A group that was rewound since the plan is refused by partition, but has matched as a whole.
                earlier = Optional.ofNullable(planned.get(new RestoreItem.OfGroup(one.groupId(), Optional.empty())))
                        .filter(RestoreStep.Same.class::isInstance)
                        .orElse(null);
            }
            if (earlier != null && earlier.outcome() == Outcome.SAME && contradictsPlannedMatch(step, writesNothing)) {
                differences.add(step.subject() + " matched the backup when the plan was made; now it would be "
                        + step.describe());
            }
            boolean unplanned = earlier == null && step.outcome() != Outcome.SAME;
            // A new step makes the plan stale, unless it is an offset step that writes nothing and concerns no planned
            // commit. Such refusals come and go all the time.
            if (unplanned && (step.isWrite() || step.section() != RestoreSection.OFFSETS || isOfPlannedCommit(step))) {
                differences.add("new since the plan was made: " + step.describe());
            }
        }
        differences.addAll(describeTopicsRecreatedIn(now));
        differences.addAll(now.describeOfflineTopicsBeyond(basis.offlineTopics()));
        differences.addAll(now.describeAddedPartitionsBeyond(basis.warnings()));
        return differences;
    }

    /**
     * Like {@link #outdatedBy}, but compares the configs of each resource separately, and nothing else. A restore uses it between its
     * writes, when the other items have changed already.
     *
     * @param now a new plan for the same backup and the same options
     * @return for each config write of this plan that is outdated, the human-readable differences
     */
    public Map<RestoreStep, List<String>> configWritesOutdatedBy(RestorePlan now) {
        Function<RestoreItem, RestorePlan> planned = splitConfigsByResource();
        Function<RestoreItem, RestorePlan> current = now.splitConfigsByResource();
        Map<RestoreStep, List<String>> outdated = new HashMap<>();
        steps.stream()
                .filter(RestoreStep.SetConfigs.class::isInstance)
                .forEach(write ->
                        outdated.put(write, planned.apply(write.item()).outdatedBy(current.apply(write.item()))));
        outdated.values().removeIf(List::isEmpty);
        return outdated;
    }

    /** Returns a function that gives, for the item of a config write, the plan with only the steps for the configs of that resource. */
    private Function<RestoreItem, RestorePlan> splitConfigsByResource() {
        Map<RestoreItem, List<RestoreStep>> byResource = new HashMap<>();
        for (RestoreStep step : steps) {
            if (step.item() instanceof RestoreItem.OfConfigs item) {
                RestoreItem resource = new RestoreItem.OfConfigs(item.scope(), item.name(), Optional.empty());
                byResource.computeIfAbsent(resource, _ -> new ArrayList<>()).add(step);
            }
        }
        return resource -> new RestorePlan(
                backup,
                targetId,
                options,
                byResource.getOrDefault(resource, List.of()),
                List.of(),
                basis,
                Approval::new,
                Set::of);
    }

    /** Log starts never make a plan stale, because a run decides on them again just before it commits them. */
    private static List<RestoreStep> withoutLogStarts(List<RestoreStep> steps) {
        return steps.stream()
                .filter(step -> !(step instanceof RestoreStep.CommitLogStarts))
                .toList();
    }

    private List<String> describeTopicsRecreatedIn(RestorePlan now) {
        if (!now.targetId.equals(targetId)) {
            return List.of();
        }
        return steps.stream()
                .flatMap(this::topicsOf)
                .distinct()
                .filter(name -> topicId(name)
                        .flatMap(planned -> now.topicId(name).filter(current -> !current.equals(planned)))
                        .isPresent())
                .map(name -> Phrases.topic(name) + " was deleted and created again since the plan was made")
                .toList();
    }

    /** Returns the topics on whose identity a step depends. */
    private Stream<String> topicsOf(RestoreStep step) {
        return switch (step.item()) {
            case RestoreItem.OfTopic topic -> Stream.of(topic.name());
            case RestoreItem.OfConfigs configs ->
                configs.scope() == ConfigScope.TOPIC ? Stream.of(configs.name()) : Stream.empty();
            case RestoreItem.OfGroup group ->
                step.isWrite() || step.outcome() == Outcome.SAME
                        ? selectedTopicsOfGroup(group.groupId())
                        : Stream.empty();
            case RestoreItem.OfQuota _,
                    RestoreItem.OfAcl _,
                    RestoreItem.OfScramUser _,
                    RestoreItem.OfLogStarts _,
                    RestoreItem.Other _ -> Stream.empty();
        };
    }

    private Stream<String> selectedTopicsOfGroup(String groupId) {
        return Stream.ofNullable(backup.groups().orElse(Map.of()).get(groupId))
                .flatMap(saved -> saved.offsets().orElse(Map.of()).keySet().stream())
                .map(TopicPartition::topic)
                .filter(name -> options.selection()
                        .map(only ->
                                only.groups().contains(groupId) || only.topics().contains(name))
                        .orElse(true));
    }

    private Optional<Uuid> topicId(String name) {
        return Optional.ofNullable(basis.topicIds().get(name)).filter(id -> !id.equals(Uuid.ZERO_UUID));
    }

    private List<String> describeAddedPartitionsBeyond(List<RestoreWarning> plannedWarnings) {
        List<RestoreStep> writes = writes();
        // A run compares the config writes of each resource separately, and each such part has the warnings of the
        // whole plan.
        if (writes.stream().noneMatch(RestoreStep.CommitOffsets.class::isInstance)) {
            return List.of();
        }
        Set<RestoreWarning> shownWarnings = Set.copyOf(plannedWarnings);
        return basis.warnings().stream()
                .filter(warning -> !shownWarnings.contains(warning))
                .filter(warning -> writes.stream()
                        .anyMatch(step -> step instanceof RestoreStep.CommitOffsets commit
                                && warning.kind() == RestoreWarning.Kind.ADDED_PARTITIONS
                                && warning.item().equals(new RestoreItem.OfGroup(commit.group(), Optional.empty()))))
                .map(warning -> "new since the plan was made: " + warning.describe())
                .toList();
    }

    /**
     * Returns whether the new step for an item that matched the backup makes the plan stale. A refusal may only mean that the item cannot
     * be read just now, so it stops no write. It counts for a plan without writes, whose result would claim that the cluster matches.
     */
    private static boolean contradictsPlannedMatch(RestoreStep now, boolean planWritesNothing) {
        if (now instanceof RestoreStep.CommitOffsets group) {
            // Once a group has stopped, it gets a step even if only the metadata of its commits differs.
            return group.commits().entrySet().stream()
                    .anyMatch(commit -> !Objects.equals(
                            group.before().get(commit.getKey()),
                            commit.getValue().offset()));
        }
        // The configs of a broker are refused whenever it is down.
        boolean isOfBroker =
                now.item() instanceof RestoreItem.OfConfigs configs && configs.scope() == ConfigScope.BROKER;
        return now.isWrite() || (planWritesNothing && now.outcome() == Outcome.REFUSED && !isOfBroker);
    }

    /** Describes the offline topics that this plan's config writes may harm, and that an earlier plan did not list for the same config. */
    private List<String> describeOfflineTopicsBeyond(Map<String, List<String>> planned) {
        List<String> added = new ArrayList<>();
        for (RestoreStep step : steps) {
            if (step instanceof RestoreStep.SetConfigs set) {
                for (String key : set.values().keySet()) {
                    String subject = new RestoreItem.OfConfigs(set.scope(), set.name(), Optional.of(key))
                            .subject()
                            .text();
                    Optional.ofNullable(planned.get(subject))
                            .flatMap(listed -> OfflineTopics.describeAdded(
                                    "restoring " + subject,
                                    listed,
                                    basis.offlineTopics().getOrDefault(subject, List.of())))
                            .ifPresent(added::add);
                }
            }
        }
        return added;
    }

    /** Returns whether the new step commits a subset of the planned offsets, starting from the same current offsets. */
    private static boolean isRestOf(RestoreStep planned, RestoreStep now) {
        return planned instanceof RestoreStep.CommitOffsets all
                && now instanceof RestoreStep.CommitOffsets rest
                && all.commits().entrySet().containsAll(rest.commits().entrySet())
                && rest.commits().keySet().stream()
                        .allMatch(one -> Objects.equals(
                                all.before().get(one), rest.before().get(one)));
    }

    private boolean isOfPlannedCommit(RestoreStep refused) {
        return refused.item() instanceof RestoreItem.OfGroup one
                && steps.stream()
                        .anyMatch(step -> step instanceof RestoreStep.CommitOffsets commit
                                && commit.group().equals(one.groupId())
                                && one.partition()
                                        .map(commit.commits()::containsKey)
                                        .orElse(true));
    }

    /**
     * {@return a human-readable plan, with a line for each step and each {@linkplain #kept() kept} item, followed by the totals} Items that
     * already match the backup are only counted.
     */
    @Override
    public String describe() {
        StringBuilder text = new StringBuilder(Lines.terminated("restore of cluster " + backup.clusterId() + " as of "
                + backup.observedAt() + " to cluster " + targetId));
        Repeats.byKind(
                        steps.stream()
                                .filter(step -> step.outcome() != Outcome.SAME)
                                .toList(),
                        RestorePlan::groupingKey,
                        RestorePlan::name,
                        RestoreStep::describe)
                .forEach(line -> text.append(Lines.terminated("  " + line)));
        Repeats.same(warningTexts()).forEach(warning -> text.append(Lines.terminated("  warning: " + warning)));
        Repeats.similar(kept).forEach(thing -> text.append(Lines.terminated("  keep " + thing)));
        String sums = Arrays.stream(Outcome.values())
                .map(outcome -> steps(outcome).size() + " " + outcome.word())
                .collect(Collectors.joining(", "));
        text.append("  total: ").append(sums);
        return ReadableTimes.addTo(text.append('\n').toString());
    }

    /**
     * Returns the key by which similar steps are combined into one line. Values must match for writes, and for refusals that a consent can
     * turn into writes.
     */
    private static String groupingKey(RestoreStep step) {
        return step.isWrite() || (step.outcome() == Outcome.REFUSED && step.section() != RestoreSection.OFFSETS)
                ? Repeats.withoutName(name(step), step.describe())
                : Repeats.shape(step.subject().text(), step.describe());
    }

    /** Returns the name in which steps that share a line may differ. For an ACL that is its resource name, unless it is the wildcard. */
    private static String name(RestoreStep step) {
        return switch (step.item()) {
            case RestoreItem.OfAcl item -> {
                String resource = item.acl().pattern().name();
                yield resource.equals("*") ? "" : resource;
            }
            case RestoreItem.OfConfigs configs -> configs.name();
            case RestoreItem.OfTopic topic -> topic.name();
            case RestoreItem.OfQuota _,
                    RestoreItem.OfScramUser _,
                    RestoreItem.OfGroup _,
                    RestoreItem.OfLogStarts _,
                    RestoreItem.Other _ -> step.subject().text();
        };
    }

    @Override
    protected JsonObject addDetails(JsonObject json) {
        return json.put("targetId", targetId)
                .put(
                        "steps",
                        JsonParts.array(
                                steps,
                                step -> JsonObject.of("section", step.section().name())
                                        .put("subject", step.subject().text())
                                        .put("outcome", step.outcome().name())
                                        .put("detail", step.detail())))
                .put("kept", kept)
                .put(OfflineTopics.FIELD, Optional.of(basis.offlineTopics()).filter(all -> !all.isEmpty()))
                .put(RISKY_ACCESS_FIELD, riskyAccess())
                .put("warnings", Optional.of(warningTexts()).filter(all -> !all.isEmpty()));
    }

    @Override
    public boolean isExecutable() {
        return true;
    }

    @Override
    public List<Finding> findings() {
        return Stream.concat(
                        steps.stream().filter(Finding.class::isInstance).map(Finding.class::cast),
                        Finding.of(List.of(), warningTexts()).stream())
                .toList();
    }

    /** {@return the steps that are refused} */
    @Override
    public List<RestoreStep.Refused> problems() {
        return steps.stream()
                .filter(RestoreStep.Refused.class::isInstance)
                .map(RestoreStep.Refused.class::cast)
                .toList();
    }

    /** {@return what cannot be restored or is skipped, and what planning could not read and went on without} */
    @Override
    public List<Problem> unverified() {
        Stream<Problem> notRestored = steps.stream()
                .flatMap(step -> step instanceof RestoreStep.NotPossible item
                        ? Stream.of(item.reason().withMessage(item.message()))
                        : Stream.empty());
        Stream<Problem> unread = basis.warnings().stream()
                .flatMap(warning -> warning.gap().map(gap -> gap.withMessage(warning.describe())).stream());
        return Stream.concat(notRestored, unread).toList();
    }

    private List<String> warningTexts() {
        return basis.warnings().stream().map(RestoreWarning::describe).toList();
    }

    @Override
    protected Approval approval() {
        return approval.get();
    }

    @Override
    protected Set<Consent> findMissingConsents() {
        return missingConsents.get();
    }

    @Override
    protected List<String> differencesInDetails(String approvedJson) {
        return StoredPlanJson.read(approvedJson, stored -> {
            JsonTree offline = stored.get(OfflineTopics.FIELD);
            List<String> differences = describeOfflineTopicsBeyond(
                    offline.isPresent() ? offline.fields(topics -> topics.list(JsonTree::text)) : Map.of());
            return differences.isEmpty() ? describeRiskyAccessBeyond(stored) : differences;
        });
    }

    /** Returns the subjects of the ACLs and quotas that may deny or throttle running clients. Absent if all ACLs and quotas match the backup. */
    private Optional<List<String>> riskyAccess() {
        return Optional.of(basis.riskyAccess())
                .filter(_ -> steps.stream()
                        .anyMatch(step -> step.section().isAclsOrQuotas() && step.outcome() != Outcome.SAME));
    }

    /**
     * Describes the ACLs and quotas that could deny or throttle nobody when the ticket was written, and can now. These risks are not
     * terms, because a ticket without them must still cover its facts.
     */
    private List<String> describeRiskyAccessBeyond(StoredPlanJson ticket) {
        JsonTree listed = ticket.get(RISKY_ACCESS_FIELD);
        if (!listed.isPresent()) {
            return List.of();
        }
        Set<String> approved = Set.copyOf(listed.list(JsonTree::text));
        return riskyAccess().orElse(List.of()).stream()
                .filter(subject -> !approved.contains(subject))
                .map(
                        subject -> subject
                                + " needs consent now because it may deny or throttle clients, which the approved plan did not show")
                .toList();
    }

    @Override
    public SortedMap<String, String> facts() {
        return basis.toFacts(targetId, steps, List.of());
    }
}
