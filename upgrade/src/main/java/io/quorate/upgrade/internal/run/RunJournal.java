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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of the latest run on a cluster, and the only way to add to its journal. Each call (start, finalize or roll back) replays the
 * stored records into a new instance. Every later record is first appended to the journal and then applied in the same way, so a call that
 * resumes after a crash has the same state. Without that, it would not know which node was left down, or what to undo.
 *
 * <p>Most records concern an {@link Action} and its <i>subject</i>: a text that names what the action applies to, stored as the value
 * {@code of}. The <i>intent</i> is written before the action, and the <i>result</i> after it. An intent without a result means that the
 * action may or may not have happened. Some actions only store data in their intent, and never get a result.
 *
 * <p>For example, the restart of node 2 in the roll that installs a release has the subject {@code BINARIES/2}. On plain hosts it writes
 * the intent and the result of {@code STOP}, then of {@code SWAP}, then of {@code START}, and after all checks the result of {@code TURN}.
 * From the intent of {@code STOP} until that last record, the node is <i>interrupted</i>.
 *
 * <p>Journals store the names of modes and actions, so those must not change. Thread-safe.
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

    /** What an intent or a result is about. A subject that is described as "a restart" is a {@link RunJournal#restartKey}. */
    public enum Action {
        /**
         * Recording the state of the cluster before the run, with which later checks compare it. It has an empty subject and no intent. The
         * result proves that all chunks of the baseline were written; without it, the baseline is read again.
         */
        BASELINE,
        /**
         * Stopping a node. The subject is a restart. The intent precedes the last poll of the gate and the stop, so the node may never have
         * been stopped. It holds the {@code startId} of the process to stop, by which a resumed run tells the old process from a new one,
         * and it makes the node interrupted. The result proves that the old process has exited.
         */
        STOP,
        /**
         * Updating a node: applying the roll's {@link NodeUpdate}, that is, its release and settings. The subject is a restart. After the
         * intent, the node may have all, a part or nothing of the update. The result proves that the update was applied in full, but not
         * that a process has loaded it.
         */
        SWAP,
        /**
         * Starting a node. The subject is a restart. The intent precedes the lifecycle's start. The result proves only that the node was
         * started, not that it works or has rejoined the cluster: see {@link #TURN}.
         */
        START,
        /**
         * Reverting a node: restarting it with its previous release and settings. The subject is the restart that is being undone. The
         * intent precedes the revert, and cancels the {@link #TURN} result of that restart. There is no result: the revert is journaled as
         * an ordinary restart of the undo roll.
         */
        BACK_OUT,
        /**
         * A node's whole turn in a roll, from its stop to its last check. The subject is a restart. The result proves that the restart is
         * complete: the node has rejoined the cluster and passed its checks, and is no longer interrupted. Only a migration writes an
         * intent, to cancel an earlier result and so have the node restarted again.
         */
        TURN,
        /**
         * Raising a feature level in a finalization, or lowering it in a rollback. The subject is the feature's name. The intent holds the
         * target level and precedes the write, so the level may have changed once it exists. The result proves that the change was
         * confirmed.
         */
        FEATURE,
        /**
         * Setting {@code min.insync.replicas} cluster-wide before ELR is enabled, which would otherwise change it. The subject is empty.
         * The intent holds the value and precedes the write. The result proves that the value is set.
         */
        MIN_ISR,
        /**
         * Not a roll, despite its name: a rollback's wait for metadata snapshots after it has lowered a feature level. The intent
         * precedes the wait, and holds the offset that every node's snapshot must reach. The result proves that the wait is over.
         */
        ROLL,
        /**
         * Anything that only a migration from ZooKeeper records; the package {@code migration} defines the subjects. For the main one,
         * {@code step}, the intent names the step that begins, and the result proves that this step is complete. Others mark, for example,
         * a restart of the active controller, or that a rollback has begun to remove the quorum.
         */
        MIGRATION,
        /**
         * Data only: what a node's settings were before the run changed them, for a revert or a rollback. The subject is the node id. The
         * intent precedes the node's first update. A subject with the prefix {@code kept/} holds the values that a rollback gives the node
         * instead, because the previous ones would delete records.
         */
        SETTINGS,
        /**
         * Data only: a plan with corrected settings has taken the run over. The subject is empty. The intent holds the new plan, and
         * precedes all work with it. It cancels the approvals and the completed forward restarts, so that those nodes get the corrected
         * settings.
         */
        AMEND,
        /**
         * Data only: the approval and the soak that a roll was started with, so that a coordinator that was built without them skips
         * neither when it resumes the run. The subject is the roll's purpose.
         */
        PAUSES,
        /**
         * Changing pins: dynamic retention or roll times that would override the new value in a broker's file. With an empty subject, the
         * intent lists all such changes that the run's plans include, and each pin's original time. With one change as the subject, the
         * intent precedes its write, and the result says that the run has dealt with the change, possibly without a write.
         */
        PINS,
        /**
         * Data only: the dynamic configs, its own or the cluster's defaults, that a broker did not use even before its restart, so that the
         * restart is not blamed for them. The subject is a restart. The intent precedes the stop.
         */
        IGNORED_DEFAULTS,
        /**
         * With a node id as the subject, the intent holds the static values that the broker is expected to start with, and precedes its
         * stop. The result proves that one start of the broker was accepted, and says nothing about a later start. Subjects with a prefix ({@code saved/}, {@code kept/},
         * {@code access/}) store values of the node's saved configuration, or values that must survive when that is restored. With
         * {@code unreached/}, they store the values that a broker ran with before the run's first restart.
         */
        EXPECTED_SETTINGS,
        /**
         * Data only: the release that a node is running, which a rollback installs again because the node could not start with the
         * installed one. The subject is the node id. The intent precedes the stop.
         */
        KEEP_RELEASE,
        /**
         * Checking that followers can fetch from a restarted broker. The subject is the node id. The intent records that there is a reason
         * to doubt it. The result ends the doubt: the followers have fetched new records, or have stayed in the broker's ISRs for long
         * enough. A repeated intent holds the log sizes of the partitions that the broker leads without its followers.
         */
        FOLLOWERS,
        /**
         * Data only: whether the finalization of a ZooKeeper upgrade may have removed {@code inter.broker.protocol.version} from a broker's
         * settings. The subject is the node id. The intent that says so precedes the write.
         */
        PROTOCOL_SETTING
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

    private static final String REASON_PREFIX = "reason/";
    private static final int BASELINE_VALUES_PER_RECORD = 1000;
    /**
     * The rolls that a revert or a rollback undoes: {@code BINARIES} in an upgrade, and {@code RESTART} in a rolling restart. This class
     * does not check which kind of run it holds, so it always considers both.
     */
    private static final List<Roll.Purpose> FORWARD_ROLLS = List.of(Roll.Purpose.BINARIES, Roll.Purpose.RESTART);

    /** Null if this instance is read-only. */
    private final @Nullable JournalSession session;

    private final Time time;
    /** The values of the run's first record, such as its id and its plan. Later calls update those that describe the plan. */
    private final Map<String, String> runValues = new TreeMap<>();

    private final Map<String, String> baseline = new TreeMap<>();
    /** The values of the latest intent for each {@code ACTION/SUBJECT}. The next two maps have the same kind of key. */
    private final Map<String, Map<String, String>> intents = new HashMap<>();

    private final Map<String, Map<String, String>> intentsOfEarlierRuns = new HashMap<>();
    private final Map<String, Map<String, String>> results = new HashMap<>();
    /** For each {@code ACTION/SUBJECT}, how many intents of all runs precede its latest intent. */
    private final Map<String, Integer> intentPositions = new HashMap<>();

    private int intentCount;
    private final Set<String> approvals = new HashSet<>();
    private final Map<String, Set<String>> overrideReasonsByCheck = new HashMap<>();
    /** For each interrupted node, the subject of its latest {@code STOP} intent. */
    private final Map<Integer, String> interruptedRestarts = new TreeMap<>();
    /** The values of the record that ended the latest call; empty if that call is still running or was killed. */
    private Map<String, String> endValues = Map.of();

    private Optional<Mode> mode = Optional.empty();
    private boolean wasStarted;
    private Optional<Outcome> outcome = Optional.empty();

    /** Replays the journal for a caller that owns it, and so may add records. */
    public RunJournal(JournalSession session, Time time) {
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
            case RUN_BEGUN -> {
                // A new run starts with an empty state. The intents of earlier runs stay available for look-up.
                runValues.clear();
                baseline.clear();
                intentsOfEarlierRuns.putAll(intents);
                intents.clear();
                results.clear();
                approvals.clear();
                overrideReasonsByCheck.clear();
                interruptedRestarts.clear();
                endValues = Map.of();
                mode = Optional.empty();
                wasStarted = false;
                outcome = Optional.empty();
                // An earlier release of Quorate may have written secrets into the plan key. They are hidden in memory,
                // so that they reach no message and the key still matches its plan. The stored record stays as it is.
                runValues.putAll(PlanKeys.hideExposedSecrets(record.values()));
                runValues.forEach(this::decodeInheritedIntent);
            }
            case BASELINE -> baseline.putAll(record.values());
            case PHASE -> {
                // A new call begins, so the outcome of the previous call no longer applies.
                mode = Optional.of(Mode.valueOf(record.value("mode")));
                wasStarted |= mode.get() == Mode.ROLL;
                runValues.put(PlanKeys.SAVED_PLAN, record.value(PlanKeys.SAVED_PLAN));
                runValues.put(ACCEPTED_LOSSES, record.value(ACCEPTED_LOSSES));
                Stream.of(PREVIOUS_RELEASE, SETTINGS_REMAIN)
                        .filter(record.values()::containsKey)
                        .forEach(name -> runValues.put(name, record.value(name)));
                endValues = Map.of();
                outcome = Optional.empty();
            }
            case INTENT -> {
                intents.put(actionKey(record), record.values());
                intentPositions.put(actionKey(record), intentCount++);
                // If the action is being repeated, the result of the earlier attempt says nothing about this one.
                results.remove(actionKey(record));
                applyConsequencesOfIntent(record);
            }
            case RESULT -> {
                results.put(actionKey(record), record.values());
                if (record.value("action").equals(Action.TURN.name())) {
                    interruptedRestarts.remove(nodeIdInKey(actionKey(record)));
                }
            }
            case APPROVAL -> approvals.add(record.value("of"));
            case ENDED -> {
                outcome = Optional.of(Outcome.valueOf(record.value("outcome")));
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

    /** Turns a value that {@link #encodeIntentForNextRun} has produced back into a part of an intent. Ignores any other value. */
    private void decodeInheritedIntent(String name, String value) {
        String[] parts = name.split("/", 4);
        if (parts.length == 4 && parts[0].equals(INHERITED)) {
            intents.computeIfAbsent(parts[1] + "/" + parts[2], key -> new TreeMap<>())
                    .put(parts[3], value);
        }
    }

    /**
     * Encodes an intent of this run as values for the first record of the next run, which then begins with the same intent. Empty if there
     * is no such intent. The subject must not contain a slash.
     */
    public synchronized Map<String, String> encodeIntentForNextRun(Action action, String subject) {
        Map<String, String> values = new TreeMap<>();
        intent(action, subject)
                .orElse(Map.of())
                .forEach((name, value) ->
                        values.put(String.join("/", INHERITED, actionKey(action, subject), name), value));
        return values;
    }

    /** Applies what an intent means for other actions: it cancels the results that will no longer be true. */
    private void applyConsequencesOfIntent(UpgradeRecord record) {
        String action = record.value("action");
        if (action.equals(Action.STOP.name())) {
            // A restart begins. It may have been completed once already: a node is restarted again if it has lost what
            // the roll gave it.
            interruptedRestarts.put(nodeIdInKey(actionKey(record)), record.value("of"));
            results.remove(actionKey(Action.TURN, record.value("of")));
        } else if (action.equals(Action.BACK_OUT.name())) {
            // A revert begins. It can undo a restart that was recorded as done: a controller may be reverted later in
            // the roll.
            results.remove(actionKey(Action.TURN, record.value("of")));
        } else if (action.equals(Action.SWAP.name())) {
            // An update and its undoing cancel each other. An update of the BACK roll (a revert or a rollback) cancels
            // the forward restarts of the node, and any other update cancels its BACK restart.
            int node = nodeIdInKey(actionKey(record));
            boolean isUndoRoll = record.value("of").equals(restartKey(Roll.Purpose.BACK.name(), node));
            (isUndoRoll ? FORWARD_ROLLS : List.of(Roll.Purpose.BACK)).forEach(roll -> cancelRestartResults(roll, node));
        } else if (action.equals(Action.AMEND.name())) {
            // A corrected plan replaces the first one. Nodes that were restarted have the first plan's settings, so
            // they must be updated, restarted and approved again.
            runValues.put(PlanKeys.PLAN_KEY, record.value(PlanKeys.PLAN_KEY));
            runValues.put(PlanKeys.SECRETS_DIGEST, record.value(PlanKeys.SECRETS_DIGEST));
            runValues.put(PlanKeys.SAVED_PLAN, record.value(PlanKeys.SAVED_PLAN));
            // As for RUN_BEGUN: an earlier release of Quorate may have written this plan key with secrets in it.
            runValues.putAll(PlanKeys.hideExposedSecrets(Map.copyOf(runValues)));
            nodesWithStopIntent().forEach(node -> FORWARD_ROLLS.forEach(roll -> cancelRestartResults(roll, node)));
            approvals.clear();
        }
    }

    /** Cancels the results that say that a roll has updated the node and completed its restart. The intents stay. */
    private void cancelRestartResults(Roll.Purpose roll, int nodeId) {
        results.remove(actionKey(Action.SWAP, restartKey(roll.name(), nodeId)));
        results.remove(actionKey(Action.TURN, restartKey(roll.name(), nodeId)));
    }

    private static int nodeIdInKey(String key) {
        return Integer.parseInt(key.substring(key.lastIndexOf('/') + 1));
    }

    private static String actionKey(UpgradeRecord record) {
        return record.value("action") + "/" + record.value("of");
    }

    private static String actionKey(Action action, String subject) {
        return action + "/" + subject;
    }

    /** The subject for the restart of a node in a roll, such as {@code BINARIES/2}. */
    public static String restartKey(String rollPurpose, int nodeId) {
        return rollPurpose + "/" + nodeId;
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
                || (runValues.containsKey(FIRST_CHANGE) && !intents.containsKey(runValues.get(FIRST_CHANGE)))
                || outcome.equals(Optional.of(Outcome.FINISHED))
                || outcome.equals(Optional.of(Outcome.ROLLED_BACK));
    }

    public synchronized boolean isAbandoned() {
        return endValues.containsKey("abandoned");
    }

    /** Why the latest call ended; empty if it has not ended, or has succeeded. Earlier releases stored the reasons only as one text. */
    public synchronized List<String> endReasons() {
        List<String> reasons = new ArrayList<>();
        while (endValues.containsKey(REASON_PREFIX + reasons.size())) {
            reasons.add(endValues.get(REASON_PREFIX + reasons.size()));
        }
        String joined = endValues.getOrDefault("why", "");
        return reasons.isEmpty() && !joined.isEmpty() ? List.of(joined) : reasons;
    }

    /** Whether the run has an intent of this action for any subject. */
    public synchronized boolean hasAnyIntent(Action action) {
        return intents.keySet().stream().anyMatch(key -> key.startsWith(action + "/"));
    }

    /**
     * Whether a node may have the release or the settings of the plan: its update was begun, and no revert or rollback of the node was
     * completed since. The update may be that of an earlier run of the same plan, from which this run has inherited the previous settings.
     */
    public synchronized boolean mayBeUpdated(int nodeId) {
        // Only the SETTINGS intents of nodes that may be updated are inherited. Every intent stores its subject as the
        // value "of", so that value exists exactly if this node's intent was inherited.
        boolean wasUpdatedByEarlierRun = runValues.containsKey(
                String.join("/", INHERITED, actionKey(Action.SETTINGS, String.valueOf(nodeId)), "of"));
        return (wasUpdatedByEarlierRun
                        || FORWARD_ROLLS.stream()
                                .anyMatch(roll -> hasIntent(Action.SWAP, restartKey(roll.name(), nodeId))))
                && !hasResult(Action.TURN, restartKey(Roll.Purpose.BACK.name(), nodeId));
    }

    /** The nodes whose latest restart was begun and not recorded as done, in a new set. They may be running or down. */
    public synchronized Set<Integer> interruptedNodes() {
        return new TreeSet<>(interruptedRestarts.keySet());
    }

    /** The {@link #restartKey} of the node's latest restart, in whichever roll; empty unless the node is interrupted. */
    public synchronized Optional<String> interruptedRestart(int nodeId) {
        return Optional.ofNullable(interruptedRestarts.get(nodeId));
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

    public synchronized boolean hasIntent(Action action, String subject) {
        return intents.containsKey(actionKey(action, subject));
    }

    /** Whether the action has a result that no later intent has cancelled. */
    public synchronized boolean hasResult(Action action, String subject) {
        return results.containsKey(actionKey(action, subject));
    }

    /** The values of this run's latest intent for the action and subject; empty if there is none. */
    public synchronized Optional<Map<String, String>> intent(Action action, String subject) {
        return Optional.ofNullable(intents.get(actionKey(action, subject)));
    }

    /** Like {@link #intent}, but falls back to the latest such intent of an earlier run. */
    public synchronized Optional<Map<String, String>> intentOfAnyRun(Action action, String subject) {
        return intent(action, subject)
                .or(() -> Optional.ofNullable(intentsOfEarlierRuns.get(actionKey(action, subject))));
    }

    /** The position of the latest such intent among the intents of all runs, which tells their order. It is -1 if there is none. */
    public synchronized int positionOfIntent(Action action, String subject) {
        return intentPositions.getOrDefault(actionKey(action, subject), -1);
    }

    /** The nodes whose restart this run has begun in any roll, whether or not they were then stopped, in a new set. */
    public synchronized Set<Integer> nodesWithStopIntent() {
        Set<Integer> nodes = new TreeSet<>();
        String prefix = Action.STOP + "/";
        intents.keySet().stream().filter(key -> key.startsWith(prefix)).forEach(key -> nodes.add(nodeIdInKey(key)));
        return nodes;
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

    public void recordIntent(Action action, String subject, Map<String, String> details) {
        appendAndApply(Kind.INTENT, withActionAndSubject(action, subject, details));
    }

    public void recordResult(Action action, String subject, Map<String, String> details) {
        appendAndApply(Kind.RESULT, withActionAndSubject(action, subject, details));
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
                Kind.ENDED, Map.of("outcome", Outcome.ABORTED.name(), REASON_PREFIX + 0, reason, "abandoned", "true"));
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
        recordResult(Action.BASELINE, "", Map.of());
    }

    private static Map<String, String> withActionAndSubject(
            Action action, String subject, Map<String, String> details) {
        Map<String, String> values = new LinkedHashMap<>(details);
        values.put("action", action.name());
        values.put("of", subject);
        return values;
    }

    private synchronized void appendAndApply(Kind kind, Map<String, String> values) {
        UpgradeRecord record = new UpgradeRecord(time.now(), kind, values);
        Objects.requireNonNull(session).append(record);
        applyRecord(record);
    }
}
