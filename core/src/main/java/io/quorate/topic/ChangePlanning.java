// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.cluster.Topic;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.DriftText;
import io.quorate.internal.planning.MissingConsents;
import io.quorate.internal.planning.Rejections;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.Consent;
import io.quorate.topic.TopicChanges.LeftOut;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidTopicException;

/**
 * Turns the drifts of a report into the steps that the mode and the consents allow, for {@link TopicReport#plan}. A violation that is not
 * fixed is listed as left out, with the reason. An instance builds one plan.
 */
final class ChangePlanning {
    private final TopicReport report;
    private final Mode mode;
    private final Set<Consent> consents;
    private final List<TopicStep> steps = new ArrayList<>();
    private final List<LeftOut> leftOut = new ArrayList<>();
    private final DriftRisks risks;
    private final List<TopicDrift> configDrifts = new ArrayList<>();
    private final Map<String, TopicStep.ChangeReplicationFactor> reassigned = new TreeMap<>();
    private final Set<String> assumedUncompacted = new TreeSet<>();
    private final Map<String, List<ConfigEdit>> plannedEdits = new TreeMap<>();
    private final Map<String, Risk> elrRisks = new TreeMap<>();
    private final Map<String, GrowthWarning> warnings = new TreeMap<>();
    private final Map<TopicStep, List<String>> termsByStep = new HashMap<>();
    /** For each drift whose fix waits for consents, the risks that are not accepted. */
    private final Map<TopicDrift, List<Risk>> unacceptedRisks = new HashMap<>();

    private final Contradictions contradictions;
    private final Set<String> recreated;
    private final Set<String> colliding;
    private final Set<String> breakingRules;

    private ChangePlanning(TopicReport report, Mode mode, Set<Consent> consents) {
        this.report = report;
        this.mode = mode;
        this.consents = Set.copyOf(consents);
        this.risks = new DriftRisks(report);
        this.contradictions = new Contradictions(report.drifts());
        this.recreated = topicsWith(TopicDrift.Recreated.class);
        this.colliding = topicsWith(TopicDrift.NameCollision.class);
        this.breakingRules = topicsWith(TopicDrift.RuleBroken.class);
    }

    private Set<String> topicsWith(Class<? extends TopicDrift> kind) {
        return report.drifts().stream()
                .filter(kind::isInstance)
                .map(TopicDrift::topic)
                .collect(Collectors.toSet());
    }

    static TopicChanges plan(TopicReport report, Mode mode, Collection<? extends Consent> consents) {
        ChangePlanning planning = new ChangePlanning(report, mode, Set.copyOf(consents));
        planning.decide();
        planning.markDriftsThatWaitForConsent();
        return planning.toChanges();
    }

    private Set<Consent> findAllMissingConsents() {
        return unacceptedRisks.isEmpty()
                ? Set.of()
                : MissingConsents.findAll(consents, given -> {
                    ChangePlanning planning = new ChangePlanning(report, mode, given);
                    return planning.buildChanges().leftOut().stream()
                            .map(LeftOut::drift)
                            .filter(drift -> segmentConfigRejection(drift).isEmpty())
                            .flatMap(drift -> planning.unacceptedRisks.getOrDefault(drift, List.of()).stream()
                                    .<Consent>map(risk -> new TopicConsent(drift.topic(), risk)))
                            .toList();
                });
    }

    /**
     * Plans a second time with every consent given for the topics that have a drift left out. The ticket then also covers a later plan that
     * has those consents.
     */
    private Approval approval() {
        Set<Consent> all = new HashSet<>(consents);
        leftOut.forEach(left -> Stream.of(Risk.values())
                .filter(Risk::canBeConsentedTo)
                .forEach(risk -> all.add(new TopicConsent(left.drift().topic(), risk))));
        ChangePlanning withAllConsents = new ChangePlanning(report, mode, all);
        Approval approval = new Approval()
                .addTerms(termsOf(steps))
                .addPending(withAllConsents.buildChanges().facts(), withAllConsents.termsOf(withAllConsents.steps));
        return addChangesFromMixedDefaults(withAllConsents.steps, approval);
    }

    /** Ignores the steps of other plans, which a plan that combines two passes also has. */
    private Approval approvalOfSteps(List<TopicStep> some) {
        List<TopicStep> own = some.stream().filter(termsByStep::containsKey).toList();
        return addChangesFromMixedDefaults(own, new Approval().addTerms(termsOf(own)));
    }

    private List<String> termsOf(List<TopicStep> some) {
        return some.stream()
                .flatMap(step -> termsByStep.getOrDefault(step, List.of()).stream())
                .toList();
    }

