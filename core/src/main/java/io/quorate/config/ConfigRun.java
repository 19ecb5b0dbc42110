// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import io.quorate.cluster.ConfigValue;
import io.quorate.error.KafkaOperationException;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.admin.WriteMode;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.result.ChangeResult;
import io.quorate.result.OperationResult.Changed;
import io.quorate.time.Time;
import io.quorate.topic.Risk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link Configs#apply}: plans the change again, refuses it if it is stale or lacks a consent, writes it, and reads it back. */
final class ConfigRun {
    private static final Duration SEEN_WITHIN = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(ConfigRun.class);

    private final AdminCalls calls;
    private final ConfigReads reads;
    private final Time time;

    ConfigRun(AdminCalls calls, ConfigReads reads, Time time) {
        this.calls = calls;
        this.reads = reads;
        this.time = time;
    }

    ChangeResult apply(ConfigPlan plan, Set<Risk> accepted) {
        String subject = Resources.subject(plan.resource());
        if (!plan.isExecutable()) {
            return refused(plan, plan.problems());
        }
        ObservedConfigs seen;
        try {
            seen = reads.forPlan(plan.basis().change());
        } catch (OperationInterruptedException e) {
            throw e;
        } catch (KafkaOperationException e) {
            return refused(plan, List.of(Reason.causedBy(e, plan.subject(), String.valueOf(e.getMessage()))));
        }
        ConfigPlan fresh = replan(plan, seen);
        List<Reason> objections = objections(plan, fresh, seen, accepted);
        if (!objections.isEmpty()) {
            return refused(fresh, objections);
        }
        ConfigPlanBasis basis = fresh.basis();
        if (!basis.isDone()) {
            try {
                AdminCalls.writeAndRecheck(
                        () -> calls.configs()
                                .alter(plan.resource(), basis.writes(), basis.pins())
                                .ifPresent(error -> {
                                    throw error;
                                }),
                        () -> recheck(fresh, accepted));
            } catch (KafkaException e) {
                return failed(fresh, e);
            }
            LOG.info("Changed {} on {}", basis.writes().keySet(), subject);
        }
        return readBack(fresh, seen);
    }

    /**
     * Plans the same change from the current configs. Brokers validate the write itself, so a separate validation is requested only for a
     * keystore or truststore reload, whose file may have been replaced since planning.
     */
    private ConfigPlan replan(ConfigPlan plan, ObservedConfigs seen) {
        boolean reloads = new ConfigPlanBasis(seen, plan.basis().change()).reloads();
        return ConfigPlanner.plan(
                seen, plan.basis().change(), writes -> reloads ? validate(plan.resource(), writes) : Optional.empty());
    }

    /** After a write with an unknown outcome, finds out whether it was applied, may be repeated, or must keep its error. */
    private Recheck recheck(ConfigPlan plan, Set<Risk> accepted) {
        ObservedConfigs seen = reads.forPlan(plan.basis().change());
        ConfigPlan fresh = replan(plan, seen);
        return !objections(plan, fresh, seen, accepted).isEmpty()
                ? Recheck.UNKNOWN
                : Recheck.appliedIf(fresh.basis().isDone());
    }

