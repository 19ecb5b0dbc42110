// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.config.BrokerRelease;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.PinChange;
import io.quorate.upgrade.plan.internal.PinRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;

/**
 * Applies a plan's {@link PinChange}s. A pin is a dynamic retention or roll time that repeats the time in the brokers' files, so that a
 * Kafka bug cannot reset it. It also overrides a new time in those files, so without this class a restart that changes the retention would
 * have no effect.
 *
 * <p>{@link ForwardRolls} raises a pin before the first stop and shortens one after the last restart. A run that ends in between therefore
 * leaves the longer time, which deletes no records. For the same reason, a rollback undoes a shortening but not a raise.
 *
 * <p>The journal keeps the changes, because a plan that is made later no longer recognizes a pin once the pin and the files differ. One
 * intent lists all changes of the run, and the original time of each pin, which outlasts a corrected plan. Each change has an intent of its own before it is written, and a result once it has been written or
 * given up.
 */
record PinUpdates(RunContext context) {
    /** Journals the plan's changes of pins. If the run has not begun a restart yet, also writes the raises and drops obsolete changes. */
    void recordAndRaiseBeforeRolls() {
        RunJournal journal = context.journal();
        List<PinChange> planned = plannedChanges();
        Map<String, String> changesToRecord = journaledChanges();
        // A plan that continues a run need not be executable, so it may lack the consent to a shorter time. Its changes
        // are journaled only if no finding of data loss blocks it.
        if (context.plan().preflight().blocking().stream()
                .noneMatch(finding -> finding.check() == PreflightCheck.DATA_LOSS)) {
            changesToRecord.putAll(PinChange.toStoredForm(planned));
        }
        if (!changesToRecord.equals(journaledChanges())) {
            Map<String, String> entries = new TreeMap<>(changesToRecord);
            PinChange.parse(changesToRecord)
                    .forEach(pin -> entries.put(originalTimeName(pin), String.valueOf(findOriginalTime(pin))));
            journal.recordIntent(JournalKey.PINS, entries);
        }
        // Once the restarts have begun, every pending change waits until they are complete.
        if (!journal.nodesWithStopIntent().isEmpty()) {
            return;
        }
        for (PinChange pin : pendingChanges()) {
            if (!planned.contains(pin)) {
                // An earlier plan journaled this change, and the current plan does not have it.
                recordDone(pin);
            } else if (pin.isRaise()) {
                writeIfUnchanged(pin);
                recordDone(pin);
            } else if (!readTimes(pin, PinChange::millisInFile).contains(pin.from())) {
                // No file has the old time any more, so the dynamic value is no longer a pin, and the preconditions
                // have not judged what shortening it would delete. Any other shortening stays pending.
                recordDone(pin);
            }
        }
    }

    /** Writes the pending changes, normally the shortenings, if {@link PinRules} allows them for the files that the brokers have loaded. */
    void applyPendingAfterRolls() {
        for (PinChange pin : pendingChanges()) {
            // A corrected plan may have given the files another time, and a stored plan may have chosen its
            // changes by other rules.
            if (new PinRules(readBrokerSettings(), context.plan()::change).allows(pin)) {
                writeIfUnchanged(pin);
                recordDone(pin);
            }
        }
    }

    /**
     * Warns of each retention or roll time that the request has set or removed without effect. Ends the run if a pin holds back a longer
     * time, unless the request overrides the {@code CONFIGS} check. {@link #requireNoRaiseSkipped} applies despite that override.
     */
    void checkNewTimesInEffect() {
        UpgradeRequest request = context.plan().request();
        if (Changes.keys(Changes.allWithScopePrefixes(request)).stream()
                .map(Changes::withoutScopePrefix)
                .noneMatch(PinRules::isRetentionOrRollTime)) {
            return;
        }
        // One attempt is enough: ReadBack has just waited for these brokers, and has warned of those it may not read.
        PinRules rules = new PinRules(context.gateway().brokerSettings().orElse(Map.of()), context.plan()::change);
        rules.describeIneffectiveTimes().forEach(text -> context.tracker().warn(text + "."));
        requireNoRaiseSkipped(rules);
        if (!request.overrides().containsKey(PreflightCheck.CONFIGS)) {
            requireRaisesInEffect(rules);
        }
    }

