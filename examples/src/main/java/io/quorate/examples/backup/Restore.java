// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.backup;

import io.quorate.Quorate;
import io.quorate.backup.BackupException;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.execute.ClusterRestore;
import io.quorate.backup.execute.RestoreResult;
import io.quorate.backup.plan.OffsetRestore;
import io.quorate.backup.plan.Placement;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.backup.plan.RestoreSection;
import io.quorate.backup.plan.RestoreStep;
import io.quorate.examples.connection.Connection;
import io.quorate.examples.connection.VisibilityOption;
import io.quorate.topic.Risk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code restore} command: shows the plan to restore a backup file to a cluster, and applies it with {@code --yes}. */
@Command(
        name = "restore",
        description = {
            "Shows what a backup would restore, and restores it with --yes.",
            "",
            "Creates and sets what is missing. A step that could do harm is refused without --consent.",
            ""
        },
        mixinStandardHelpOptions = true,
        exitCodeListHeading = "%nExit code:%n",
        exitCodeList = {
            "0:the backup is fully restored, or would be with --yes; see also --allow-partial",
            "1:something was refused, cannot be restored, or failed",
            "2:bad arguments"
        })
public final class Restore implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private Connection connection = new Connection();

    @Mixin
    private VisibilityOption visibility = new VisibilityOption();

    @Parameters(index = "0", paramLabel = "FILE", description = "the backup file")
    private @Nullable Path file;

    @Option(
            names = "--sections",
            split = ",",
            paramLabel = "SECTION,...",
            description = "what to restore: ${COMPLETION-CANDIDATES} (default: all)")
    private Set<RestoreSection> sections = EnumSet.allOf(RestoreSection.class);

    @Option(
            names = "--offsets",
            description =
                    "how to restore offsets: ${COMPLETION-CANDIDATES} (default: exact, for the same cluster and topics only)")
    private OffsetRestore offsets = OffsetRestore.EXACT;

    @Option(
            names = "--placement",
            description = "where to place replicas: ${COMPLETION-CANDIDATES} (default: brokers_choose)")
    private Placement placement = Placement.BROKERS_CHOOSE;

    @Option(
            names = "--accept-unchecked-record-times",
            description =
                    "restore by timestamps that the backup did not check for transaction markers; groups may skip records")
    private boolean acceptUncheckedRecordTimes;

    @Option(
            names = "--accept-access-risks",
            description =
                    "restore all ACLs and quotas, although revoked access may return and clients may be denied or throttled")
    private boolean acceptAccessRisks;

    @Option(
            names = "--consent",
            paramLabel = "SUBJECT=RISK,...",
            description = "accept the risks of a refused step, as in 'topic orders=ORDERING'; repeatable")
    private List<String> consents = new ArrayList<>();

    @Option(
            names = "--skip-if-refused",
            paramLabel = "SUBJECT",
            description = "report a refused step as not possible, as in 'group billing'; repeatable")
    private List<String> skipped = new ArrayList<>();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "restore only the named topics and groups; repeatable")
    private Set<String> topics = new TreeSet<>();

    @Option(names = "--group", paramLabel = "ID", description = "restore only the named topics and groups; repeatable")
    private Set<String> groups = new TreeSet<>();

    @Option(
            names = "--allow-partial",
            description = "exit with 0 although steps are skipped or not possible, such as offsets on a new cluster")
    private boolean allowPartial;

    @Option(names = "--yes", description = "apply the changes")
    private boolean yes;

    /** Made by picocli. */
    public Restore() {}

    @Override
    public Integer call() throws Exception {
        RestoreOptions options = options();
        ClusterBackup backup = read(Objects.requireNonNull(file));
        try (Quorate quorate = connection.connect(visibility.connector().callTimeout(Duration.ofSeconds(30)))) {
            ClusterRestore restore = quorate.restore();
            RestorePlan plan = restore.plan(backup, options);
            System.out.print(plan.describe());

            if (!yes) {
                System.out.println("Nothing was changed. Add --yes to apply this plan.");
                return exitCode(plan);
            }
            RestoreResult result = restore.apply(plan);
            System.out.print(result.describe());
            return result.isComplete() ? exitCode(plan) : 1;
        }
    }

    private int exitCode(RestorePlan plan) {
        if (!plan.steps(RestoreStep.Outcome.REFUSED).isEmpty()) {
            System.out.println("On the command line, consent(\"SUBJECT\", Risk.RISK) is --consent 'SUBJECT=RISK',"
                    + " and skipIfRefused(\"SUBJECT\") is --skip-if-refused 'SUBJECT' --allow-partial.");
            if (offsets == OffsetRestore.BY_TIMESTAMP && !acceptUncheckedRecordTimes) {
                System.out.println("acceptUncheckedRecordTimes() is --accept-unchecked-record-times.");
            }
            if (!acceptAccessRisks
                    && plan.steps(RestoreStep.Outcome.REFUSED).stream()
                            .anyMatch(step ->
                                    step.section() == RestoreSection.ACLS || step.section() == RestoreSection.QUOTAS)) {
                System.out.println("acceptAccessRisks() is --accept-access-risks.");
            }
            return 1;
        }
        if (!allowPartial && !plan.steps(RestoreStep.Outcome.NOT_POSSIBLE).isEmpty()) {
            System.out.println("The exit code is 1 only because some steps are not possible."
                    + " Add --allow-partial to accept that.");
            return 1;
        }
        return 0;
    }

    private RestoreOptions options() {
        RestoreOptions.Builder options =
                RestoreOptions.builder().sections(sections).offsets(offsets).placement(placement);

        if (acceptUncheckedRecordTimes) {
            options.acceptUncheckedRecordTimes();
        }
        if (acceptAccessRisks) {
            options.acceptAccessRisks();
        }
        consents.forEach(consent -> addConsent(options, consent));
        skipped.forEach(options::skipIfRefused);
        if (!topics.isEmpty() || !groups.isEmpty()) {
            options.only(topics, groups);
        }
        return options.build();
    }

    /** Splits at the last equals sign, because the subject of a quota has some of its own. */
    private void addConsent(RestoreOptions.Builder options, String consent) {
        int at = consent.lastIndexOf('=');
        for (String word : consent.substring(at + 1).split(",", -1)) {
            Risk risk = Stream.of(Risk.values())
                    .filter(one ->
                            at > 0 && one.name().equalsIgnoreCase(word.strip().replace('-', '_')))
                    .findFirst()
                    .orElseThrow(() -> new ParameterException(
                            Objects.requireNonNull(spec).commandLine(),
                            "--consent expects SUBJECT=RISK with risks from " + List.of(Risk.values()) + ", found '"
                                    + consent + "'"));
            options.consent(consent.substring(0, at), risk);
        }
    }

    private ClusterBackup read(Path backup) {
        try {
            return ClusterBackup.readFrom(backup);
        } catch (BackupException e) {
            throw new ParameterException(Objects.requireNonNull(spec).commandLine(), String.valueOf(e.getMessage()), e);
        }
    }
}
