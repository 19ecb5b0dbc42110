// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.upgrade.journal.UpgradeRecord;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.PinChange;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Names an entry of the {@link RunJournal}: an action and its subject. Only this class builds and parses keys, so it lists every entry that
 * a journal can hold, beside the restarts of a {@link RestartRecorder}. The texts are a stored format.
 */
public final class JournalKey {
    /** The result proves that the baseline is complete. */
    public static final JournalKey BASELINE = new JournalKey(JournalAction.BASELINE, "");

    /** The write of the cluster-wide {@code min.insync.replicas} before ELR is enabled. */
    public static final JournalKey MIN_ISR = new JournalKey(JournalAction.MIN_ISR, "");

    /** A rollback's wait for metadata snapshots. */
    public static final JournalKey SNAPSHOT_WAIT = new JournalKey(JournalAction.ROLL, "snapshot");

    /** A plan with corrected settings has taken the run over. */
    public static final JournalKey CORRECTED_PLAN = new JournalKey(JournalAction.AMEND, "");

    /** All changes of pins that the run's plans include. */
    public static final JournalKey PINS = new JournalKey(JournalAction.PINS, "");

    /** The current step of a migration. All steps share the key, so the intent of a step replaces the record of the previous one. */
    public static final JournalKey MIGRATION_STEP = new JournalKey(JournalAction.MIGRATION, "step");

    /** The quorum's epoch, which a failback records just before it stops the quorum. */
    public static final JournalKey QUORUM_EPOCH = new JournalKey(JournalAction.MIGRATION, "controller epoch");

    /** The intent says whether a failback has yet to align the partition epochs. It also counts for later runs. */
    public static final JournalKey EPOCH_ALIGNMENT = new JournalKey(JournalAction.MIGRATION, "epoch alignment");

    /** The intent holds the digest of the latest correction of a migration. */
    public static final JournalKey CORRECTED_MIGRATION = new JournalKey(JournalAction.MIGRATION, "corrected settings");

    /** This run has tried to start a quorum that was down. */
    public static final JournalKey QUORUM_START = new JournalKey(JournalAction.MIGRATION, "controllers restarted");

    /** The names that were listed before a sync. Each value is a mechanism's encoded names, separated by commas. */
    public static final JournalKey SCRAM_USERS = new JournalKey(JournalAction.MIGRATION, "scram users");

    /** A migration's restart of the active controller. The intent names the controller. */
    public static final JournalKey ACTIVE_CONTROLLER_RESTART =
            new JournalKey(JournalAction.MIGRATION, "controller failover");

    /** The copy of the metadata needs an approval. */
    public static final JournalKey COPY_APPROVAL = new JournalKey(JournalAction.MIGRATION, "the copy of the metadata");

    /** The intent means that the brokers were found waiting for the quorum, and the result that they have heard from it. */
    public static final JournalKey TAKEOVER = new JournalKey(JournalAction.MIGRATION, "takeover");

    /** The part of the way to Kafka 4 that begins next. */
    public static final JournalKey PART_OF_WAY = new JournalKey(JournalAction.MIGRATION, "part");

    private static final String ACTION = "action";
    private static final String SUBJECT = "of";

    private final JournalAction action;
    private final String subject;

    /** The key of a record that is a part of a {@link Restart}. */
    record RestartKey(JournalAction action, Roll.Purpose roll, int nodeId) {}

    JournalKey(JournalAction action, String subject) {
        this.action = action;
        this.subject = subject;
    }

    /** What the node's settings were before the run changed them. */
    public static JournalKey previousSettings(int nodeId) {
        return new JournalKey(JournalAction.SETTINGS, String.valueOf(nodeId));
    }

    /** What the node's settings were before this run changed them, if its {@link #previousSettings} are those of an earlier run. */
    public static JournalKey settingsBeforeRepeatedRun(int nodeId) {
        return new JournalKey(JournalAction.SETTINGS, "revert/" + nodeId);
    }

    /** The intent follows the restore of the node's previous settings. */
    public static JournalKey restoredSettings(int nodeId) {
        return new JournalKey(JournalAction.SETTINGS, "restored/" + nodeId);
    }

    /** The values that a rollback gives the node instead of its previous ones. */
    public static JournalKey keptSettings(int nodeId) {
        return new JournalKey(JournalAction.SETTINGS, "kept/" + nodeId);
    }

    /** The values that the broker should start with. */
    public static JournalKey expectedSettings(int nodeId) {
        return new JournalKey(JournalAction.EXPECTED_SETTINGS, String.valueOf(nodeId));
    }

    /** The values of the node's saved file. */
    public static JournalKey savedSettings(int nodeId) {
        return new JournalKey(JournalAction.EXPECTED_SETTINGS, "saved/" + nodeId);
    }

