// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.time.Time;
import io.quorate.upgrade.internal.secret.PlanKeys;
import io.quorate.upgrade.journal.JournalSession;
import io.quorate.upgrade.journal.UpgradeRecord;
import io.quorate.upgrade.journal.UpgradeRecord.Kind;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state of the latest run on a cluster, folded from the records of its journal. The names of modes and actions are stored. Thread-safe.
 */
public final class RunJournal {
    /** What a run is for, in the order in which it can turn from one to the next. */
    public enum Mode {
        ROLL,
        FINALIZE,
        ROLL_BACK
    }

    /** What is done to a node, or to the cluster. */
    public enum Action {
        BASELINE,
        STOP,
        SWAP,
        START,
        BACK_OUT,
        TURN,
        FEATURE,
        MIN_ISR,
        ROLL,
        MIGRATION,
        /** What a node's settings were before the run changed them. */
        SETTINGS,
        /** A corrected plan has taken the run over. */
        AMEND,
        /** The approval and the soak that a roll was started with. */
        PAUSES,
        /** The changes of pins that the run's plans include. */
        PINS,
        /** The dynamic configs, its own or the cluster's defaults, that a broker lacked before its restart. */
        IGNORED_DEFAULTS,
        /** The static values that a broker is expected to start with. Done once it was compared with them. */
        EXPECTED_SETTINGS,
        /** The running release of a node, which a rollback installs again because the node could not start with the installed one. */
        KEEP_RELEASE,
        /** The doubt whether followers can fetch from a restarted broker. Done once they were seen to. */
        FOLLOWERS
    }

    /** A value of RUN_BEGUN: the intent that precedes the run's first change. Without that intent the run blocks no other. */
    public static final String FIRST_CHANGE = "firstChange";

    private static final String INHERITED = "inherited";
    private static final String REASON = "reason/";
    private static final int CHUNK = 1000;
    private static final List<Roll.Purpose> FORWARD = List.of(Roll.Purpose.BINARIES, Roll.Purpose.RESTART);

    private final @Nullable JournalSession session;
    private final Time time;
    private final Map<String, String> begun = new TreeMap<>();
    private final Map<String, String> baseline = new TreeMap<>();
    private final Map<String, Map<String, String>> intents = new HashMap<>();
    private final Map<String, Map<String, String>> earlierIntents = new HashMap<>();
    private final Map<String, Map<String, String>> results = new HashMap<>();
    private final Set<String> approvals = new HashSet<>();
    private final Map<String, String> overrides = new HashMap<>();
    private final Set<Integer> interrupted = new TreeSet<>();
    private Map<String, String> ended = Map.of();
    private Optional<Mode> mode = Optional.empty();
    private Optional<Outcome> outcome = Optional.empty();

    public RunJournal(JournalSession session, Time time) {
        this.session = session;
        this.time = time;
        session.read().forEach(this::fold);
    }

    /** Read-only, for the status of a run that another process may own. */
    public RunJournal(List<UpgradeRecord> records, Time time) {
        this.session = null;
        this.time = time;
        records.forEach(this::fold);
    }

    private void fold(UpgradeRecord record) {
        switch (record.kind()) {
            case RUN_BEGUN -> {
                begun.clear();
                baseline.clear();
                earlierIntents.putAll(intents);
                intents.clear();
                results.clear();
                approvals.clear();
                overrides.clear();
                interrupted.clear();
                ended = Map.of();
                mode = Optional.empty();
                outcome = Optional.empty();
                begun.putAll(PlanKeys.migrate(record.values()));
                begun.forEach(this::inherit);
            }
            case BASELINE -> baseline.putAll(record.values());
            case PHASE -> {
                mode = Optional.of(Mode.valueOf(record.value("mode")));
                begun.put(PlanKeys.SAVED, record.value(PlanKeys.SAVED));
                ended = Map.of();
                outcome = Optional.empty();
            }
            case INTENT -> {
                intents.put(key(record), record.values());
                // What was done before a second intent says nothing about the second time.
                results.remove(key(record));
                foldIntent(record);
            }
            case RESULT -> {
                results.put(key(record), record.values());
                if (record.value("action").equals(Action.TURN.name())) {
                    interrupted.remove(nodeOf(key(record)));
                }
            }
            case APPROVAL -> approvals.add(record.value("of"));
            case ENDED -> {
                outcome = Optional.of(Outcome.valueOf(record.value("outcome")));
                ended = record.values();
            }
            case OVERRIDE -> overrides.put(record.value("check"), record.value("reason"));
            case GATE -> {}
        }
    }