    /**
     * Ends the run if it has skipped a raise that the request still needs, which happens while the brokers that use the pin are offline.
     * For a planned raise, only the brokers can tell: an intent to write it may be that of a failed write, or of an earlier run whose raise
     * has been undone. A raise that any run has attempted and that is no longer planned does not count, because the operator may have
     * undone it on purpose.
     */
    private void requireNoRaiseSkipped(PinRules rules) {
        for (PinChange pin : PinChange.parse(journaledChanges())) {
            if (!pin.isRaise() || (wasAttempted(pin) && !plannedChanges().contains(pin))) {
                continue;
            }
            if (plannedChanges().contains(pin) && mayBeHiddenByOutage(pin, rules.brokers())) {
                throw unconfirmedRaise(pin);
            }
            // A corrected plan may state another time than the journaled one.
            Optional<PinChange> neededRaise =
                    rules.changeToStatedTime(pin.scope(), pin.key(), pin.from()).filter(PinChange::isRaise);
            if (neededRaise.isPresent()
                    && distinctTimes(rules.brokers(), pin, PinChange::dynamicMillis)
                            .contains(pin.from())) {
                throw RunStoppedException.blocked(
                        Problem.Kind.UNSAFE, "The run has not changed " + describeWithRemedy(neededRaise.get()));
            }
        }
    }

    /** Ends the run if a pin still has to be raised for the request's time to take effect. The plan can lack such a raise in two cases. */
    private void requireRaisesInEffect(PinRules rules) {
        // First case: the run's journal has no record of the pin. It can be recognized only
        // by comparing it with the files as they were before the run.
        Map<Integer, BrokerSettings> settingsBeforeRun = new TreeMap<>(rules.brokers());
        settingsBeforeRun.replaceAll(
                (node, broker) -> Changes.settingsAfter(new PreviousSettings(context, node).knownValues(), broker));
        List<PinChange> missedChanges = new ArrayList<>(rules.findPinChanges(settingsBeforeRun));
        // Second case: the run has changed the pin already, and a corrected plan asks for a longer time still.
        for (PinChange pin : PinChange.parse(journaledChanges())) {
            if (distinctTimes(rules.brokers(), pin, PinChange::dynamicMillis).contains(pin.to())) {
                rules.changeToStatedTime(pin.scope(), pin.key(), pin.to()).ifPresent(missedChanges::add);
            }
        }
        List<String> reasons = missedChanges.stream()
                .filter(PinChange::isRaise)
                .distinct()
                .map(PinUpdates::describeUnplannedRaise)
                .toList();
        if (!reasons.isEmpty()) {
            throw RunStoppedException.blocked(Problem.Kind.UNSAFE, reasons);
        }
    }

    /** Warns, for a call that ends early, which of the run's changes of pins are in effect and which are not. */
    void warnOfEarlyEnd(Supplier<Observed<Map<Integer, BrokerSettings>>> readBrokerSettings) {
        List<PinChange> pins = PinChange.parse(journaledChanges());
        Map<Integer, BrokerSettings> brokers = pins.isEmpty()
                ? Map.of()
                : RequiredReads.tryOnce(readBrokerSettings).orElse(Map.of());
        for (PinChange pin : pins) {
            Set<Long> dynamicTimes = distinctTimes(brokers, pin, PinChange::dynamicMillis);
            // If no broker reports a time, the journal decides: a change that was attempted may be in effect.
            if (dynamicTimes.contains(pin.to()) || (dynamicTimes.isEmpty() && wasAttempted(pin))) {
                context.tracker()
                        .warn("The change of " + pin.describe() + (dynamicTimes.isEmpty() ? " may be" : " is")
                                + " in effect, although the run did not finish. It overrides the files. "
                                + pin.reversed().remedy() + ".");
            } else if (dynamicTimes.isEmpty() || dynamicTimes.contains(pin.from())) {
                context.tracker().warn("The change of " + pin.describe() + " is not in effect.");
            }
        }
    }

