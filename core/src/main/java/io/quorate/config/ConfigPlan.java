// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import io.quorate.cluster.ConfigValue;
import io.quorate.internal.config.ControllerElections;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.internal.risk.ElrImpact;
import io.quorate.internal.risk.OfflineTopics;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.ReadableTimes;
import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.AbstractPlan;
import io.quorate.result.Consent;
import io.quorate.topic.Risk;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** The planned changes to one resource's configs, with risks such as data loss. No method shows a sensitive value. Immutable. */
public final class ConfigPlan extends AbstractPlan {
    private static final int SHOWN = 10;
    private static final String UNREAD_BROKERS_FIELD = "unreadBrokers";
    private static final Pattern FACT_OF_BROKER = Pattern.compile("effective \\S+ of broker (\\d+)");

    private final ConfigPlanBasis basis;
    private final List<Effect> effects;
    private final List<Reason> problems;
    private final List<Problem> unverified;
    private final List<String> notes;

    ConfigPlan(
            ConfigPlanBasis basis,
            Collection<Effect> effects,
            List<Reason> problems,
            List<String> notes,
            List<Problem> unverified) {
        this.basis = basis;
        this.effects = List.copyOf(effects);
        this.problems = List.copyOf(problems);
        this.unverified = List.copyOf(unverified);
        this.notes = List.copyOf(notes);
    }

    /**
     * The effect of a plan on one config: the effective value before and after the change. A topic has several effects for one config if
     * the brokers have different defaults for that config. Immutable.
     */
    public static final class Effect {
        private final Subject subject;

        /** The words for the subject in texts and tickets, which may add what is unknown about it. */
        private final String subjectText;

        private final String key;
        private final Optional<ConfigValue> before;
        private final Optional<ConfigValue> after;
        private final Map<Risk, String> risks;
        private final List<String> warnings;
        private final Optional<List<String>> offlineTopics;

        Effect(
                Subject subject,
                String key,
                Optional<ConfigValue> before,
                Optional<ConfigValue> after,
                List<ConfigRisk> judged) {
            this(subject, subject.text(), key, before, after, judged, Optional.empty());
        }

        /** Only the effect on eligible leader replicas has offline topics, because it alone stands for many topics. */
        Effect(
                Subject subject,
                String subjectText,
                String key,
                Optional<ConfigValue> before,
                Optional<ConfigValue> after,
                List<ConfigRisk> judged,
                Optional<List<String>> offlineTopics) {
            this.offlineTopics = offlineTopics;
            this.subject = subject;
            this.subjectText = subjectText;
            this.key = key;
            this.before = before;
            this.after = after;
            Map<Risk, String> reasons = new EnumMap<>(Risk.class);
            judged.stream()
                    .filter(one -> one.risk() != Risk.SAFE)
                    .forEach(one -> reasons.putIfAbsent(one.risk(), one.reason()));
            this.risks = Collections.unmodifiableMap(reasons);
            this.warnings =
                    judged.stream().flatMap(one -> one.warning().stream()).toList();
        }

        List<String> warnings() {
            return warnings;
        }

        /** {@return where the value applies, for example {@code broker 1} or {@code topic orders}} */
        public Subject subject() {
            return subject;
        }

        String subjectText() {
            return subjectText;
        }

        /**
         * {@return the name that the config has on the {@link #subject()}} For example, the broker config {@code log.retention.ms} is named
         * {@code retention.ms} on a topic.
         */
        public String key() {
            return key;
        }

        /** {@return the value now; empty if there is none, or it is unknown} */
        public Optional<ConfigValue> before() {
            return before;
        }

        /** {@return the value afterwards; empty if there is none, or it is unknown} */
        public Optional<ConfigValue> after() {
            return after;
        }

        /** {@return the risks that you must accept in {@link Configs#apply}, each with its reason} */
        public Map<Risk, String> risks() {
            return risks;
        }

        private String change() {
            return key + " " + Values.text(before) + " -> " + Values.text(after)
                    + risks.entrySet().stream()
                            .map(risk -> "; " + risk.getKey() + ": " + risk.getValue())
                            .collect(Collectors.joining());
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Effect effect && toString().equals(effect.toString());
        }

        @Override
        public int hashCode() {
            return toString().hashCode();
        }

        @Override
        public String toString() {
            return subjectText + ": " + change();
        }
    }

    /** {@return the id of the cluster that the plan is for} */
    public String clusterId() {
        return basis.clusterId();
    }

    /** {@return the resource to change} */
    public ConfigResource resource() {
        return basis.change().resource();
    }