    private void inherit(String name, String value) {
        String[] parts = name.split("/", 4);
        if (parts.length == 4 && parts[0].equals(INHERITED)) {
            intents.computeIfAbsent(parts[1] + "/" + parts[2], key -> new TreeMap<>())
                    .put(parts[3], value);
        }
    }

    /** Values for the first record of the next run, which then begins with this intent. */
    public synchronized Map<String, String> handOn(Action action, String of) {
        Map<String, String> values = new TreeMap<>();
        intent(action, of)
                .orElse(Map.of())
                .forEach((name, value) -> values.put(String.join("/", INHERITED, key(action, of), name), value));
        return values;
    }

    private void foldIntent(UpgradeRecord record) {
        String action = record.value("action");
        if (action.equals(Action.STOP.name())) {
            interrupted.add(nodeOf(key(record)));
            // A node is restarted again if it has lost what the roll gave it.
            results.remove(key(Action.TURN, record.value("of")));
        } else if (action.equals(Action.BACK_OUT.name())) {
            // A controller can be reverted after its restart was complete.
            results.remove(key(Action.TURN, record.value("of")));
        } else if (action.equals(Action.SWAP.name())) {
            // An update and its revert undo each other.
            int node = nodeOf(key(record));
            boolean isRevert = record.value("of").equals(restartKey(Roll.Purpose.BACK.name(), node));
            (isRevert ? FORWARD : List.of(Roll.Purpose.BACK)).forEach(roll -> forget(roll, node));
        } else if (action.equals(Action.AMEND.name())) {
            begun.put(PlanKeys.PLAN, record.value(PlanKeys.PLAN));
            begun.put(PlanKeys.SECRETS, record.value(PlanKeys.SECRETS));
            begun.put(PlanKeys.SAVED, record.value(PlanKeys.SAVED));
            begun.putAll(PlanKeys.migrate(Map.copyOf(begun)));
            touched().forEach(node -> FORWARD.forEach(roll -> forget(roll, node)));
            approvals.clear();
        }
    }

    private void forget(Roll.Purpose roll, int nodeId) {
        results.remove(key(Action.SWAP, restartKey(roll.name(), nodeId)));
        results.remove(key(Action.TURN, restartKey(roll.name(), nodeId)));
    }

    private static int nodeOf(String key) {
        return Integer.parseInt(key.substring(key.lastIndexOf('/') + 1));
    }

    private static String key(UpgradeRecord record) {
        return record.value("action") + "/" + record.value("of");
    }

    private static String key(Action action, String of) {
        return action + "/" + of;
    }

    /** Names the restart of a node in a roll. */
    public static String restartKey(String roll, int nodeId) {
        return roll + "/" + nodeId;
    }

    public synchronized boolean isBegun() {
        return !begun.isEmpty();
    }

    /** Tells whether the last run has nothing left to do. */
    public synchronized boolean isSettled() {
        return !isBegun()
                || isAbandoned()
                || (begun.containsKey(FIRST_CHANGE) && !intents.containsKey(begun.get(FIRST_CHANGE)))
                || outcome.equals(Optional.of(Outcome.FINISHED))
                || outcome.equals(Optional.of(Outcome.ROLLED_BACK));
    }

    public synchronized boolean isAbandoned() {
        return ended.containsKey("abandoned");
    }

    /** Why the last part of the run ended; none if it has not, or if it succeeded. Earlier releases stored them only as one text. */
    public synchronized List<String> reasons() {
        List<String> reasons = new ArrayList<>();
        while (ended.containsKey(REASON + reasons.size())) {
            reasons.add(ended.get(REASON + reasons.size()));
        }
        String joined = ended.getOrDefault("why", "");
        return reasons.isEmpty() && !joined.isEmpty() ? List.of(joined) : reasons;
    }

    /** Whether the run has begun this action on anything. */
    public synchronized boolean hasBegun(Action action) {
        return intents.keySet().stream().anyMatch(key -> key.startsWith(action + "/"));
    }

    /** Whether a node may have the release or the settings of the plan, because its update was begun and not reverted. */
    public synchronized boolean isUpdated(int nodeId) {
        boolean byEarlierRun =
                begun.containsKey(String.join("/", INHERITED, key(Action.SETTINGS, String.valueOf(nodeId)), "of"));
        return (byEarlierRun
                        || FORWARD.stream().anyMatch(roll -> isIntended(Action.SWAP, restartKey(roll.name(), nodeId))))
                && !isDone(Action.TURN, restartKey(Roll.Purpose.BACK.name(), nodeId));
    }