    /** Why the plan must not be applied, given the one that would be made now. */
    static List<Reason> objections(ConfigPlan plan, ConfigPlan fresh, ObservedConfigs seen, Set<Risk> accepted) {
        Optional<Reason> mismatch = plan.basis().resourceMismatch(seen);
        if (mismatch.isPresent()) {
            return List.of(mismatch.get());
        }
        if (!fresh.isExecutable()) {
            return fresh.problems();
        }
        List<String> stale = new ArrayList<>(plan.basis().changedByOthers(seen));
        if (!fresh.basis().isDone()) {
            plan.basis().pins().staleReason(fresh.basis().pins()).ifPresent(stale::add);
        }
        if (stale.isEmpty()) {
            // The consent covers only what the plan showed, so a new risk or another resulting value makes the plan
            // stale. A new topic that is not at risk does not.
            Set<String> shown =
                    plan.effects().stream().flatMap(ConfigRun::riskKeys).collect(Collectors.toSet());
            Map<String, Set<Optional<String>>> outcomes = plan.effects().stream()
                    .collect(Collectors.groupingBy(
                            ConfigRun::subjectAndKey, Collectors.mapping(ConfigRun::valueAfter, Collectors.toSet())));
            stale.addAll(ConfigPlan.lines(fresh.effects().stream()
                    .filter(effect -> !riskKeys(effect).allMatch(shown::contains)
                            || resultsInUnplannedValue(effect, outcomes.getOrDefault(subjectAndKey(effect), Set.of())))
                    .toList()));
            fresh.describeOfflineTopicsBeyond(plan.offlineTopics()).ifPresent(stale::add);
        }
        if (!stale.isEmpty()) {
            return List.of(Reason.outdated(
                    plan.subject(), "the plan is stale (" + String.join("; ", stale) + "); plan again"));
        }
        List<Risk> lacking =
                fresh.risks().stream().filter(risk -> !accepted.contains(risk)).toList();
        List<ConfigPlan.Effect> risky = fresh.effects().stream()
                .filter(effect -> !Collections.disjoint(effect.risks().keySet(), lacking))
                .toList();
        return lacking.isEmpty()
                ? List.of()
                : List.of(new Reason(
                        Problem.Kind.NEEDS_CONSENT,
                        plan.subject(),
                        Lines.under(
                                        "there is no consent to " + lacking
                                                + "; to accept that, pass it to apply(plan, ...)",
                                        "  ",
                                        ConfigPlan.lines(risky))
                                // A risk may come only from what could not be seen.
                                + fresh.notes().stream()
                                        .map(note -> Lines.next("  Note: " + note))
                                        .collect(Collectors.joining()),
                        Optional.empty()));
    }

    private static Stream<String> riskKeys(ConfigPlan.Effect effect) {
        return effect.risks().keySet().stream().map(risk -> subjectAndKey(effect) + " " + risk);
    }

    /**
     * Whether the effect now results in a known value other than the planned ones, as a removal does if the default has changed since
     * planning. False if a planned value is unknown.
     */
    private static boolean resultsInUnplannedValue(ConfigPlan.Effect effect, Set<Optional<String>> planned) {
        return valueAfter(effect).isPresent()
                && !planned.isEmpty()
                && !planned.contains(Optional.<String>empty())
                && !planned.contains(valueAfter(effect));
    }

    private static String subjectAndKey(ConfigPlan.Effect effect) {
        return effect.subjectText() + " " + effect.key();
    }

    private static Optional<String> valueAfter(ConfigPlan.Effect effect) {
        return effect.after().map(ConfigValue::value);
    }

    Optional<KafkaException> validate(ConfigResource resource, Map<String, Optional<String>> writes) {
        return Optional.ofNullable(calls.configs()
                .alter(Map.of(resource, ConfigCalls.toAlterOperations(writes)), WriteMode.VALIDATE_ONLY)
                .get(resource));
    }

    private ChangeResult readBack(ConfigPlan plan, ObservedConfigs before) {
        String subject = Resources.subject(plan.resource());
        Set<Integer> confirmedBrokers = new HashSet<>();
        // Any broker may answer for a topic or a group, and one may lag.
        Poller.Result<List<String>> missing = Poller.slowingFrom(Duration.ofMillis(100), time)
                .timeout(SEEN_WITHIN)
                .inARow(Resources.isBrokers(plan.resource()) || Resources.isLoggers(plan.resource()) ? 1 : 2)
                .until(
                        "the configs of " + subject,
                        () -> unconfirmed(plan.basis().outcome(), before, confirmedBrokers),
                        List::isEmpty);
        boolean wrote = !plan.basis().isDone();
        Changed changed = wrote ? Changed.ALL : Changed.NOTHING;
        if (!missing.last().isEmpty()) {
            String text = Text.printable(
                    "Not confirmed: the cluster " + (wrote ? "accepted" : "already had") + " the change of "
                            + subject
                            + ", but brokers did not report it within " + SEEN_WITHIN.toSeconds() + " s: "
                            + String.join("; ", missing.last()));
            return new ChangeResult(
                    plan.subject(),
                    changed,
                    text,
                    List.of(Reason.of(TimeoutException.class, plan.subject(), text)),
                    plan.unverified());
        }
        List<String> pinned = plan.basis().replacedRemovals();
        List<String> lines = new ArrayList<>(List.of((wrote ? "Changed " : "Nothing to change on ")
                + subject
                + (pinned.isEmpty() ? "" : ", but the pin of " + Text.and(pinned) + " stays")
                + (wrote ? ":" : ".")));
        lines.addAll(ConfigPlan.lines(plan.effects()));
        plan.notes().forEach(note -> lines.add("Note: " + note));
        return new ChangeResult(plan.subject(), changed, Lines.joinIndented(lines), List.of(), plan.unverified());
    }

