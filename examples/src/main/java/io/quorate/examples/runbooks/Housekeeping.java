// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.runbooks;

import io.quorate.Quorate;
import io.quorate.cluster.Observed;
import io.quorate.examples.connection.Connection;
import io.quorate.examples.console.Terminal;
import io.quorate.group.GroupPhase;
import io.quorate.group.ListedGroup;
import io.quorate.topic.apply.RecordDeletionPlan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Reports health and sizes, deletes old records and leftover groups, and elects the preferred leaders. */
@Command(
        name = "housekeeping",
        description = "Shows health and the largest topics. With --yes, deletes old records and leftover groups, and"
                + " elects the preferred leaders.",
        mixinStandardHelpOptions = true)
final class Housekeeping implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private Connection connection = new Connection();

    @Option(names = "--trim", paramLabel = "TOPIC", description = "delete the old records of this topic")
    private @Nullable String topic;

    @Option(names = "--older-than", paramLabel = "DURATION", description = "the age for --trim, such as P30D or PT12H")
    private @Nullable Duration age;

    @Option(
            names = "--delete-groups",
            paramLabel = "PREFIX",
            description = "delete the groups without members whose ids start with this, such as console-consumer-")
    private @Nullable String prefix;

    @Option(names = "--yes", description = "apply the plan")
    private boolean yes;

    @Override
    public Integer call() {
        if ((topic == null) != (age == null) || (age != null && age.isNegative())) {
            throw Runbooks.bad(
                    spec, "--trim and --older-than must be given together, and the age must not be negative");
        }
        if (prefix != null && prefix.isBlank()) {
            throw Runbooks.bad(spec, "--delete-groups needs a non-empty prefix");
        }
        try (Quorate quorate = connection.connect()) {
            System.out.println(quorate.health().describe().stripTrailing());
            Observed<Map<String, Long>> sizes = quorate.topicOperations().sizes();
            sizes.orElse(Map.of()).entrySet().stream()
                    .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                    .limit(10)
                    .forEach(size -> System.out.println("Topic " + size.getKey() + ": " + size.getValue() + " bytes"));
            boolean success = printGapsAndCheckComplete(sizes);

            RecordDeletionPlan trim = null;
            if (topic != null && age != null) {
                trim = quorate.recordDeletion()
                        .plan(topic, quorate.time().now().minus(age))
                        .movingGroups();
                System.out.println(trim.describe().stripTrailing());
                if (!trim.problems().isEmpty()) {
                    return 1;
                }
            }
            List<String> leftovers = List.of();
            if (prefix != null) {
                Observed<Map<String, ListedGroup>> groups = quorate.groups().list();
                success &= printGapsAndCheckComplete(groups);
                leftovers = withoutMembers(groups, prefix);
                System.out.println(
                        Terminal.printable("Will delete these groups and their committed offsets: " + leftovers));
            }
            System.out.println("Will elect the preferred leaders.");
            if (!yes) {
                System.out.println(Runbooks.NOTHING_CHANGED);
                return success ? 0 : 1;
            }

            if (trim != null) {
                // --yes is the consent to what the plan has shown.
                success &= Runbooks.report("Records", quorate.recordDeletion().apply(trim, trim.requiredConsents()));
            }
            if (!leftovers.isEmpty()) {
                success &= Runbooks.report("Groups", quorate.groupChanges().delete(leftovers));
            }
            success &= Runbooks.report("Leaders", quorate.elections().electPreferred());
            return success ? 0 : 1;
        }
    }

    private static List<String> withoutMembers(Observed<Map<String, ListedGroup>> groups, String prefix) {
        return groups.orElse(Map.of()).values().stream()
                .filter(group -> group.phase() == GroupPhase.EMPTY)
                .map(ListedGroup::groupId)
                .filter(id -> id.startsWith(prefix))
                .sorted()
                .toList();
    }

    private static boolean printGapsAndCheckComplete(Observed<?> observed) {
        observed.gaps().forEach(gap -> System.out.println("Could not read " + gap.describe()));
        return observed.isComplete();
    }
}
