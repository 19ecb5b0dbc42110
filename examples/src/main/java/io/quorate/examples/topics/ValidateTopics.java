// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.topics;

import io.quorate.Quorate;
import io.quorate.access.Caller;
import io.quorate.access.apply.AccessReconciler;
import io.quorate.examples.connection.Connection;
import io.quorate.examples.console.ReassignmentBar;
import io.quorate.observe.ClusterObservationException;
import io.quorate.policy.ClusterPolicy;
import io.quorate.policy.PolicyReport;
import io.quorate.policy.apply.PolicyReconciler;
import io.quorate.policy.apply.PolicyResult;
import io.quorate.reassignment.TopicReplicas;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.result.Consent;
import io.quorate.topic.Mode;
import io.quorate.topic.PlanReport;
import io.quorate.topic.apply.TopicReconciler;
import io.quorate.topic.yaml.ClusterPolicyFile;
import io.quorate.topic.yaml.TopicPolicyFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Validates, and if asked creates and reconciles, the topics of a cluster and who may use them. */
@Command(
        name = "validate-topics",
        description = {
            "Compares topics and ACLs with YAML policy files, and optionally fixes the differences.",
            "",
            "Without --bootstrap-servers it starts three brokers and demonstrates validation and reconciliation on them.",
            ""
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit code:%n",
        exitCodeList = {
            "0:everything is as declared",
            "1:something differs, or the cluster is not responding",
            "2:bad arguments or files"
        })
public final class ValidateTopics implements Callable<Integer> {
    private static final Duration LONGEST_COPY = Duration.ofDays(1);

    /** Changes what exit codes mean. */
    public static final String DETAILED = "--detailed-exitcode";

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private Connection connection = new Connection();

    @Option(
            names = "--policies",
            paramLabel = "FILE.yaml",
            description = "a YAML file of topic and access policies; may be repeated")
    private List<Path> policies = new ArrayList<>();

    @Option(
            names = "--as",
            paramLabel = "PRINCIPAL",
            description =
                    "the client's own principal, such as User:deployer, or super-user; changes that would lock it out"
                            + " of the cluster are refused (default: changes must not lock out any principal)")
    private @Nullable String principal;

    @Option(
            names = "--mode",
            paramLabel = "validate|create-missing|reconcile-safe|reconcile|reassign",
            description =
                    "how much may be changed (default: validate, which changes nothing); reassign copies replicas, too")
    private String mode = "validate";

    @Option(
            names = "--consent",
            paramLabel = "SUBJECT=RISK",
            description =
                    "accept a risk for one topic or principal, for example orders=ORDERING or User:shop=UNKNOWN_OWNER;"
                            + " needs --mode reconcile or reassign; may be repeated")
    private List<String> consents = new ArrayList<>();

    @Option(names = "--plan", description = "only show what the mode would change")
    private boolean isPlan;

    @Option(names = "--json", description = "print the differences, and the action for each, as JSON")
    private boolean isJson;

    @Option(
            names = DETAILED,
            description =
                    "exit like terraform plan: 0 if there is nothing to do, 1 after an error, 2 if something differs")
    private boolean isDetailed;

    @Option(
            names = "--throttle",
            paramLabel = "RATE",
            description = "how much a broker may send for --mode reassign, such as 50MB/s (default: no limit)")
    private @Nullable String throttle;

    @Option(
            names = "--journal",
            paramLabel = "DIR",
            description =
                    "the journal directory for --mode reassign: after a crash, the same command resumes and removes its throttle")
    private @Nullable Path journal;

    /** Creates the scenario. */
    public ValidateTopics() {}

    @Override
    public Integer call() throws Exception {
        Mode chosen = mode();
        Set<Consent> taken = consents();
        if (!connection.isGiven()) {
            return EmbeddedPath.show(policies.isEmpty() ? EmbeddedPath.policies() : read().topics());
        }
        if (policies.isEmpty()) {
            throw badArguments("--bootstrap-servers needs --policies");
        }
        ClusterPolicy declared = read();
        try (Quorate quorate = connection.connect()) {
            PolicyReconciler reconciler = PolicyReconciler.of(topics(quorate), access(quorate.admin()));
            if (isPlan) {
                PolicyReport report = reconciler.observe(declared);
                return printAndGetExitCode(reconciler.check(report, chosen, taken), report.isAsDeclared());
            }
            PolicyResult result = reconciler.apply(declared, chosen, taken);
            if (isJson || isDetailed) {
                return printAndGetExitCode(result.explain(), result.isAsDeclared());
            }
            System.out.println(result.describe());
            return result.isAsDeclared() ? 0 : 1;
        } catch (ClusterObservationException e) {
            System.err.println(e.getMessage());
            return 1;
        } catch (IllegalArgumentException e) {
            throw badArguments(String.valueOf(e.getMessage()));
        }
    }

    private int printAndGetExitCode(PlanReport plan, boolean isAsDeclared) {
        System.out.println(isJson ? plan.toJson().stripTrailing() : plan.describe());
        if (isDetailed) {
            return plan.exitCode();
        }
        return isAsDeclared ? 0 : 1;
    }

    private AccessReconciler access(Admin admin) {
        AccessReconciler access = AccessReconciler.using(admin);
        return principal == null
                ? access
                : access.as(principal.equals("super-user") ? Caller.superUser() : Caller.of(principal));
    }

    private TopicReconciler topics(Quorate quorate) {
        TopicReconciler.Builder topics = TopicReconciler.builder(quorate.admin())
                .claims(quorate.claims())
                .reassignWithin(LONGEST_COPY)
                .reassigner(TopicReplicas.with(executor -> {
                    executor.listener(new ReassignmentBar(System.err));
                    return journal == null ? executor : executor.journal(FileJournal.in(journal));
                }));
        if (throttle != null) {
            topics.reassignmentThrottle(DataRate.parse(throttle).bytesPerSecond());
            if (journal == null && !isPlan && mode() == Mode.REASSIGN) {
                System.err.println(
                        "Warning: without --journal DIR, the throttle stays on the brokers if this process is killed.");
            }
        }
        return topics.build();
    }

    private Mode mode() {
        try {
            return Mode.valueOf(mode.toUpperCase(Locale.ROOT).replace('-', '_'));
        } catch (IllegalArgumentException _) {
            throw badArguments("--mode must be validate, create-missing, reconcile-safe, reconcile or reassign, not '"
                    + mode + "'");
        }
    }

    private Set<Consent> consents() {
        try {
            return consents.stream().map(Consent::parse).collect(Collectors.toSet());
        } catch (IllegalArgumentException e) {
            throw badArguments("--consent " + e.getMessage());
        }
    }

    private ClusterPolicy read() {
        try {
            return ClusterPolicyFile.read(policies);
        } catch (TopicPolicyFileException e) {
            throw badArguments(String.valueOf(e.getMessage()));
        }
    }

    private ParameterException badArguments(String message) {
        return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
    }
}