    /** Adds the brokers that have applied every edit to {@code confirmedBrokers}, so that the next poll does not ask them again. */
    private List<String> unconfirmed(
            Map<String, Optional<String>> edits, ObservedConfigs before, Set<Integer> confirmedBrokers) {
        try {
            ObservedConfigs now = reads.readAgain(before, confirmedBrokers);
            now.brokers().forEach((nodeId, broker) -> {
                if (edits.entrySet().stream()
                        .allMatch(edit -> hasApplied(broker, edit.getKey(), edit.getValue(), now))) {
                    confirmedBrokers.add(nodeId);
                }
            });
            return differences(edits, now);
        } catch (OperationInterruptedException e) {
            throw e;
        } catch (KafkaOperationException e) {
            return List.of(String.valueOf(e.getMessage()));
        }
    }

    /** Describes each value that does not match the edits yet, and each broker that could not be read. */
    static List<String> differences(Map<String, Optional<String>> edits, ObservedConfigs now) {
        List<String> differences = new ArrayList<>(now.notes());
        edits.forEach((key, edit) -> {
            Optional<String> wanted = now.expected(key, edit);
            if (!Values.mayEqual(now.own(key), wanted)) {
                differences.add(key + " is " + Values.ownText(now.own(key)));
            }
            now.brokers().forEach((nodeId, broker) -> {
                if (!hasApplied(broker, key, edit, now)) {
                    differences.add("broker " + nodeId + " has " + key + "="
                            + Values.text(Values.of(broker.config().get(key))));
                }
            });
        });
        return differences;
    }

    /**
     * A broker may store a default that it cannot apply, for example more than twice its threads. So this checks both the stored value and,
     * unless another level overrides it, the value in use.
     */
    private static boolean hasApplied(BrokerValues broker, String key, Optional<String> edit, ObservedConfigs now) {
        ConfigValue.Source level = Resources.level(now.resource());
        Optional<String> wanted = now.expected(key, edit);
        Optional<ConfigValue> inUse = Values.of(broker.config().get(key));
        boolean isLevelInUse = wanted.isPresent()
                && inUse.filter(value -> value.source() == level).isPresent();
        return Values.mayEqual(broker.settings().valueFrom(level, key), wanted)
                && (!isLevelInUse || Values.mayEqual(inUse, wanted));
    }

    private static ChangeResult refused(ConfigPlan plan, List<Reason> problems) {
        String text = "Did not change the configs of " + plan.subject().text() + ": "
                + problems.stream().map(Reason::message).collect(Collectors.joining("; "));
        return new ChangeResult(plan.subject(), Changed.NOTHING, text, List.copyOf(problems), plan.unverified());
    }

    /** The broker's error may quote a secret, so both the text and the problem are redacted. */
    private static ChangeResult failed(ConfigPlan plan, KafkaException error) {
        Reason reported = AdminErrors.writeProblem(plan.subject(), error);
        Reason problem = reported.withMessage(plan.basis().redact(reported.message()));
        if (problem.kind() != Problem.Kind.OUTCOME_UNKNOWN) {
            ChangeResult refusal = refused(plan, List.of(problem));
            // Pins on other resources are separate writes, and the error does not say which of the writes were made.
            return plan.basis().pinsOtherResources()
                    ? new ChangeResult(
                            plan.subject(),
                            Changed.UNKNOWN,
                            refusal.describe(),
                            refusal.problems(),
                            refusal.unverified())
                    : refusal;
        }
        String text = "Outcome unknown: the request to change the configs of "
                + plan.subject().text() + " may have been applied (" + problem.message()
                + "). Read the state before you try again.";
        return new ChangeResult(plan.subject(), Changed.UNKNOWN, text, List.of(problem), plan.unverified());
    }
}