    private Approval addChangesFromMixedDefaults(List<TopicStep> some, Approval approval) {
        for (TopicStep step : some) {
            if (step instanceof TopicStep.AlterConfigs alter) {
                alter.set().forEach((key, value) -> {
                    Set<String> defaults = risks.effects(step.topic()).inheritedValues(key);
                    if (defaults.size() > 1) {
                        approval.addChangeFromMixedDefaults(key + " of topic " + step.topic(), defaults, value);
                    }
                });
            }
        }
        return approval;
    }

    /** Groups start and stop at any time, so their risk is no term of a ticket. Its consent is checked before the write. */
    private static List<String> riskTerms(List<Risk> found, String key, String topic) {
        return found.stream()
                .filter(risk -> risk != Risk.SAFE && risk != Risk.SKIPPED_RECORDS)
                .map(risk -> "risk " + risk.name() + " of " + key + " of topic " + topic)
                .toList();
    }

    private TopicChanges buildChanges() {
        decide();
        return toChanges();
    }

    /**
     * A drift may be left out only because another change lacks a consent, such as a broken rule that this change would repair. It must
     * not hide that giving the consent is enough.
     */
    private void markDriftsThatWaitForConsent() {
        if (unacceptedRisks.isEmpty()
                || leftOut.stream()
                        .allMatch(left -> left.kind() == Problem.Kind.NEEDS_CONSENT
                                || left.errorType().isPresent())) {
            return;
        }
        Set<Consent> all = new HashSet<>(consents);
        all.addAll(findAllMissingConsents());
        Set<TopicDrift> remaining = new ChangePlanning(report, mode, all)
                .buildChanges().leftOut().stream().map(LeftOut::drift).collect(Collectors.toSet());
        leftOut.replaceAll(left -> remaining.contains(left.drift())
                ? left
                : new LeftOut(left.drift(), left.reason().withKind(Problem.Kind.NEEDS_CONSENT)));
    }

    private void decide() {
        planReplicationFactorChanges();
        for (TopicDrift drift : report.drifts()) {
            Optional<LeftOut> reason = reasonToLeaveOut(drift);
            if (reason.isEmpty()) {
                addFix(drift);
            } else if (drift.severity() == TopicDrift.Severity.VIOLATION) {
                leftOut.add(segmentConfigRejection(drift).orElse(reason.get()));
            }
        }
        risks.editsByTopic(configDrifts).forEach(this::addAlterConfigsStep);
        steps.addAll(reassigned.values());
        dropRepairedRules();
    }

    private TopicChanges toChanges() {
        StepReview review = new StepReview(report.state(), consents, plannedEdits);
        Map<TopicStep, StepReview> reviews = new HashMap<>();
        steps.forEach(step -> reviews.put(step, review));
        return new TopicChanges(
                report.state().clusterId(),
                steps,
                leftOut,
                new TopicPlanBasis(assumedUncompacted, elrRisks, warnings, reviews),
                this::approvalOfSteps,
                this::approval,
                this::findAllMissingConsents);
    }

    /** Runs before the other steps are chosen, because other changes of the same topics may have to wait for the reassignment. */
    private void planReplicationFactorChanges() {
        for (TopicDrift drift : report.drifts()) {
            if (drift instanceof TopicDrift.ReplicationFactor replicas
                    && reasonToLeaveOut(replicas).isEmpty()) {
                reassigned.put(
                        drift.topic(),
                        new TopicStep.ChangeReplicationFactor(
                                drift.topic(),
                                observedTopic(drift.topic()).id(),
                                replicas.partitions(),
                                replicas.declared()));
            }
        }
    }

