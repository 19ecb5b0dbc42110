// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.time.Time;
import io.quorate.upgrade.internal.secret.PlanKeys;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.journal.UpgradeRecord;
import io.quorate.upgrade.journal.UpgradeRecord.Kind;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.DetectedVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of the latest run on a cluster, and the only way to add to its journal. Each call (start, finalize or roll back) replays the
 * stored records into a new instance. Every later record is first appended to the journal and then applied in the same way, so a call that
 * resumes after a crash has the same state. Without that, it would not know which node was left down, or what to undo.
 *
 * <p>Most records concern an action and its <i>subject</i>, which a {@link JournalKey} names together. The <i>intent</i> is written before the
 * action, and the <i>result</i> after it. An intent without a result means that the action may or may not have happened. Some actions only
 * store data in their intent, and never get a result.
 *
 * <p>The records of restarts are written by a {@link RestartRecorder}, and can be read only as the {@link NodeHistory} of a node. For example,
 * the restart of node 2 in the roll that installs a release has the subject {@code BINARIES/2}. On plain hosts it writes the intent and the
 * result of {@code STOP}, then of {@code SWAP}, then of {@code START}, and after all checks the result of {@code TURN}. From the intent of
 * {@code STOP} until that last record, the node is <i>interrupted</i>.
 *
 * <p>Journals store the names of modes, so those must not change. Thread-safe.
 */
public final class RunJournal {
    /** What the latest call of a run is doing. */
    public enum Mode {
        /** The call {@code start}: makes the part of the change that can be rolled back. */
        ROLL,
        /** Completes an upgrade or a migration with the steps that come after its reversible part. */
        FINALIZE,
        /** The operator's {@code rollBack}: undoes the whole run. */
        ROLL_BACK
    }

    /**
     * The name of an optional value of the {@code RUN_BEGUN} record, which a migration writes. The value is the key of the intent that
     * precedes the run's first change. Until that intent exists the run has changed nothing, so it counts as settled and blocks no other
     * run.
     */
    public static final String FIRST_CHANGE = "firstChange";

    /**
     * The name of the run value with the release that a rollback installs. The run's first record holds it. A rollback's first record
     * replaces it if an earlier run of the plan has installed the new release.
     */
    public static final String PREVIOUS_RELEASE = "back";

    /** The name of an optional run value from a rollback's first record: the settings from before the upgrade are not restored. */
    public static final String SETTINGS_REMAIN = "settingsRemain";

    /** The name of an optional run value from the first record of a migration's latest call: the cause of each loss that its plan accepts, one per line. */
    public static final String ACCEPTED_LOSSES = "acceptedLosses";

    /** Marks values of a {@code RUN_BEGUN} record that hold an intent of the previous run: {@code inherited/ACTION/SUBJECT/NAME}. */
    private static final String INHERITED = "inherited";

    /** Followed by a node's id, the name of the run value with the release that the run's first plan found on it. */
    private static final String FOUND_RELEASE_PREFIX = "from/";

    private static final String REASON_PREFIX = "reason/";

    private static final String ABANDONED_MARK = "abandoned";
    private static final int BASELINE_VALUES_PER_RECORD = 1000;

    /** Null if this instance is read-only. */
    private final @Nullable UpgradeJournalSession session;

    private final Time time;
    /** The values of the run's first record, such as its id and its plan. Later calls update those that describe the plan. */
    private final Map<String, String> runValues = new TreeMap<>();

    private final Map<String, String> baseline = new TreeMap<>();
    private int intentCount;
    private final JournaledIntents intents = new JournaledIntents();
    private final Set<String> approvals = new HashSet<>();
    private final Map<String, Set<String>> overrideReasonsByCheck = new HashMap<>();
    private final Map<Integer, NodeHistory> histories = new TreeMap<>();
    /** For each node that may have a release from an earlier run, the {@linkplain PlanKeys#goal goal} of that run. */
    private final Map<Integer, String> goalsOfEarlierUpgrades = new HashMap<>();
    /** The values of the record that ended the latest call; empty if that call is still running or was killed. */
    private Map<String, String> endValues = Map.of();

    private Optional<Mode> mode = Optional.empty();
    private boolean wasStarted;
    private Optional<Outcome> outcome = Optional.empty();

    /** Replays the journal for a caller that owns it, and so may add records. */
    public RunJournal(UpgradeJournalSession session, Time time) {
        this.session = session;

        this.time = time;
        session.read().forEach(this::applyRecord);
    }