    /** The values that a broker ran with before the run reached it. */
    public static JournalKey unreachedSettings(int nodeId) {
        return new JournalKey(JournalAction.EXPECTED_SETTINGS, "unreached/" + nodeId);
    }

    /** The dynamic values that the broker did not use after its start in this roll, and without which it deletes records. */
    public static JournalKey lostDynamicValues(Roll.Purpose roll, int nodeId) {
        return new JournalKey(JournalAction.EXPECTED_SETTINGS, "lost/" + restartSubject(roll, nodeId));
    }

    /** The values that must survive the restore of the node's file. */
    public static JournalKey settingsToSurviveRestore(int nodeId) {
        return new JournalKey(JournalAction.EXPECTED_SETTINGS, "kept/" + nodeId);
    }

    /** The access settings of the saved file with this name. */
    public static JournalKey accessSettings(String copyName, int nodeId) {
        return new JournalKey(JournalAction.EXPECTED_SETTINGS, "access/" + copyName + "/" + nodeId);
    }

    /** The dynamic configs that the broker did not use even before this restart. */
    public static JournalKey ignoredDefaults(Roll.Purpose roll, int nodeId) {
        return new JournalKey(JournalAction.IGNORED_DEFAULTS, restartSubject(roll, nodeId));
    }

    /** The running release, which a rollback installs again. */
    public static JournalKey keptRelease(int nodeId) {
        return new JournalKey(JournalAction.KEEP_RELEASE, String.valueOf(nodeId));
    }

    /** The doubt that followers can fetch from the broker. */
    public static JournalKey followers(int nodeId) {
        return new JournalKey(JournalAction.FOLLOWERS, String.valueOf(nodeId));
    }

    /** Whether the broker may have lost its pinned protocol version. */
    public static JournalKey protocolSetting(int nodeId) {
        return new JournalKey(JournalAction.PROTOCOL_SETTING, String.valueOf(nodeId));
    }

    /** A change of this feature level. */
    public static JournalKey feature(String name) {
        return new JournalKey(JournalAction.FEATURE, name);
    }

    /** The approval and the soak that the roll was started with. */
    public static JournalKey pauses(Roll.Purpose roll) {
        return new JournalKey(JournalAction.PAUSES, roll.name());
    }

    /** One change of a pin. */
    public static JournalKey pin(PinChange pin) {
        return new JournalKey(JournalAction.PINS, pin.scope() + "/" + pin.key() + "/" + pin.to());
    }

    /** Whether the finalization has taken the migration flag from the controller's file. */
    public static JournalKey migrationFlag(int nodeId) {
        return new JournalKey(JournalAction.MIGRATION, "migration flag/" + nodeId);
    }

    /** The keys that a migration has written to the controller's file. */
    public static JournalKey controllerSettings(int nodeId) {
        return new JournalKey(JournalAction.MIGRATION, "controller settings/" + nodeId);
    }

    /** The operator's snapshot interval in the controller's file. */
    public static JournalKey snapshotInterval(int nodeId) {
        return new JournalKey(JournalAction.MIGRATION, "snapshot interval/" + nodeId);
    }

    /** Whether the broker failed a failback's latest probe of its ISRs. It also counts for later runs. */
    public static JournalKey stuckLeader(int nodeId) {
        return new JournalKey(JournalAction.MIGRATION, "restart first/" + nodeId);
    }

    /** The intent precedes the attempt to start a stranded broker, and the result follows its restoration. */
    public static JournalKey strandedBroker(int nodeId) {
        return new JournalKey(JournalAction.MIGRATION, "stranded broker/" + nodeId);
    }

    static String restartSubject(Roll.Purpose roll, int nodeId) {
        return roll.name() + "/" + nodeId;
    }

    /** Empty if the intent or result is no part of a restart. */
    static Optional<RestartKey> parseRestart(UpgradeRecord record) {
        return Stream.of(JournalAction.values())
                .filter(action -> action.isPartOfRestart() && action.name().equals(record.value(ACTION)))
                .findFirst()
                .map(action -> {
                    String[] parts = record.value(SUBJECT).split("/", 2);
                    return new RestartKey(action, Roll.Purpose.valueOf(parts[0]), Integer.parseInt(parts[1]));
                });
    }

    /** The {@link #toString} of the key of an intent or result. */
    static String textOf(UpgradeRecord record) {
        return record.value(ACTION) + "/" + record.value(SUBJECT);
    }

    /** Returns the values of a record with this key. */
    Map<String, String> addTo(Map<String, String> details) {
        Map<String, String> values = new TreeMap<>(details);
        values.put(ACTION, action.name());
        values.put(SUBJECT, subject);
        return values;
    }

    /** {@code ACTION/SUBJECT}, as the first record of a run stores a key. */
    @Override
    public String toString() {
        return action + "/" + subject;
    }
}