    /**
     * {@return the effective values before and after the change} A change to broker configs has effects for each broker that it applies to.
     * If a topic inherits a changed value, the list also has effects for that topic.
     */
    public List<Effect> effects() {
        return effects;
    }

    /** {@return the risks that you must accept by passing them to {@link Configs#apply}} */
    public Set<Risk> risks() {
        Set<Risk> all = EnumSet.noneOf(Risk.class);
        effects.forEach(effect -> all.addAll(effect.risks().keySet()));
        return Collections.unmodifiableSet(all);
    }

    @Override
    protected List<Consent> findMissingConsents() {
        return risks().stream()
                .filter(Risk::canBeConsentedTo)
                .map(risk -> Consent.of(subject(), risk))
                .toList();
    }

    /** The subject of this plan's consents. Consent for a default also covers the topics that inherit it. */
    Subject subject() {
        return Resources.toSubject(resource());
    }

    /** {@return why the plan cannot be applied, even if you accept its risks; empty if the plan can be applied} */
    @Override
    public List<Reason> problems() {
        return problems;
    }

    /** {@return why brokers did not validate the change, and the brokers and topics that could not be read} */
    @Override
    public List<Problem> unverified() {
        return unverified;
    }

    private List<String> problemTexts() {
        return problems.stream().map(Reason::message).toList();
    }

    /** {@return notes to review before applying the plan, for example that a change is irreversible} */
    public List<String> notes() {
        return notes;
    }

    ConfigPlanBasis basis() {
        return basis;
    }

    /** The offline topics whose eligible leader replicas the plan would clear. */
    List<String> offlineTopics() {
        return effects.stream()
                .flatMap(effect -> effect.offlineTopics.orElse(List.of()).stream())
                .toList();
    }

    /** Describes the {@link #offlineTopics} that an earlier plan did not list; empty if there are none. */
    Optional<String> describeOfflineTopicsBeyond(List<String> planned) {
        return OfflineTopics.describeAdded("writing " + ElrImpact.CONFIG, planned, offlineTopics());
    }

    ConfigPlan refusing(List<Reason> more) {
        return new ConfigPlan(
                basis, effects, Stream.concat(more.stream(), problems.stream()).toList(), notes, unverified);
    }

    /** {@return a human-readable plan} Resources with the same effect share one line. Each line names at most ten resources. */
    @Override
    public String describe() {
        String subject = Resources.subject(resource());
        List<String> lines = new ArrayList<>();
        if (!problems.isEmpty()) {
            lines.add("Refused to change the configs of " + subject + ":");
        } else {
            lines.add(basis.isDone() ? "Nothing to change on " + subject + "." : "Will change " + subject + ":");
        }
        lines.addAll(problemTexts());
        lines.addAll(lines(effects));
        notes.forEach(note -> lines.add("Note: " + note));
        if (problems.isEmpty() && !risks().isEmpty()) {
            lines.add("Needs consent to " + risks());
        }
        return ReadableTimes.addTo(Lines.joinIndented(lines));
    }

    static List<String> lines(List<Effect> effects) {
        Map<String, List<String>> subjects = effects.stream()
                .collect(Collectors.groupingBy(
                        Effect::change,
                        LinkedHashMap::new,
                        Collectors.mapping(Effect::subjectText, Collectors.toList())));
        List<String> lines = new ArrayList<>();
        subjects.forEach((change, all) -> lines.add(Text.list(all, SHOWN) + ": " + change));
        return lines;
    }

    @Override
    protected JsonObject addDetails(JsonObject json) {
        return json.put("clusterId", clusterId())
                .put("type", resource().type())
                .put("name", resource().name())
                .put("keys", basis.writes().keySet())
                .put("risks", risks())
                .put("refusals", problemTexts())
                .put("notes", notes)
                .put(UNREAD_BROKERS_FIELD, Optional.of(basis.unreadBrokers()).filter(all -> !all.isEmpty()))
                .put("effects", effects.stream().map(ConfigPlan::json).toList());
    }

    @Override
    public boolean isExecutable() {
        return problems.isEmpty();
    }

    @Override
    public List<Finding> findings() {
        List<Effect> risky =
                effects.stream().filter(effect -> !effect.risks().isEmpty()).toList();
        return Stream.<Finding>concat(
                        problems.stream(),
                        Finding.of(
                                List.of(),
                                Stream.concat(lines(risky).stream(), notes.stream())
                                        .toList())
                                .stream())
                .toList();
    }

