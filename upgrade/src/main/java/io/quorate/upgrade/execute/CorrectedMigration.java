// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.internal.config.NodeListeners;
import io.quorate.internal.config.OpenControllerListeners;
import io.quorate.upgrade.internal.AuthorizerSettings;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.internal.AnonymousAccessCheck;
import io.quorate.upgrade.migration.plan.internal.DefaultListenerCheck;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightReport;
import io.quorate.upgrade.progress.RunProblem;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Checks, for {@link MigrationOpening}, a start or a resume whose settings differ from those of the journal's run. A call that continues a
 * run skips the preflight, because a node that the run left down would fail it. Changed settings were never checked, so they must pass the
 * checks of settings, as those of a corrected upgrade do, and {@code ANONYMOUS_ACCESS}.
 */
final class CorrectedMigration {
    /** An optional value of RUN_BEGUN: the digest of the settings that the run was started with. */
    private static final String DIGEST = "settingsDigest";

    private final MigrationPlan plan;
    private final RunJournal journal;

    CorrectedMigration(MigrationPlan plan, RunJournal journal) {
        this.plan = plan;
        this.journal = journal;
    }

    /** The values by which a later start recognizes the plan's settings. */
    Map<String, String> journalValues() {
        return Map.of(DIGEST, digest());
    }

    /**
     * Refuses changed settings that fail their checks. A journal may lack the digest, as when a rollback or a finalization began the run.
     * Its settings then count as changed if a controller's file shows that, and for a start also in the first phase, where a refusal leaves
     * nothing half done.
     */
    void requireChecksToPass(boolean isResume, BrokerLifecycle lifecycle) {
        boolean isChanged = recordedDigest().isEmpty()
                ? (!isResume && isBeforeControllers()) || changesAccessInAnyFile(lifecycle)
                : !recordedDigest().equals(digest());
        if (!isChanged) {
            return;
        }
        List<RunProblem> problems = new ArrayList<>();
        plan.preflight().blocking().stream()
                .filter(finding -> RunOpening.SETTINGS_CHECKS.contains(finding.check()))
                .forEach(finding -> problems.add(RunRefusals.problem(finding)));
        new DefaultListenerCheck(plan.survey().settings(), plan.request())
                .finding()
                .filter(_ -> !hasOpenedControllerPort(lifecycle))
                .ifPresent(finding -> problems.add(RunRefusals.problem(finding)));
        for (PreflightFinding finding : checkAnonymousAccess(lifecycle).blocking()) {
            List<String> reasons = new ArrayList<>(List.of(finding.describe()));
            if (!isBeforeControllers()) {
                reasons.add(
                        "To change the controllers' listener, call rollBack first. If they already give these rights,"
                                + " continue with override(PreflightCheck.ANONYMOUS_ACCESS, reason).");
            }
            problems.add(RunProblems.of(finding, reasons));
        }
        if (!problems.isEmpty()) {
            throw RunRefusals.of(MigrationOpening.describe(Mode.ROLL), problems);
        }
    }

    /** Records that the unfinished run continues with the plan's settings. */
    void recordIfChanged() {
        if (!recordedDigest().equals(digest())) {
            journal.recordIntent(JournalKey.CORRECTED_MIGRATION, journalValues());
        }
    }

    /**
     * The plan only warns while controllers run, but they get the changed settings at their next start. So this judges as before their
     * first. A mere doubt does not hold up a correction that may end an outage, unless a controller's file shows a change of access.
     */
    private PreflightReport checkAnonymousAccess(BrokerLifecycle lifecycle) {
        AnonymousAccessCheck check = new AnonymousAccessCheck(
                plan.survey().settings(), plan.request(), Optional.of(MigrationPhase.ZOOKEEPER));
        if (check.isGainDoubtful() && !isBeforeControllers() && !changesAccessInAnyFile(lifecycle)) {
            return new PreflightReport(List.of());
        }
        return new PreflightReport(check.finding().stream().toList());
    }

    /**
     * Whether the run already has the request's PLAINTEXT listener, so that the correction opens nothing. A broker that has left ZooKeeper
     * mode shows that too, because the checks of settings refuse another protocol than the one that it knows.
     */
    private boolean hasOpenedControllerPort(BrokerLifecycle lifecycle) {
        MigrationSigns signs = plan.survey().signs();
        Set<String> keys = Set.of(NodeListeners.LISTENERS, NodeListeners.PROTOCOL_MAP, NodeListeners.CONTROLLER_NAMES);
        return signs.in(BrokerMode.ZOOKEEPER).size() < signs.brokers().size()
                || readControllerFiles(lifecycle, keys)
                        .anyMatch(file -> !file.unreadable().containsKey(NodeListeners.PROTOCOL_MAP)
                                && OpenControllerListeners.isOpen(
                                        file.settings(), plan.request().listener()));
    }

    /** Whether the request replaces a setting of access in a controller's file. */
    private boolean changesAccessInAnyFile(BrokerLifecycle lifecycle) {
        return readControllerFiles(lifecycle, AuthorizerSettings.KEYS).anyMatch(this::changesAccessIn);
    }

    /** Only a file that is set up for the migration counts. */
    private Stream<NextStart> readControllerFiles(BrokerLifecycle lifecycle, Set<String> keys) {
        Set<String> withFlag = new TreeSet<>(keys);
        withFlag.add(MigrationSettings.FLAG);
        return plan.request().controllers().keySet().stream()
                .flatMap(node -> lifecycle.nextStart(node, withFlag).value().stream())
                .filter(file -> file.settings().containsKey(MigrationSettings.FLAG));
    }

    private boolean changesAccessIn(NextStart file) {
        Map<String, String> requested = plan.request().controllerSettings();
        return AuthorizerSettings.KEYS.stream()
                .filter(key -> requested.containsKey(key) && !file.unreadable().containsKey(key))
                .anyMatch(key -> !requested
                        .getOrDefault(key, "")
                        .strip()
                        .equals(file.settings().getOrDefault(key, "").strip()));
    }

    private boolean isBeforeControllers() {
        return plan.survey().signs().phase().equals(Optional.of(MigrationPhase.ZOOKEEPER));
    }

    private String recordedDigest() {
        return journal.intent(JournalKey.CORRECTED_MIGRATION)
                .map(values -> values.get(DIGEST))
                .orElseGet(() -> journal.runValue(DIGEST));
    }

    /**
     * Leaves out the values of secrets. No check judges them, and a fast digest would let a reader of the journal guess them. It also
     * leaves out whether the listener is declared, because that changes no setting.
     */
    private String digest() {
        MigrationRequest request = plan.request();
        String settings = String.join(
                "\n",
                request.listener(),
                request.protocol(),
                Secrets.hide(request.controllerSettings()).toString(),
                Secrets.hide(request.brokerSettings()).toString());
        return UUID.nameUUIDFromBytes(settings.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
