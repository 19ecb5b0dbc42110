// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.runbooks;

import io.quorate.Quorate;
import io.quorate.examples.connection.Connection;
import io.quorate.examples.console.Terminal;
import io.quorate.records.CopyResult;
import io.quorate.records.ReadResult;
import io.quorate.records.RecordQuery;
import io.quorate.records.Records;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Shows what somebody on call looks at first, and replays dead letters. */
@Command(
        name = "on-call",
        description = "Shows health, a topic, the lag of a group and the newest dead letters. With --yes, copies the"
                + " dead letters to the topic.",
        mixinStandardHelpOptions = true)
final class OnCall implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private Connection connection = new Connection();

    @Option(names = "--topic", required = true, paramLabel = "TOPIC", description = "the target of the replay")
    private String topic = "";

    @Option(names = "--dead-letters", required = true, paramLabel = "TOPIC", description = "the source of the replay")
    private String deadLetters = "";

    @Option(names = "--group", paramLabel = "GROUP", description = "show the lag of this group")
    private @Nullable String group;

    @Option(
            names = "--from-offsets",
            split = ",",
            paramLabel = "PARTITION=OFFSET",
            description = "the offsets that the last replay printed (default: replay all)")
    private @Nullable Map<Integer, Long> start;

    @Option(names = "--yes", description = "apply the plan")
    private boolean yes;

    @Override
    public Integer call() {
        if (topic.equals(deadLetters)) {
            throw Runbooks.bad(spec, "--topic and --dead-letters must differ");
        }
        RecordQuery<String, String> letters = RecordQuery.text(deadLetters);
        if (start != null) {
            letters = letters.fromOffsets(start);
        }
        try (Quorate quorate = connection.connect()) {
            System.out.println(quorate.health().describe().stripTrailing());
            System.out.println(quorate.topicOperations().describeTable(topic).stripTrailing());
            if (group != null) {
                System.out.println(quorate.groups().describeTableOrThrow(group).stripTrailing());
            }

            Records records = quorate.records();
            ReadResult<String, String> found = records.forEach(letters, letter -> {});
            // Letters that arrive from now on are not part of the plan.
            letters = letters.untilOffsets(found.nextOffsets());
            records.last(letters, 5)
                    .records()
                    .forEach(letter -> System.out.println(
                            Terminal.printable("Dead letter at " + Instant.ofEpochMilli(letter.timestamp())
                                    + ", partition " + letter.partition() + ", offset " + letter.offset() + ", key "
                                    + letter.key())));
            System.out.println(found.describe().stripTrailing());
            System.out.println("Will copy " + found.count() + (found.count() == 1 ? " record" : " records") + " from "
                    + deadLetters + " to " + topic + ".");
            if (!yes) {
                System.out.println(Runbooks.NOTHING_CHANGED);
                return 0;
            }

            CopyResult copy = records.copy(letters, topic);
            boolean success = Runbooks.report("Replay", copy);
            if (!copy.nextOffsets().isEmpty()) {
                System.out.println("The dead letters are kept. Start the next replay with --from-offsets "
                        + copy.nextOffsets().entrySet().stream()
                                .map(next -> next.getKey() + "=" + next.getValue())
                                .collect(Collectors.joining(",")));
            }
            return success ? 0 : 1;
        }
    }
}