    /** Returns why the drift is not fixed in this plan; empty if it may be fixed. */
    private Optional<LeftOut> reasonToLeaveOut(TopicDrift drift) {
        boolean changesReplicas = mode == Mode.REASSIGN && drift instanceof TopicDrift.ReplicationFactor;
        if (!drift.isFixableOnline() && !changesReplicas) {
            return Optional.of(LeftOut.withoutFix(drift));
        }
        if (recreated.contains(drift.topic())) {
            return Optional.of(LeftOut.of(
                    drift, Problem.Kind.CONFLICT, "the topic was recreated and no longer has the declared id"));
        }
        Optional<String> contradiction = contradictions.contradictionBlocking(drift);
        if (contradiction.isPresent()) {
            return Optional.of(LeftOut.of(drift, Problem.Kind.INVALID, contradiction.get()));
        }
        if (drift instanceof TopicDrift.ReplicationFactor replicas) {
            Optional<Reason> despiteConsent = ReplicaPlanning.refusal(replicas, report, true);
            if (despiteConsent.isPresent() || !replicas.dropsReplicas() || isAccepted(drift.topic(), Risk.DURABILITY)) {
                return despiteConsent.map(reason -> new LeftOut(drift, reason));
            }
            unacceptedRisks.put(drift, List.of(Risk.DURABILITY));
            return ReplicaPlanning.refusal(replicas, report, false).map(reason -> new LeftOut(drift, reason));
        }
        Optional<String> waits = ReplicaPlanning.waitsForReplicas(drift, reassigned);
        if (waits.isPresent()) {
            return Optional.of(
                    LeftOut.of(drift, Problem.Kind.CONFLICT, waits.get() + askForConsentsOfSecondPass(drift)));
        }
        if (drift instanceof TopicDrift.Missing && colliding.contains(drift.topic())) {
            return Optional.of(new LeftOut(
                    drift,
                    Reason.of(
                            InvalidTopicException.class,
                            new Subject.Topic(drift.topic()),
                            "its name collides with another topic ('.' and '_' are interchangeable)")));
        }
        if (drift instanceof TopicDrift.Missing && breakingRules.contains(drift.topic())) {
            return Optional.of(LeftOut.of(drift, Problem.Kind.INVALID, "it would not be co-partitioned as declared"));
        }
        return missingModeOrConsent(drift, risks.of(drift));
    }

    /**
     * Records the consents that a config edit will lack once its topic has its new replicas, because {@code apply} then makes the edit in a
     * second pass. Returns a clause that names them, or empty text.
     */
    private String askForConsentsOfSecondPass(TopicDrift drift) {
        int replicas = Objects.requireNonNull(reassigned.get(drift.topic())).to();
        List<Risk> missing = risks.ofEditWithReplicas(drift, replicas).stream()
                .filter(risk -> risk.canBeConsentedTo() && !isAccepted(drift.topic(), risk))
                .toList();
        if (missing.isEmpty()) {
            return "";
        }
        unacceptedRisks.put(drift, missing);
        return ", with consent to " + DriftRisks.names(missing);
    }

    /**
     * Returns why brokers would reject a declared {@code segment.*} value, in the modes that set configs. This reason replaces any other: a
     * segment size below Kafka's minimum is also a risk, but consent to that risk would not help.
     */
    private Optional<LeftOut> segmentConfigRejection(TopicDrift drift) {
        if (mode.compareTo(Mode.RECONCILE_SAFE) < 0
                || !(drift instanceof TopicDrift.Config config)
                || !config.key().startsWith("segment.")) {
            return Optional.empty();
        }
        return new KafkaLimits(report.state())
                .rangeProblem(config.key(), config.declared().trim())
                .map(cause -> new LeftOut(
                        drift,
                        Rejections.rejection(new Subject.Topic(drift.topic()), cause),
                        LeftOut.Ground.REJECTION));
    }

    private Optional<LeftOut> missingModeOrConsent(TopicDrift drift, List<Risk> all) {
        Mode needed = neededMode(drift, all);
        if (mode.compareTo(needed) < 0) {
            Reason byMode = DriftText.modeRequired(new Subject.Topic(drift.topic()), needed.word(), mode.word());
            // That a topic is missing tells a caller more than that the mode does not create it.
            Reason reason =
                    drift instanceof TopicDrift.Missing ? drift.toProblem().withMessage(byMode.message()) : byMode;
            return Optional.of(new LeftOut(drift, reason, LeftOut.Ground.MODE));
        }
        List<Risk> missing = all.stream()
                .filter(risk -> risk != Risk.SAFE && !isAccepted(drift.topic(), risk))
                .toList();
        if (!missing.isEmpty() && missing.stream().allMatch(Risk::canBeConsentedTo)) {
            unacceptedRisks.put(drift, missing);
        }
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(LeftOut.of(
                        drift,
                        Problem.Kind.NEEDS_CONSENT,
                        "the fix " + risks.cost(drift, missing)
                                + "; consent to " + DriftRisks.names(missing) + " is required for this topic"
                                + risks.detail(drift)));
    }

    private boolean isAccepted(String topic, Risk risk) {
        return mode.compareTo(Mode.RECONCILE) >= 0 && consents.contains(new TopicConsent(topic, risk));
    }

    private static Mode neededMode(TopicDrift drift, List<Risk> risks) {
        if (drift instanceof TopicDrift.Missing) {
            return Mode.CREATE_MISSING;
        }
        return risks.contains(Risk.SAFE) ? Mode.RECONCILE_SAFE : Mode.RECONCILE;
    }