    /** Replays records without owning the journal, for the status of a run that another process may own. The instance is read-only. */
    public RunJournal(List<UpgradeRecord> records, Time time) {
        this.session = null;

        this.time = time;
        records.forEach(this::applyRecord);
    }

    /** Replays each run of the journal by itself, into read-only instances. */
    public synchronized List<RunJournal> runsNewestFirst() {
        List<RunJournal> runs = new ArrayList<>();
        for (UpgradeRecord record : Objects.requireNonNull(session).read()) {
            if (runs.isEmpty() || record.kind() == Kind.RUN_BEGUN) {
                runs.add(0, new RunJournal(List.of(), time));
            }
            runs.getFirst().applyRecord(record);
        }
        return runs;
    }

    /** Changes the previous release of a read-only instance, so that a rollback can be judged before it is recorded. */
    public synchronized void assumePreviousRelease(String release) {
        if (session != null) {
            throw new IllegalStateException("A journal that can be written changes only by its records.");
        }
        runValues.put(PREVIOUS_RELEASE, release);
    }

    /** Applies one record to the state, whether it is replayed or has just been written. */
    private void applyRecord(UpgradeRecord record) {
        switch (record.kind()) {
            case RUN_BEGUN -> applyRunBegun(record);
            case BASELINE -> baseline.putAll(record.values());
            case PHASE -> applyCallBegun(record);
            case INTENT -> applyIntent(record);
            case RESULT -> applyResult(record);
            case APPROVAL -> approvals.add(record.value("of"));
            case ENDED -> {
                // An abandoned run is stored as ABORTED with a mark, which every release can read.
                outcome = Optional.of(
                        record.values().containsKey(ABANDONED_MARK)
                                ? Outcome.ABANDONED
                                : Outcome.valueOf(record.value("outcome")));
                endValues = record.values();
            }
            case OVERRIDE ->
                overrideReasonsByCheck
                        .computeIfAbsent(record.value("check"), check -> new HashSet<>())
                        .add(record.value("reason"));
            // Verdicts of the gate are kept only for people who read the journal.
            case GATE -> {}
        }
    }

    private void applyRunBegun(UpgradeRecord record) {
        histories.values().forEach(this::rememberUpgrade);
        // A new run starts with an empty state. The intents of earlier runs stay available for look-up.
        runValues.clear();
        baseline.clear();
        intents.beginRun();
        approvals.clear();
        overrideReasonsByCheck.clear();
        histories.replaceAll((_, history) -> history.forNextRun());
        endValues = Map.of();
        mode = Optional.empty();
        wasStarted = false;
        outcome = Optional.empty();
        // A stored plan key may have secrets in it. They are hidden in memory,
        // so that they reach no message and the key still matches its plan. The stored record stays as it is.
        runValues.putAll(PlanKeys.hideExposedSecrets(record.values()));
        runValues.forEach(this::decodeInheritedIntent);
    }

    private void applyCallBegun(UpgradeRecord record) {
        // A new call begins, so the outcome of the previous call no longer applies.
        Mode nextMode = Mode.valueOf(record.value("mode"));
        if (nextMode == Mode.ROLL_BACK) {
            histories.replaceAll(
                    (node, history) -> keepsEarlierUpdateInRevert(node) ? history.withRevertCancelled() : history);
            histories.replaceAll((node, history) ->
                    goal().equals(goalsOfEarlierUpgrades.get(node)) ? history.withEarlierUpgrade() : history);
        }
        mode = Optional.of(nextMode);
        wasStarted |= mode.get() == Mode.ROLL;
        runValues.put(PlanKeys.SAVED_PLAN, record.value(PlanKeys.SAVED_PLAN));
        runValues.put(ACCEPTED_LOSSES, record.value(ACCEPTED_LOSSES));
        Stream.of(PREVIOUS_RELEASE, SETTINGS_REMAIN)
                .filter(record.values()::containsKey)
                .forEach(name -> runValues.put(name, record.value(name)));

        endValues = Map.of();
        outcome = Optional.empty();
    }

    /** Turns a value that {@link #encodeIntentForNextRun} has produced back into a part of an intent. Ignores any other value. */
    private void decodeInheritedIntent(String name, String value) {
        String[] parts = name.split("/", 4);
        if (parts.length == 4 && parts[0].equals(INHERITED)) {
            intents.inheritValue(parts[1] + "/" + parts[2], parts[3], value);
            // Only the previous settings of nodes that may be updated are inherited.
            if (parts[1].equals(JournalAction.SETTINGS.name())) {
                changeHistory(Integer.parseInt(parts[2]), NodeHistory::withInheritedUpdate);
            }
        }
    }

