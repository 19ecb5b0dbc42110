// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import io.quorate.cluster.ConfigValue;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.bugs.BlindPin;
import io.quorate.internal.bugs.DroppedOverrides;
import io.quorate.internal.bugs.LogDefaultNotes;
import io.quorate.internal.bugs.MinIsrReplay;
import io.quorate.internal.bugs.RetentionPins;
import io.quorate.internal.bugs.RetentionReset;
import io.quorate.internal.bugs.SlowStart;
import io.quorate.internal.bugs.ThreadCounts;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.ControllerElections;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.planning.Rejections;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.internal.risk.ElrImpact;
import io.quorate.internal.risk.OfflineTopics;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.InternalTopics;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.topic.Risk;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/**
 * Makes a {@link ConfigPlan} from the observed configs: checks the keys, lets brokers validate the writes, and then computes the effects,
 * risks and notes. Runs when a change is planned, and again when {@link ConfigRun} applies it.
 */
final class ConfigPlanner {
    private static final Subject ELIGIBLE_LEADERS = new Subject.Other("eligible leader replicas");

    private final ObservedConfigs seen;
    private final ConfigResource resource;
    private final ConfigPlanBasis basis;
    private final List<ConfigPlan.Effect> effects = new ArrayList<>();
    private final Subject subject;
    private final List<Reason> refusals = new ArrayList<>();
    private final List<Problem> unverified;
    private final List<String> notes;

    private ConfigPlanner(ObservedConfigs seen, ConfigUpdate change) {
        this.seen = seen;
        this.resource = change.resource();
        this.subject = Resources.toSubject(resource);
        this.basis = new ConfigPlanBasis(seen, change);
        this.notes = new ArrayList<>(seen.notes());
        this.unverified = new ArrayList<>(seen.unread());
    }

    /** The validator gets the writes, and returns the brokers' error if they have one. */
    static ConfigPlan plan(
            ObservedConfigs seen,
            ConfigUpdate change,
            Function<Map<String, Optional<String>>, Optional<KafkaException>> validator) {
        ConfigPlanner planner = new ConfigPlanner(seen, change);
        planner.addKeyRefusals();
        if (planner.refusals.isEmpty() && !planner.basis.writes().isEmpty()) {
            validator.apply(planner.basis.toValidate()).ifPresent(planner::recordValidationError);
        }
        if (planner.refusals.isEmpty()) {
            planner.addEffectsAndNotes();
        }
        return new ConfigPlan(planner.basis, planner.effects, planner.refusals, planner.notes, planner.unverified);
    }

    private void addKeyRefusals() {
        ConfigUpdate change = basis.change();
        change.edits()
                .forEach((key, wanted) -> ConfigKeys.objection(seen, key, wanted, change)
                        .map(reason -> Reason.of(InvalidConfigurationException.class, subject, reason))
                        .ifPresent(refusals::add));
        if (Resources.isTopic(resource) && seen.topic().isEmpty()) {
            String prefix = "the topic could not be described: ";
            refusals.add(seen.state().topics().gaps().stream()
                    .findFirst()
                    .map(gap -> gap.withMessage(prefix + gap.describe()))
                    .orElseGet(() -> Reason.of(Problem.Kind.NOT_FOUND, subject, prefix + "it does not exist")));
        }
        if (Resources.isTopic(resource)) {
            basis.writes()
                    .forEach((key, wanted) -> InternalTopics.objectionToConfigChange(resource.name(), key, wanted)
                            .ifPresent(reason -> refusals.add(Reason.of(Problem.Kind.UNSAFE, subject, reason))));
        }
    }

    private void recordValidationError(KafkaException error) {
        Reason reported = AdminErrors.problem(subject, error);
        Reason problem = reported.withMessage(basis.redact(reported.message()));
        if (AdminErrors.isRejection(error)) {
            refusals.add(
                    problem.errorType().isPresent()
                            ? Rejections.rejection(problem)
                            : Rejections.rejection(subject, problem.message()));
        } else {
            Reason unvalidated = Rejections.unvalidated(problem);
            notes.add(unvalidated.message());
            unverified.add(unvalidated);
        }
    }