    /** Nodes whose latest restart was begun and not completed. */
    public synchronized Set<Integer> interrupted() {
        return new TreeSet<>(interrupted);
    }

    public synchronized Optional<Mode> mode() {
        return mode;
    }

    public synchronized Optional<Outcome> outcome() {
        return outcome;
    }

    public synchronized String begun(String name) {
        return begun.getOrDefault(name, "");
    }

    public String runId() {
        return begun("runId");
    }

    public Fence fence() {
        return new Fence(runId(), Objects.requireNonNull(session).token());
    }

    public synchronized Map<String, String> baseline() {
        return new TreeMap<>(baseline);
    }

    public synchronized boolean isApproved(String of) {
        return approvals.contains(of);
    }

    public synchronized boolean isIntended(Action action, String of) {
        return intents.containsKey(key(action, of));
    }

    public synchronized boolean isDone(Action action, String of) {
        return results.containsKey(key(action, of));
    }

    /** What the last intent said about something; empty if there was none. */
    public synchronized Optional<Map<String, String>> intent(Action action, String of) {
        return Optional.ofNullable(intents.get(key(action, of)));
    }

    /** The same, or else what the last intent of an earlier run said. */
    public synchronized Optional<Map<String, String>> intentOfAnyRun(Action action, String of) {
        return intent(action, of).or(() -> Optional.ofNullable(earlierIntents.get(key(action, of))));
    }

    /** Nodes that this run meant to stop, in whatever roll. */
    public synchronized Set<Integer> touched() {
        Set<Integer> nodes = new TreeSet<>();
        String prefix = Action.STOP + "/";
        intents.keySet().stream().filter(key -> key.startsWith(prefix)).forEach(key -> nodes.add(nodeOf(key)));
        return nodes;
    }

    public void begin(Map<String, String> values) {
        write(Kind.RUN_BEGUN, values);
    }

    public void enter(Mode next, Map<String, String> more) {
        Map<String, String> values = new TreeMap<>(more);
        values.put("mode", next.name());
        write(Kind.PHASE, values);
    }

    public synchronized boolean beganWithOverride(String check, String reason) {
        return reason.equals(overrides.get(check));
    }

    public void override(String check, String reason) {
        write(Kind.OVERRIDE, Map.of("check", check, "reason", reason));
    }

    public void intend(Action action, String of, Map<String, String> more) {
        write(Kind.INTENT, with(action, of, more));
    }

    public void done(Action action, String of, Map<String, String> more) {
        write(Kind.RESULT, with(action, of, more));
    }

    public void gate(String of, String verdict) {
        write(Kind.GATE, Map.of("of", of, "verdict", verdict));
    }

    public void approved(String of) {
        write(Kind.APPROVAL, Map.of("of", of));
    }

    public void ended(Outcome how, List<String> reasons) {
        Map<String, String> values = new TreeMap<>(Map.of("outcome", how.name(), "why", String.join(" ", reasons)));
        for (int i = 0; i < reasons.size(); i++) {
            values.put(REASON + i, reasons.get(i));
        }
        write(Kind.ENDED, values);
    }

    /** Outcomes are released and cannot grow, so this is an abort with a mark. */
    public void abandon(String why) {
        write(Kind.ENDED, Map.of("outcome", Outcome.ABORTED.name(), "why", why, "abandoned", "true"));
    }

    /** In pieces, because a line is read into memory whole. */
    public void writeBaseline(Map<String, String> values) {
        Map<String, String> piece = new TreeMap<>();
        values.forEach((name, value) -> {
            piece.put(name, value);
            if (piece.size() == CHUNK) {
                write(Kind.BASELINE, piece);
                piece.clear();
            }
        });
        write(Kind.BASELINE, piece);
        done(Action.BASELINE, "", Map.of());
    }

    private static Map<String, String> with(Action action, String of, Map<String, String> more) {
        Map<String, String> values = new LinkedHashMap<>(more);
        values.put("action", action.name());
        values.put("of", of);
        return values;
    }

    private synchronized void write(Kind kind, Map<String, String> values) {
        UpgradeRecord record = new UpgradeRecord(time.now(), kind, values);
        Objects.requireNonNull(session).append(record);
        fold(record);
    }
}