    /** Returns the reason for ending a run whose plan lacks a necessary raise, with the call that makes the change by hand. */
    static String describeUnplannedRaise(PinChange pin) {
        return "The plan does not change " + describeWithRemedy(pin);
    }

    private static String describeWithRemedy(PinChange raise) {
        return raise.describe() + ", so the time in the files has no effect. Call " + raise.describeCall()
                + ", then repeat the call.";
    }

    /**
     * Raises the pins that the run has shortened to their original times. A pin that the run has raised beyond that stays, with a warning,
     * because shortening it could delete records. Can be repeated.
     */
    void rollBackShortenedPins() {
        for (PinChange pin : PinChange.parse(journaledChanges())) {
            Set<Long> dynamicTimes = readTimes(pin, PinChange::dynamicMillis);
            // Any other time is not the run's: its change was never made, or was undone or replaced since.
            raisesThatUndo(pin).stream()
                    .filter(raise -> dynamicTimes.contains(raise.from()))
                    .forEach(this::writeIfUnchanged);
            PinChange back = changeBack(pin, pin.to());
            if (dynamicTimes.contains(pin.to()) && back.reversed().isRaise()) {
                context.tracker()
                        .warn("The rollback does not change " + back.describe()
                                + ", because that could delete records. It overrides the files, also after later restarts. "
                                + back.remedy() + ".");
            }
        }
    }

    /** Returns the raise back from each shorter time that the run may have left: that of its latest plan, and that of an earlier one. */
    private List<PinChange> raisesThatUndo(PinChange pin) {
        return (isPlannedOrWasAttempted(pin) ? Stream.of(pin.to(), pin.from()) : Stream.of(pin.from()))
                .map(time -> changeBack(pin, time))
                .filter(PinChange::isRaise)
                .toList();
    }

    /** Returns the change from a time to the pin's original one, or to the one that the latest plan found, if that is longer. */
    private PinChange changeBack(PinChange pin, long time) {
        PinChange toOriginal = new PinChange(pin.scope(), pin.key(), pin.from(), originalTime(pin));
        return new PinChange(pin.scope(), pin.key(), time, toOriginal.isRaise() ? toOriginal.to() : pin.from());
    }

    /**
     * Ends the run if a broker of the plan may still use a pin that the run has shortened. {@link #rollBackShortenedPins} cannot see a pin
     * that only offline brokers use, and they would go on deleting records when they return.
     */
    void requirePinsRolledBack() {
        for (PinChange pin : PinChange.parse(journaledChanges())) {
            Map<Integer, BrokerSettings> brokers = readBrokerSettings();
            for (PinChange raise : raisesThatUndo(pin)) {
                if (mayBeHiddenByOutage(pin, brokers)
                        || distinctTimes(brokers, pin, PinChange::dynamicMillis).contains(raise.from())) {
                    throw unconfirmedRaise(raise);
                }
            }
            warnIfShorterThanFiles(pin, brokers);
        }
    }

    /**
     * Warns if one of a pin's journaled times is left after the rollback, and is shorter than the files of all brokers that use it. That
     * happens if the plan was made after a shortening by hand, or if a journal with only the latest change has lost the original time to a
     * corrected plan. It does not end the run, because the journal cannot show whether the operator wants the shorter time.
     */
    private void warnIfShorterThanFiles(PinChange pin, Map<Integer, BrokerSettings> brokers) {
        // Compare unsigned, so that -1 (unlimited) is the longest time.
        Optional<Long> timeInFiles =
                distinctTimes(brokers, pin, PinChange::millisInFile).stream().min(Long::compareUnsigned);
        distinctTimes(brokers, pin, PinChange::dynamicMillis).stream()
                .filter(time -> time == pin.from() || time == pin.to())
                .flatMap(time ->
                        timeInFiles.map(inFiles -> new PinChange(pin.scope(), pin.key(), time, inFiles)).stream())
                .filter(PinChange::isRaise)
                .forEach(raise -> context.tracker()
                        .warn("The rollback has not changed " + raise.describe()
                                + ", so this shorter time overrides the files. If that is intended, do nothing. "
                                + raise.remedy() + "."));
    }