    private void addEffectsAndNotes() {
        // The risk to eligible leader replicas is a separate effect, so that a plan made before an outage becomes
        // stale.
        ConfigRisk.ofEligibleLeaders(seen.state(), resource, basis.writes().keySet())
                .ifPresent(risk -> effects.add(new ConfigPlan.Effect(
                        ELIGIBLE_LEADERS,
                        ELIGIBLE_LEADERS.text(),
                        ElrImpact.CONFIG,
                        Values.of(seen.config().get(ElrImpact.CONFIG)),
                        basis.redactedWrites()
                                .getOrDefault(ElrImpact.CONFIG, Optional.empty())
                                .or(() -> valueAfterRemoval(ElrImpact.CONFIG)),
                        List.of(risk),
                        Optional.of(OfflineTopics.losingEligibleLeaders(seen.state(), resource)))));
        Set<String> warnings = new LinkedHashSet<>();
        if (Resources.isBrokers(resource)) {
            Set<Integer> dropping = DroppedOverrides.brokersAtRisk(basis.pins(), seen.state());
            seen.brokers().forEach((nodeId, broker) -> addBrokerEffects(nodeId, broker, dropping.contains(nodeId)));
            TopicEffects topics = TopicEffects.ofBrokerChange(seen, basis);
            effects.addAll(topics.effects());
            refusals.addAll(topics.refusals());
            warnings.addAll(topics.warnings());
            notes.addAll(LogDefaultNotes.describePinsAndBugs(basis.pins()));
            BlindPin.find(basis.pins(), seen.state()).ifPresent(this::addEffectsOfBlindPin);
            warnOfThreadCounts();
            warnOfSlowStarts();
        } else if (Resources.isTopic(resource)) {
            TopicEffects topic = TopicEffects.ofTopicChange(seen, basis);
            effects.addAll(topic.effects());
            warnings.addAll(topic.warnings());
        } else {
            basis.redactedWrites()
                    .forEach((key, value) -> effects.add(new ConfigPlan.Effect(
                            subject,
                            key,
                            Values.of(seen.config().get(key)),
                            value.or(() -> valueAfterRemoval(key)),
                            List.of())));
        }
        Stream.concat(
                        effects.stream()
                                .flatMap(effect ->
                                        effect.warnings().stream().map(warning -> effect.key() + ": " + warning)),
                        warnings.stream())
                .distinct()
                .forEach(notes::add);
        basis.change().edits().forEach(this::addNoteForEdit);
        basis.irreversibleKeys()
                .forEach(key -> notes.add(
                        "the current value of " + key + " cannot be read, so the change cannot be rolled back"));
    }

    /** This risk goes with the effects on brokers, because a new effect on unobserved topics would change the facts of stored plans. */
    private Optional<ConfigRisk> electionRiskOfUnobservedTopics() {
        return InheritedConfigs.gapThatMayHideTopics(seen.state())
                .filter(gap -> TopicEffects.mayTurnOnElectionsForAllTopics(seen, basis))
                .map(gap -> new ConfigRisk(Risk.DATA_LOSS, ControllerElections.RISK_TO_UNOBSERVED_TOPICS));
    }

    /** The plan does not write this key itself, so these effects are not among its facts. */
    private void addEffectsOfBlindPin(BlindPin pin) {
        pin.brokers()
                .forEach(nodeId -> effects.add(new ConfigPlan.Effect(
                        new Subject.Broker(nodeId),
                        RetentionReset.RETENTION_KEY,
                        Optional.empty(),
                        Optional.of(new ConfigValue(
                                String.valueOf(pin.millis()), ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT)),
                        List.of(new ConfigRisk(Risk.DATA_LOSS, pin.describe())))));
    }

    /** Warns of a rejected count if the plan writes it, or a log default that a starting broker would reject with it. */
    private void warnOfThreadCounts() {
        boolean writesLogDefault = basis.writes().keySet().stream().anyMatch(RetentionReset::isTrigger);
        basis.pins().settingsAfter().values().stream()
                .flatMap(broker -> ThreadCounts.rejectedAtNextStart(broker).stream())
                .filter(jump -> writesLogDefault || basis.writes().containsKey(jump.key()))
                .map(ThreadCounts.Jump::describe)
                .distinct()
                .forEach(notes::add);
    }

    /** Warns of the brokers whose files keep less than their dynamic configs, if the plan changes what they would lose. */
    private void warnOfSlowStarts() {
        Map<String, List<Integer>> brokersByLoss = new LinkedHashMap<>();
        basis.pins().settingsAfter().forEach((nodeId, after) -> {
            Optional<String> lossBefore = Optional.ofNullable(seen.brokers().get(nodeId))
                    .map(BrokerValues::settings)
                    .flatMap(SlowStart::describeLoss);
            SlowStart.describeLoss(after)
                    .filter(loss -> !lossBefore.equals(Optional.of(loss)))
                    .ifPresent(loss -> brokersByLoss
                            .computeIfAbsent(loss, _ -> new ArrayList<>())
                            .add(nodeId));
        });
        brokersByLoss.forEach((loss, brokers) -> notes.add("also put the new value into the file of "
                + Text.named("broker", brokers) + ", because " + SlowStart.CAUSE + ", and " + loss));
    }