    /**
     * Encodes an intent of this run as values for the first record of the next run, which then begins with the same intent. Empty if there
     * is no such intent. The subject must not contain a slash.
     */
    public synchronized Map<String, String> encodeIntentForNextRun(JournalKey key) {
        Map<String, String> values = new TreeMap<>();
        intent(key)
                .orElse(Map.of())
                .forEach((name, value) -> values.put(String.join("/", INHERITED, key.toString(), name), value));
        return values;
    }

    /** Notes what the run that is about to be replaced has done to the node's release. */
    private void rememberUpgrade(NodeHistory history) {
        if (history.isRestored()) {
            goalsOfEarlierUpgrades.remove(history.nodeId(), goal());
        } else if (history.restart(Roll.Purpose.BINARIES).update().isBegun()) {
            goalsOfEarlierUpgrades.put(history.nodeId(), goal());
        }
    }

    private String goal() {
        return PlanKeys.goal(runValue(PlanKeys.PLAN_KEY));
    }

    private void applyIntent(UpgradeRecord record) {
        int position = intentCount++;
        Optional<JournalKey.RestartKey> restart = JournalKey.parseRestart(record);
        if (restart.isPresent()) {
            JournalKey.RestartKey key = restart.get();
            changeHistory(
                    key.nodeId(), history -> history.afterIntent(key.action(), key.roll(), record.values(), position));
            return;
        }
        String key = JournalKey.textOf(record);
        intents.add(key, record.values(), position);
        if (key.equals(JournalKey.CORRECTED_PLAN.toString())) {
            runValues.put(PlanKeys.PLAN_KEY, record.value(PlanKeys.PLAN_KEY));
            runValues.put(PlanKeys.SECRETS_DIGEST, record.value(PlanKeys.SECRETS_DIGEST));
            runValues.put(PlanKeys.SAVED_PLAN, record.value(PlanKeys.SAVED_PLAN));
            // As for RUN_BEGUN: this plan key may have secrets in it.
            runValues.putAll(PlanKeys.hideExposedSecrets(Map.copyOf(runValues)));
            histories.replaceAll((_, history) -> history.afterCorrectedPlan());
            approvals.clear();
        }
    }

    private void applyResult(UpgradeRecord record) {
        JournalKey.parseRestart(record)
                .ifPresentOrElse(
                        key -> changeHistory(key.nodeId(), history -> history.afterResult(key.action(), key.roll())),
                        () -> intents.addResult(JournalKey.textOf(record)));
    }

    private void changeHistory(int nodeId, UnaryOperator<NodeHistory> change) {
        histories.put(nodeId, change.apply(node(nodeId)));
    }

    /** Whether the journal holds any run, finished or not. */
    public synchronized boolean containsRun() {
        return !runValues.isEmpty();
    }

    /**
     * Whether no run has anything left to do, so that a new one may begin: there is none, or the latest was abandoned, has not reached its
     * {@link #FIRST_CHANGE}, has finished or was rolled back. A run that waits for its finalization is not settled.
     */
    public synchronized boolean isSettled() {
        return !containsRun()
                || isAbandoned()
                || (runValues.containsKey(FIRST_CHANGE)
                        && intents.latest(runValues.get(FIRST_CHANGE)).isEmpty())
                || outcome.equals(Optional.of(Outcome.FINISHED))
                || outcome.equals(Optional.of(Outcome.ROLLED_BACK));
    }

    public synchronized boolean isAbandoned() {
        return outcome.equals(Optional.of(Outcome.ABANDONED));
    }

    /** Why the latest call ended; empty if it has not ended, or has succeeded. A journal may have the reasons only as one text. */
    public synchronized List<String> endReasons() {
        List<String> reasons = new ArrayList<>();
        while (endValues.containsKey(REASON_PREFIX + reasons.size())) {
            reasons.add(endValues.get(REASON_PREFIX + reasons.size()));
        }
        String joined = endValues.getOrDefault("why", "");
        return reasons.isEmpty() && !joined.isEmpty() ? List.of(joined) : reasons;
    }

    /** Whether the run has begun to raise or lower any feature level. */
    public boolean hasFeatureIntent() {
        return hasAnyIntent(JournalAction.FEATURE);
    }

    /** Whether the run has any entry of a migration from ZooKeeper. */
    public boolean hasMigrationIntent() {
        return hasAnyIntent(JournalAction.MIGRATION);
    }

    private synchronized boolean hasAnyIntent(JournalAction action) {
        return intents.hasAny(action);
    }