    /** Whether none of these brokers reports the pin, and a broker of the plan that could use it is not among them. */
    private boolean mayBeHiddenByOutage(PinChange pin, Map<Integer, BrokerSettings> brokers) {
        return distinctTimes(brokers, pin, PinChange::dynamicMillis).isEmpty()
                && context.plan().brokerIds().stream()
                        .filter(node -> !brokers.containsKey(node))
                        .anyMatch(node -> pin.scope().equals(PinChange.CLUSTER)
                                || pin.scope().equals(String.valueOf(node)));
    }

    private static RunStoppedException unconfirmedRaise(PinChange raise) {
        return RunStoppedException.blocked(
                Problem.Kind.OUTCOME_UNKNOWN,
                "Could not confirm the change of " + raise.describe()
                        + ", because a broker was offline. The shorter time may still be in effect."
                        + " Repeat the call as soon as the broker is back.");
    }

    /**
     * Changes the dynamic value, and waits until the brokers report it. Writes nothing unless the pin still has its old time, so that a
     * value which somebody else has changed or removed is left alone. See {@link #blockOrWarnOfUnwrittenChange} for a change that cannot be made.
     */
    private void writeIfUnchanged(PinChange pin) {
        context.signals().pauseOrEndIfRequested(context.tracker());
        Set<Long> dynamicTimes = readTimes(pin, PinChange::dynamicMillis);
        if (!dynamicTimes.equals(Set.of(pin.from()))) {
            // The skipped change is reported only if the pin still exists and is shorter than the new time.
            if (dynamicTimes.stream()
                    .anyMatch(time -> new PinChange(pin.scope(), pin.key(), time, pin.to()).isRaise())) {
                blockOrWarnOfUnwrittenChange(
                        pin,
                        Reason.outdated(
                                new Subject.Cluster(),
                                "it was changed to " + Text.and(dynamicTimes) + " after the plan was made"));
            }
            return;
        }
        if (readBrokerSettings().values().stream()
                .anyMatch(broker -> BrokerRelease.mayRunLineBetween(broker, "2.1", "2.4"))) {
            blockOrWarnOfUnwrittenChange(
                    pin,
                    Reason.of(
                            Problem.Kind.UNSAFE,
                            new Subject.Cluster(),
                            "before Kafka 2.4.1, that can drop the topics' own retention (KAFKA-9254)"));
            return;
        }
        context.journal().recordIntent(JournalKey.pin(pin), Map.of());
        try {
            AdminCalls.writeAndRecheck(() -> context.gateway().changePin(pin), () -> Recheck.appliedIf(isApplied(pin)));
        } catch (KafkaException e) {
            if (AdminErrors.isTransient(e)) {
                throw e;
            }
            blockOrWarnOfUnwrittenChange(pin, AdminErrors.writeProblem(new Subject.Cluster(), e));
            return;
        }
        context.await(
                "the brokers to apply " + pin.key(),
                context.settings().gateTimeout(),
                () -> isApplied(pin) ? List.of() : List.of("not all of them report " + pin.to()));
        context.tracker().note("Changed " + pin.describe());
    }

    /**
     * Ends the run if the change that could not be made is a raise, because the pin would go on deleting records that should be kept. For a
     * shortening it only warns, because a pin that stays longer than the time in the files deletes nothing.
     */
    private void blockOrWarnOfUnwrittenChange(PinChange pin, Problem reason) {
        String text =
                "Could not change " + pin.describe() + ": " + reason.message().replaceFirst("\\.$", "")
                        + ". The time in the files has no effect until you call " + pin.describeCall() + ".";
        if (pin.isRaise()) {
            throw RunStoppedException.blockedBy(reason, List.of(text, "Then repeat the call."));
        }
        context.tracker().warn(text);
    }

