// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.cluster.Observed;
import io.quorate.internal.BrokerRelease;
import io.quorate.internal.BrokerSettings;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.PinChange;
import io.quorate.upgrade.plan.internal.PinRules;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;

/**
 * Makes a plan's {@link PinChange}s. A pin is raised before the first stop and shortened after the last restart, so a run that ends
 * in between leaves the longer time. The journal keeps the changes, because a plan that is made later no longer recognizes the pins.
 */
record PinUpdates(RunContext context) {
    void beforeRolls() {
        RunJournal journal = context.journal();
        List<PinChange> planned = planned();
        Map<String, String> all = recorded();
        // A plan that continues a run need not be executable, so it may lack the consent to a shorter time.
        if (context.plan().preflight().blocking().stream()
                .noneMatch(found -> found.check() == PreflightCheck.DATA_LOSS)) {
            all.putAll(PinChange.store(planned));
        }
        if (!all.equals(recorded())) {
            journal.intend(Action.PINS, "", all);
        }
        if (!journal.touched().isEmpty()) {
            return;
        }
        for (PinChange pin : pending()) {
            if (!planned.contains(pin)) {
                done(pin);
            } else if (pin.isRaise()) {
                write(pin);
                done(pin);
            } else if (!times(pin, PinChange::inFile).contains(pin.from())) {
                // It is no longer a pin, so the preconditions have not judged what it would delete.
                done(pin);
            }
        }
    }

    void afterRolls() {
        for (PinChange pin : pending()) {
            // A corrected plan may have given the files another time, and an earlier release planned by other rules.
            if (new PinRules(read(), context.plan()::change).allows(pin)) {
                write(pin);
                done(pin);
            }
        }
    }

    /** Warns of each time that the request has set or removed without effect. */
    void checkEffect() {
        UpgradeRequest request = context.plan().request();
        if (Changes.keys(Changes.qualified(request)).stream()
                .map(Changes::unqualified)
                .noneMatch(PinRules::isTime)) {
            return;
        }
        // ReadBack has just waited for these brokers, and has warned of those that it may not read.
        PinRules rules = new PinRules(context.gateway().brokerSettings().orElse(Map.of()), context.plan()::change);
        rules.withoutEffect().forEach(text -> context.tracker().warn(text + "."));
        if (!request.overrides().containsKey(PreflightCheck.CONFIGS)) {
            requireRaisesInEffect(rules);
        }
    }

    /** Finds a pin that the plan does not know: an earlier release began the run, or the plan corrects one that has raised the pin. */
    private void requireRaisesInEffect(PinRules rules) {
        Map<Integer, BrokerSettings> before = new TreeMap<>(rules.brokers());
        before.replaceAll((node, broker) -> Changes.applied(new PreviousSettings(context, node).known(), broker));
        List<PinChange> missed = new ArrayList<>(rules.find(before));
        for (PinChange pin : PinChange.parse(recorded())) {
            if (times(rules.brokers(), pin, PinChange::dynamic).contains(pin.to())) {
                rules.toStatedTime(pin.scope(), pin.key(), pin.to()).ifPresent(missed::add);
            }
        }
        List<String> reasons = missed.stream()
                .filter(PinChange::isRaise)
                .distinct()
                .map(PinUpdates::unplanned)
                .toList();
        if (!reasons.isEmpty()) {
            throw new RunStoppedException(Outcome.BLOCKED, reasons);
        }
    }

    /** Says which dynamic times a run that ends early leaves in effect. Without the brokers' answers, it names each that may have changed. */
    void warnOfEarlyEnd(Supplier<Observed<Map<Integer, BrokerSettings>>> read) {
        List<PinChange> pins = PinChange.parse(recorded());
        Map<Integer, BrokerSettings> brokers =
                pins.isEmpty() ? Map.of() : RequiredReads.attempt(read).orElse(Map.of());
        for (PinChange pin : pins) {
            Set<Long> found = times(brokers, pin, PinChange::dynamic);
            if (found.contains(pin.to()) || (found.isEmpty() && wasAttempted(pin))) {
                context.tracker()
                        .warn("The change of " + pin.describe() + (found.isEmpty() ? " may be" : " is")
                                + " in effect, although the run did not finish. It overrides the files. "
                                + pin.reversed().remedy() + ".");
            } else if (found.isEmpty() || found.contains(pin.from())) {
                context.tracker().warn("The change of " + pin.describe() + " is not in effect.");
            }
        }
    }

    static String unplanned(PinChange pin) {
        return "The plan does not change " + pin.describe() + ", so the new time in the files has no effect. Call "
                + pin.call() + ", then repeat the call.";
    }