    @Override
    public SortedMap<String, String> facts() {
        PlanFacts facts = basis.facts();
        // Topics that inherit a default come and go. Their risks are checked against the consent.
        effects.stream()
                .filter(effect ->
                        resource().type() == ConfigResource.Type.TOPIC || !(effect.subject instanceof Subject.Topic))
                .filter(effect -> basis.writes().containsKey(effect.key()) && !basis.isSecret(effect.key()))
                .collect(Collectors.groupingBy(
                        effect -> "effective " + effect.key() + " of " + effect.subjectText,
                        Collectors.mapping(
                                effect -> value(effect.before()) + " -> " + value(effect.after()), Collectors.toSet())))
                .forEach(facts::put);
        return facts.toMap();
    }

    @Override
    protected List<String> differencesInDetails(String approvedJson) {
        // Read the approved risks from the effects, because the tickets of every release contain those.
        Map<String, Set<String>> shown = new HashMap<>();
        List<String> added = new ArrayList<>();
        var _ = StoredPlanJson.read(
                approvedJson,
                stored -> stored.list("effects", String.class, effect -> {
                    String key = effect.get("key").text();
                    for (String scope :
                            List.of(key, key + " of " + effect.get("subject").text())) {
                        shown.computeIfAbsent(scope, _ -> new HashSet<>())
                                .addAll(effect.get("risks")
                                        .fields(JsonTree::text)
                                        .keySet());
                    }
                    JsonTree offline = effect.get(OfflineTopics.FIELD);
                    if (offline.isPresent()) {
                        describeOfflineTopicsBeyond(offline.list(JsonTree::text))
                                .ifPresent(added::add);
                    }
                    return key;
                }));
        for (Effect effect : effects) {
            String scope = effect.key() + " of " + effect.subjectText;
            // A topic that was created since may share a risk that was approved for the others. But an unclean election
            // loses records only of a topic that is offline, so the approver must have seen that very topic. Likewise,
            // a
            // loss on a broker depends on that broker's own file.
            Set<String> shared = new HashSet<>(shown.getOrDefault(effect.key(), Set.of()));
            if (effect.key().equals(ControllerElections.CONFIG) || effect.subject instanceof Subject.Broker) {
                shared.remove(Risk.DATA_LOSS.name());
            }
            Set<String> approved = shown.getOrDefault(scope, shared);
            effect.risks().keySet().stream()
                    .filter(risk -> !approved.contains(risk.name()))
                    .forEach(risk -> added.add("risk " + risk + " of " + scope + ": not in the approved plan"));
        }
        return added;
    }

    /**
     * Compares the facts, except those of a broker that either plan did not read. Such a fact only repeats the change of the cluster's
     * default, which has a fact of its own. The risks that come with the broker's absence are still compared.
     */
    @Override
    protected List<String> differencesFrom(String approvedJson) {
        SortedMap<String, String> facts = facts();
        Approval approval = new Approval();
        if (resource().equals(Resources.CLUSTER)) {
            List<Integer> unreadWhenFiled = StoredPlanJson.read(
                    approvedJson,
                    stored -> stored.get(UNREAD_BROKERS_FIELD)
                            .mapIfPresent(all -> all.list(JsonTree::integer))
                            .orElse(List.of()));
            approval.tolerating((subject, approved) -> {
                Matcher broker = FACT_OF_BROKER.matcher(subject);
                if (broker.matches()) {
                    String nodeId = broker.group(1);
                    return !basis.hasReadBroker(nodeId)
                            || unreadWhenFiled.stream().map(String::valueOf).anyMatch(nodeId::equals);
                }
                // The fact about unobserved topics only collects the values in the facts of all brokers.
                return subject.endsWith(" of " + TopicEffects.UNOBSERVED_TOPICS)
                        && approved.isPresent()
                        && facts.containsKey(subject);
            });
        }
        return approval.differences(facts, approvedJson);
    }

    private static String value(Optional<ConfigValue> value) {
        return value.map(ConfigValue::value).orElse("none");
    }

    private static JsonObject json(Effect effect) {
        JsonObject risks = new JsonObject();
        effect.risks().forEach((risk, reason) -> risks.put(risk.name(), reason));
        return JsonObject.of("subject", effect.subjectText)
                .put("key", effect.key())
                .put("before", effect.before().map(ConfigPlan::json))
                .put("after", effect.after().map(ConfigPlan::json))
                .put("risks", risks)
                .put(OfflineTopics.FIELD, effect.offlineTopics);
    }

    private static JsonObject json(ConfigValue value) {
        return JsonObject.of("value", value.value()).put("source", value.source());
    }
}