    private boolean isApplied(PinChange pin) {
        return readTimes(pin, PinChange::dynamicMillis).equals(Set.of(pin.to()));
    }

    /** Reads the online brokers, and returns the distinct times (dynamic, or in the file) of those to which the pin applies. */
    private Set<Long> readTimes(PinChange pin, BiFunction<BrokerSettings, String, Optional<Long>> time) {
        return distinctTimes(readBrokerSettings(), pin, time);
    }

    private static Set<Long> distinctTimes(
            Map<Integer, BrokerSettings> brokers,
            PinChange pin,
            BiFunction<BrokerSettings, String, Optional<Long>> time) {
        Set<Long> times = new TreeSet<>();
        brokers.forEach((node, broker) -> time.apply(broker, pin.key())
                .filter(_ -> pin.appliesTo(node, broker))
                .ifPresent(times::add));
        return times;
    }

    private Map<Integer, BrokerSettings> readBrokerSettings() {
        return new RequiredReads(context).read("the brokers' retention", context.gateway()::brokerSettings);
    }

    /** Returns the run's changes of pins from the journal, in the format of {@link PinChange#toStoredForm}. */
    private Map<String, String> journaledChanges() {
        Map<String, String> pins =
                new TreeMap<>(context.journal().intent(JournalKey.PINS).orElse(Map.of()));
        // Drops the fields that the journal adds to every intent. The name of a pin is SCOPE/KEY.
        pins.keySet().removeIf(name -> !name.contains("/"));
        return pins;
    }

    /**
     * Returns the original time for a change that is about to be journaled. The change of a corrected plan takes it over from the one that
     * it replaces, unless somebody else has changed the pin in between.
     */
    private long findOriginalTime(PinChange pin) {
        boolean isCorrected = context.journal().hasIntent(JournalKey.CORRECTED_PLAN);
        return PinChange.parse(journaledChanges()).stream()
                .filter(earlier -> originalTimeName(earlier).equals(originalTimeName(pin)))
                .filter(earlier -> earlier.equals(pin)
                        || (isCorrected
                                && (pin.from() == earlier.from()
                                        || (pin.from() == earlier.to() && wasAttempted(earlier)))))
                .map(this::originalTime)
                .findFirst()
                .orElse(pin.from());
    }

    /** Returns the pin's time before the run's first change of it. A journal may have only that of the latest change. */
    private long originalTime(PinChange pin) {
        return context.journal()
                .intent(JournalKey.PINS)
                .map(entries -> entries.get(originalTimeName(pin)))
                .map(Long::valueOf)
                .orElse(pin.from());
    }

    /** The name has no slash, so that {@link #journaledChanges} does not take it for a change. */
    private static String originalTimeName(PinChange pin) {
        return "original " + pin.scope() + " " + pin.key();
    }

    private List<PinChange> plannedChanges() {
        return PinChange.parse(context.plan().pinChanges());
    }

    /** Whether a rollback answers for this change. A planned one counts even if the operator has made it by hand. */
    private boolean isPlannedOrWasAttempted(PinChange pin) {
        return plannedChanges().contains(pin) || wasAttempted(pin);
    }

    /** Whether this run or an earlier one has journaled the intent to write this change. */
    private boolean wasAttempted(PinChange pin) {
        return context.journal().intentOfAnyRun(JournalKey.pin(pin)).isPresent();
    }

    /**
     * Returns the journaled changes that have no result yet. A planned raise is pending again if the pin is back at its old time, as when
     * the operator has undone the raise after a call ended early.
     */
    private List<PinChange> pendingChanges() {
        return PinChange.parse(journaledChanges()).stream()
                .filter(pin -> !context.journal().hasResult(JournalKey.pin(pin))
                        || (pin.isRaise()
                                && plannedChanges().contains(pin)
                                && readTimes(pin, PinChange::dynamicMillis).equals(Set.of(pin.from()))))
                .toList();
    }

    private void recordDone(PinChange pin) {
        context.journal().recordResult(JournalKey.pin(pin));
    }
}