    /** Restores the pins that the run has shortened. Can be repeated. */
    void rollBack() {
        for (PinChange pin : PinChange.parse(recorded())) {
            if (!times(pin, PinChange::dynamic).contains(pin.to())) {
                continue;
            }
            if (pin.isRaise()) {
                context.tracker()
                        .warn("The rollback does not change " + pin.reversed().describe()
                                + ", because that could delete records. It overrides the files, also after later restarts. "
                                + pin.reversed().remedy() + ".");
            } else if (planned().contains(pin) || wasAttempted(pin)) {
                write(pin.reversed());
            }
        }
    }

    /** Leaves a value that somebody else has changed or removed. */
    private void write(PinChange pin) {
        context.signals().safePoint(context.tracker());
        Set<Long> found = times(pin, PinChange::dynamic);
        if (!found.equals(Set.of(pin.from()))) {
            if (found.stream().anyMatch(time -> new PinChange(pin.scope(), pin.key(), time, pin.to()).isRaise())) {
                notWritten(pin, "it was changed to " + Text.and(found) + " after the plan was made");
            }
            return;
        }
        if (read().values().stream().anyMatch(broker -> BrokerRelease.mayRun(broker, "2.1", "2.4"))) {
            notWritten(pin, "before Kafka 2.4.1, that can drop the topics' own retention (KAFKA-9254)");
            return;
        }
        context.journal().intend(Action.PINS, journalKey(pin), Map.of());
        try {
            AdminCalls.writeAndRecheck(() -> context.gateway().changePin(pin), () -> Recheck.appliedIf(isApplied(pin)));
        } catch (KafkaException e) {
            if (AdminErrors.isTransient(e)) {
                throw e;
            }
            notWritten(pin, AdminErrors.reason(e));
            return;
        }
        context.await(
                "the brokers to apply " + pin.key(),
                context.settings().gateTimeout(),
                () -> isApplied(pin) ? List.of() : List.of("not all of them report " + pin.to()));
        context.tracker().note("Changed " + pin.describe());
    }

    /** A pin that stays longer than the files deletes nothing, so it does not stop the run. */
    private void notWritten(PinChange pin, String why) {
        String text = "Could not change " + pin.describe() + ": " + why.replaceFirst("\\.$", "")
                + ". The time in the files has no effect until you call " + pin.call() + ".";
        if (pin.isRaise()) {
            throw new RunStoppedException(Outcome.BLOCKED, List.of(Reasons.from(text, why), "Then repeat the call."));
        }
        context.tracker().warn(text);
    }

    private boolean isApplied(PinChange pin) {
        return times(pin, PinChange::dynamic).equals(Set.of(pin.to()));
    }

    /** The distinct times of the online brokers to which the pin applies. */
    private Set<Long> times(PinChange pin, BiFunction<BrokerSettings, String, Optional<Long>> time) {
        return times(read(), pin, time);
    }

    private static Set<Long> times(
            Map<Integer, BrokerSettings> brokers,
            PinChange pin,
            BiFunction<BrokerSettings, String, Optional<Long>> time) {
        Set<Long> times = new TreeSet<>();
        brokers.forEach((node, broker) -> time.apply(broker, pin.key())
                .filter(any -> pin.reaches(node, broker))
                .ifPresent(times::add));
        return times;
    }

    private Map<Integer, BrokerSettings> read() {
        return new RequiredReads(context).read("the brokers' retention", context.gateway()::brokerSettings);
    }

    private Map<String, String> recorded() {
        Map<String, String> pins =
                new TreeMap<>(context.journal().intent(Action.PINS, "").orElse(Map.of()));
        pins.keySet().removeIf(name -> !name.contains("/"));
        return pins;
    }

    private List<PinChange> planned() {
        return PinChange.parse(context.plan().pinChanges());
    }

    private boolean wasAttempted(PinChange pin) {
        return context.journal().intentOfAnyRun(Action.PINS, journalKey(pin)).isPresent();
    }

    /** Includes a planned raise that the operator has undone after an early end. */
    private List<PinChange> pending() {
        return PinChange.parse(recorded()).stream()
                .filter(pin -> !context.journal().isDone(Action.PINS, journalKey(pin))
                        || (pin.isRaise()
                                && planned().contains(pin)
                                && times(pin, PinChange::dynamic).equals(Set.of(pin.from()))))
                .toList();
    }

    private void done(PinChange pin) {
        context.journal().done(Action.PINS, journalKey(pin), Map.of());
    }

    private static String journalKey(PinChange pin) {
        return pin.scope() + "/" + pin.key() + "/" + pin.to();
    }
}