    private void addNoteForEdit(String key, Optional<String> wanted) {
        if (wanted.isEmpty() && seen.own(key).isEmpty()) {
            notes.add(key + " is not set on " + Resources.subject(resource) + ", so there is nothing to remove");
        } else if (basis.replacedRemovals().contains(key)) {
            notes.add(
                    0,
                    key + " is not removed, because that could reset it to seven days: a pin with the time in the files"
                            + " replaces the removal. To get another time, set " + key + " to it");
        } else if (wanted.isPresent() && basis.isSecret(key)) {
            notes.add(key + " is sensitive: its value cannot be compared or read back");
        } else if (wanted.isPresent() && Values.isStorePath(key)) {
            notes.add("the broker reloads the file of " + key
                    + " if its path or modification time has changed; check the certificate with a new connection");
        }
    }

    private Optional<ConfigValue> valueAfterRemoval(String key) {
        if (Resources.isLoggers(resource)) {
            return seen.parentLevel(key);
        }
        return Optional.ofNullable(seen.config().get(key))
                .flatMap(entry -> entry.synonyms().stream()
                        .filter(synonym -> !Resources.isSetOnResource(resource, synonym.source()))
                        .flatMap(
                                synonym -> ConfigCalls.toConfigValue(entry, synonym.value(), synonym.source()).stream())
                        .findFirst());
    }

    /**
     * Adds the effect of each written key on one broker. If the broker's own value overrides a new cluster default, refuses the change,
     * unless the caller has accepted that. An empty {@code wanted} value is a removal, which gets only a note there.
     */
    private void addBrokerEffects(int nodeId, BrokerValues broker, boolean mayDropOverrides) {
        BrokerSettings before = broker.settings();
        BrokerSettings after = before.withEdits(Resources.level(resource), basis.redactedWrites());
        basis.change().edits().forEach((key, wanted) -> {
            Optional<ConfigValue> from = before.effectiveValue(key);
            Optional<ConfigValue> to = basis.outcome().getOrDefault(key, wanted).equals(wanted)
                    ? after.effectiveValue(key)
                    : basis.pins()
                            .settingsAfter()
                            .getOrDefault(nodeId, after)
                            .effectiveValue(key); // a pin replaces the removal
            boolean shadowed = resource.isDefault()
                    && to.filter(value -> value.source() == ConfigValue.Source.DYNAMIC_BROKER)
                            .isPresent();
            if (shadowed && !Values.certainlyEquals(to, wanted)) {
                String text = "broker " + nodeId + " has its own " + key + "="
                        + to.orElseThrow().value() + ", which overrides the cluster default";
                if (wanted.isEmpty() || basis.change().keepsOverrides()) {
                    notes.add(text);
                } else if (RetentionPins.pinReplacesRemoval(before, key)) {
                    refusals.add(Reason.of(
                            Problem.Kind.CONFLICT,
                            new Subject.Broker(nodeId),
                            text + "; set the default with keepBrokerOverrides(), and then remove the broker's value,"
                                    + " which until then protects it from " + RetentionReset.BUG));
                } else {
                    refusals.add(Reason.of(
                            Problem.Kind.CONFLICT,
                            new Subject.Broker(nodeId),
                            text + "; remove it there, or accept that with keepBrokerOverrides()"));
                }
            }
            if (basis.writes().containsKey(key)) {
                boolean keepsEffectiveValue = shadowed || Values.certainlyEquals(from, to.map(ConfigValue::value));
                List<ConfigRisk> risks = new ArrayList<>(
                        keepsEffectiveValue
                                ? List.of()
                                : ConfigRisk.ofBroker(key, from.map(ConfigValue::value), to.map(ConfigValue::value)));
                if (key.equals(ControllerElections.CONFIG)) {
                    electionRiskOfUnobservedTopics().ifPresent(risks::add);
                }
                if (key.equals(ElrImpact.CONFIG) && resource.isDefault()) {
                    MinIsrReplay.warningIfAffected(seen.state())
                            .ifPresent(reason -> risks.add(new ConfigRisk(Risk.AVAILABILITY, reason)));
                }
                if (mayDropOverrides && RetentionReset.isTrigger(key)) {
                    risks.add(new ConfigRisk(Risk.DATA_LOSS, DroppedOverrides.REASON));
                }
                ThreadCounts.lossAtNextStart(
                                key, before, basis.pins().settingsAfter().getOrDefault(nodeId, after))
                        .ifPresent(reason -> risks.add(new ConfigRisk(Risk.DATA_LOSS, reason)));
                effects.add(new ConfigPlan.Effect(new Subject.Broker(nodeId), key, from, to, risks));
            }
        });
    }
}