    /** What the run has done to the node so far. */
    public synchronized NodeHistory node(int nodeId) {
        return histories.getOrDefault(nodeId, NodeHistory.untouched(nodeId));
    }

    /** The nodes that the journal knows and whose history meets the condition, in a new set. */
    public synchronized Set<Integer> nodesWhere(Predicate<NodeHistory> condition) {
        return histories.values().stream()
                .filter(condition)
                .map(NodeHistory::nodeId)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Encodes the releases that a run's first plan has found, as values for its first record. They name the nodes of the run. */
    public static Map<String, String> encodeFoundReleases(Map<Integer, DetectedVersion> versions) {
        Map<String, String> values = new TreeMap<>();
        versions.forEach((node, version) -> values.put(FOUND_RELEASE_PREFIX + node, version.describe()));
        return values;
    }

    /** The nodes that belong to the run, in a new set: those of its first plan, and any other that it has begun to stop or may have to restore. */
    public synchronized Set<Integer> nodesOfRun() {
        Set<Integer> nodes = nodesWhere(node -> node.hasStopIntent() || node.mayBeUpdated());
        runValues.keySet().stream()
                .filter(name -> name.startsWith(FOUND_RELEASE_PREFIX))
                .forEach(name -> nodes.add(Integer.valueOf(name.substring(FOUND_RELEASE_PREFIX.length()))));
        return nodes;
    }

    /** Short for {@link NodeHistory#mayBeUpdated}. */
    public boolean mayBeUpdated(int nodeId) {
        return node(nodeId).mayBeUpdated();
    }

    /** Whether the node has the update of an earlier run of the plan even if this run has reverted it, and no rollback has begun. */
    public synchronized boolean keepsEarlierUpdateInRevert(int nodeId) {
        return !mode.equals(Optional.of(Mode.ROLL_BACK)) && hasIntent(JournalKey.settingsBeforeRepeatedRun(nodeId));
    }

    /** The nodes whose latest restart was begun and not recorded as done, in a new set. They may be running or down. */
    public Set<Integer> interruptedNodes() {
        return nodesWhere(NodeHistory::isInterrupted);
    }

    /** The nodes whose restart this run has begun in any roll, whether or not they were then stopped, in a new set. */
    public Set<Integer> nodesWithStopIntent() {
        return nodesWhere(NodeHistory::hasStopIntent);
    }

    /**
     * Whether the finalization of a ZooKeeper upgrade may have removed {@code inter.broker.protocol.version} from the broker's settings.
     * In a journal without an entry for that, any attempt to update the broker counts.
     */
    public synchronized boolean mayLackProtocolSetting(int broker) {
        Restart.Step update = node(broker).restart(Roll.Purpose.PROTOCOL).update();
        return update.isDone()
                || intent(JournalKey.protocolSetting(broker))
                        .map(values -> Boolean.parseBoolean(values.get("removed")))
                        .orElse(update.isBegun());
    }

    /**
     * Whether the finalization of a migration, in this run or an earlier one, may have left the controller's file without the migration
     * flag. In a journal without an entry for that, the fallback is a change of the file after which no revert has started the
     * controller. Only that start shows that the revert has restored the file.
     */
    public synchronized boolean mayLackMigrationFlag(int controller) {
        Restart finalization = node(controller).restart(Roll.Purpose.WITHOUT_ZOOKEEPER);
        Restart revert = node(controller).restart(Roll.Purpose.RESTART);
        return intentOfAnyRun(JournalKey.migrationFlag(controller))
                .map(values -> Boolean.parseBoolean(values.get("removed")))
                .orElse(finalization.update().wasBegunAfter(revert.start()));
    }

    public synchronized Optional<Mode> mode() {
        return mode;
    }

    /** Whether the run has had a call of {@code start}. A finalization or a rollback can begin a run too. */
    public synchronized boolean wasStarted() {
        return wasStarted;
    }

    /** How the latest call ended; empty if it is still running, or was killed, detached or fenced. */
    public synchronized Optional<Outcome> outcome() {
        return outcome;
    }

    /** A value that describes the run, such as {@link PlanKeys#PLAN_KEY}; an empty string if there is none. */
    public synchronized String runValue(String name) {
        return runValues.getOrDefault(name, "");
    }

    public String runId() {
        return runValue("runId");
    }

    /** The fencing token for the lifecycle's changes, by which a node refuses a coordinator that has lost the journal to another. */
    public Fence fence() {
        return new Fence(runId(), Objects.requireNonNull(session).token());
    }

    public synchronized Map<String, String> baseline() {
        return new TreeMap<>(baseline);
    }

    /** Whether the operator has given this approval in this run, and since the plan was last corrected. */
    public synchronized boolean isApproved(String subject) {
        return approvals.contains(subject);
    }

    public synchronized boolean hasIntent(JournalKey key) {
        return intents.latest(key.toString()).isPresent();
    }

    /** Whether the action has a result that no later intent has cancelled. */
    public synchronized boolean hasResult(JournalKey key) {
        return intents.hasResult(key.toString());
    }

    /** The values of this run's latest intent with this key; empty if there is none. */
    public synchronized Optional<Map<String, String>> intent(JournalKey key) {
        return intents.latest(key.toString());
    }

    /** Like {@link #intent}, but falls back to the latest such intent of an earlier run. */
    public synchronized Optional<Map<String, String>> intentOfAnyRun(JournalKey key) {
        return intent(key).or(() -> intentOfEarlierRun(key));
    }

    /** The values of the latest intent with this key before this run began; empty if there is none. */
    public synchronized Optional<Map<String, String>> intentOfEarlierRun(JournalKey key) {
        return intents.latestOfEarlierRuns(key.toString());
    }

    /** The position of the latest such intent among the intents of all runs, which tells their order. It is -1 if there is none. */
    public synchronized int positionOfIntent(JournalKey key) {
        return intents.position(key.toString());
    }

    /** Returns the writer of the records of the node's restart in that roll. */
    public RestartRecorder recorderOf(Roll.Purpose roll, int nodeId) {
        return new RestartRecorder(this, roll, nodeId);
    }

    /** Writes the first record of a new run, which replaces the state of the previous one. */
    public void beginRun(Map<String, String> values) {
        appendAndApply(Kind.RUN_BEGUN, values);
    }

    /** Records the beginning of a call. */
    public void enterMode(Mode nextMode, Map<String, String> details) {
        Map<String, String> values = new TreeMap<>(details);
        values.put("mode", nextMode.name());
        appendAndApply(Kind.PHASE, values);
    }

    /**
     * Whether the plan that began the run overrode this preflight check with exactly this reason. A reason also counts if a later plan of the
     * run gave it for a loss which that plan shows.
     */
    public synchronized boolean beganWithOverride(String check, String reason) {
        return overrideReasonsByCheck.getOrDefault(check, Set.of()).contains(reason);
    }

    public void recordOverride(String check, String reason) {
        appendAndApply(Kind.OVERRIDE, Map.of("check", check, "reason", reason));
    }

    public void recordIntent(JournalKey key, Map<String, String> details) {
        appendAndApply(Kind.INTENT, key.addTo(details));
    }

    public void recordResult(JournalKey key) {
        appendAndApply(Kind.RESULT, key.addTo(Map.of()));
    }

    public void recordGateVerdict(String subject, String verdict) {
        appendAndApply(Kind.GATE, Map.of("of", subject, "verdict", verdict));
    }

    public void recordApproval(String subject) {
        appendAndApply(Kind.APPROVAL, Map.of("of", subject));
    }

    /** Records the end of a call. */
    public void recordEnd(Outcome endOutcome, List<String> reasons) {
        Map<String, String> values = new TreeMap<>(Map.of("outcome", endOutcome.name()));
        for (int i = 0; i < reasons.size(); i++) {
            values.put(REASON_PREFIX + i, reasons.get(i));
        }
        appendAndApply(Kind.ENDED, values);
    }

    /** Ends the run for good. This is stored as an abort with a mark. */
    public void abandonRun(String reason) {
        appendAndApply(
                Kind.ENDED,
                Map.of("outcome", Outcome.ABORTED.name(), REASON_PREFIX + 0, reason, ABANDONED_MARK, "true"));
    }

    /** Adds values to the baseline, and marks it as complete. Writes them in chunks, because each record is read into memory whole. */
    public void recordBaseline(Map<String, String> values) {
        Map<String, String> chunk = new TreeMap<>();
        values.forEach((name, value) -> {
            chunk.put(name, value);
            if (chunk.size() == BASELINE_VALUES_PER_RECORD) {
                appendAndApply(Kind.BASELINE, chunk);
                chunk.clear();
            }
        });
        appendAndApply(Kind.BASELINE, chunk);
        recordResult(JournalKey.BASELINE);
    }

    private synchronized void appendAndApply(Kind kind, Map<String, String> values) {
        UpgradeRecord record = new UpgradeRecord(time.now(), kind, values);
        Objects.requireNonNull(session).append(record);
        applyRecord(record);
    }
}