    /**
     * Adds the step that creates a topic or adds partitions. A config drift is only collected, because all of a topic's config edits become
     * one step.
     */
    private void addFix(TopicDrift drift) {
        switch (drift) {
            case TopicDrift.Missing missing -> {
                TopicPolicy policy = missing.policy();
                steps.add(new TopicStep.Create(
                        drift.topic(),
                        policy.partitions().orElseThrow().minimum(),
                        policy.replicationFactor()
                                .orElse(
                                        policy.usesDefaultReplicationFactor()
                                                ? TopicStep.Create.CLUSTER_DEFAULT
                                                : TopicStep.Create.CHOSEN),
                        policy.configs(),
                        missing.minReplicationFactor()));
            }
            case TopicDrift.TooFewPartitions few -> {
                Topic topic = observedTopic(drift.topic());
                TopicStep step = new TopicStep.GrowPartitions(
                        topic.name(), topic.id(), few.seen(), few.declared().minimum());
                steps.add(step);
                GrowthWarning warning = risks.growthWarning(drift);
                warnings.put(topic.name(), warning);
                List<String> terms = new ArrayList<>(riskTerms(risks.of(drift), "partitions", topic.name()));
                if (!warning.streams().isEmpty()) {
                    terms.add("risk to Kafka Streams of partitions of topic " + topic.name());
                }
                termsByStep.put(step, terms);
                // Without that consent, the step holds only while the topic is not compacted. The run checks that
                // again.
                if (!isAccepted(topic.name(), Risk.DATA_LOSS)) {
                    assumedUncompacted.add(topic.name());
                }
            }
            case TopicDrift.Config _, TopicDrift.Inherited _, TopicDrift.UndeclaredOverride _ ->
                configDrifts.add(drift);
            case TopicDrift.ReplicationFactor _ -> {} // planReplicationFactorChanges has planned its step
            case TopicDrift.NotReadable _,
                    TopicDrift.Recreated _,
                    TopicDrift.NameCollision _,
                    TopicDrift.TooManyPartitions _,
                    TopicDrift.Undeclared _,
                    TopicDrift.RuleBroken _ -> {}
        }
    }

    /** Judges the accepted edits of a topic once more, as the one write that they become. */
    private void addAlterConfigsStep(String topic, List<ConfigEdit> edits) {
        ConfigEffects effects = risks.effects(topic);
        Map<TopicDrift, List<ConfigRisk>> judged = effects.judge(edits, risk -> isAccepted(topic, risk));
        List<ConfigEdit> made = new ArrayList<>();
        List<String> terms = new ArrayList<>();
        for (ConfigEdit edit : edits) {
            List<Risk> found = judged.getOrDefault(edit.drift(), List.of()).stream()
                    .map(ConfigRisk::risk)
                    .toList();
            missingModeOrConsent(edit.drift(), DriftRisks.gravestFirst(found)).ifPresentOrElse(leftOut::add, () -> {
                made.add(edit);
                terms.addAll(riskTerms(found, edit.key(), topic));
            });
        }
        Map<String, String> set = new TreeMap<>();
        Set<String> removed = new TreeSet<>();
        made.forEach(edit ->
                edit.value().ifPresentOrElse(value -> set.put(edit.key(), value), () -> removed.add(edit.key())));
        made.forEach(edit -> ConfigEffects.eligibleLeadersRisk(report.state(), topic, edit.key())
                .ifPresent(accepted -> elrRisks.put(topic, accepted.risk())));
        if (!made.isEmpty()) {
            plannedEdits.put(topic, made);
            ConfigEffects.Premises premises = effects.premises(made);
            TopicStep step = new TopicStep.AlterConfigs(
                    topic, observedTopic(topic).id(), set, removed, premises.values(), premises.brokerDefaults());
            steps.add(step);
            termsByStep.put(step, terms);
        }
    }

    /** A broken rule has no step of its own, but the steps for the topic's declaration may repair it. */
    private void dropRepairedRules() {
        Map<String, List<TopicStep>> byTopic = steps.stream().collect(Collectors.groupingBy(TopicStep::topic));
        leftOut.removeIf(left -> left.drift() instanceof TopicDrift.RuleBroken rule
                && byTopic.containsKey(rule.topic())
                && RuleCheck.isRepairedBy(rule, byTopic.get(rule.topic()), report.state()));
    }

    private Topic observedTopic(String topic) {
        return report.state().topic(topic).orElseThrow();
    }
}
