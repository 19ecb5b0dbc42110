// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.topics;

import io.quorate.Quorate;
import io.quorate.access.ExistingAccess;
import io.quorate.access.apply.AccessReconciler;
import io.quorate.backup.ClusterBackup;
import io.quorate.examples.connection.Connection;
import io.quorate.examples.connection.PartialOutput;
import io.quorate.examples.connection.VisibilityOption;
import io.quorate.examples.console.Terminal;
import io.quorate.policy.ClusterPolicy;
import io.quorate.topic.ExistingTopics;
import io.quorate.topic.yaml.ClusterPolicyFile;
import io.quorate.topic.yaml.TopicPolicyFileException;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Writes the topics of a cluster, and who may use them, as a file of policies. */
@Command(
        name = "export-topics",
        description = {
            "Exports a cluster's topics and ACLs as a YAML policy file, for validate-topics or an application.",
            "",
            "Only configs that are set on the topic itself are included, so applying the file right away changes nothing.",
            ""
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit code:%n",
        exitCodeList = {
            "0:everything was exported",
            "1:something was omitted, or the output file was left unchanged; standard error says why",
            "2:bad arguments"
        })
public final class ExportTopics implements Callable<Integer> {
    private static final String PARTIAL_MARK = "# PARTIAL EXPORT";
    private static final int MAX_EXPORT_BYTES = 32 << 20;

    /** Without the reasons, whose text can differ between two exports of the same state. */
    private static final String PARTIAL = PARTIAL_MARK + """
            : the cluster may have topics, configs, ACLs, quotas or users that are not in this file.
            # export-topics printed what it left out, and why, on standard error.
            """;

    @Mixin
    private Connection connection = new Connection();

    @Mixin
    private VisibilityOption visibility = new VisibilityOption();

    @Option(
            names = "--out",
            paramLabel = "FILE.yaml",
            description =
                    "the output file; a partial export goes to FILE.yaml.partial if this file is complete, and one without topics replaces no file that has some (default: standard output)")
    private @Nullable Path out;

    @Option(
            names = "--backup",
            paramLabel = "FILE.json",
            description = "export the topics of a backup instead of a running cluster")
    private @Nullable Path backup;

    @Option(
            names = "--owner",
            paramLabel = "PREFIX=OWNER",
            description = "the owner of the topics with this prefix; may be repeated")
    private Map<String, String> owners = new HashMap<>();

    /** Made by picocli. */
    public ExportTopics() {}

    @Override
    public Integer call() throws Exception {
        if (backup != null) {
            ClusterBackup saved = ClusterBackup.readFrom(backup);
            return write(ExistingTopics.of(saved, owners), ExistingAccess.of(saved.access()));
        }
        try (Quorate quorate = connection.connect(visibility.connector())) {
            return write(
                    ExistingTopics.of(quorate.observe(), owners),
                    ExistingAccess.of(
                            AccessReconciler.using(quorate.admin()).observe().access()));
        }
    }

    private int write(ExistingTopics topics, ExistingAccess access) {
        ClusterPolicy policy = new ClusterPolicy(topics.policies(), access.policy());
        boolean isComplete = topics.leftOut().isEmpty() && access.leftOut().isEmpty();
        String text = (isComplete ? "" : PARTIAL) + ClusterPolicyFile.format(policy);
        boolean isWritten = true;
        if (out == null) {
            System.out.print(text);
        } else {
            isWritten = writeFile(out, policy, text, isComplete);
        }
        topics.leftOut().stream().map(Terminal::printable).forEach(System.err::println);
        access.leftOut().stream().map(Terminal::printable).forEach(System.err::println);
        return isComplete && isWritten ? 0 : 1;
    }

    /** Returns whether the export was written, to the requested file or beside it. */
    private static boolean writeFile(Path requested, ClusterPolicy policy, String text, boolean isComplete) {
        boolean goesBeside = !isComplete && mayBeComplete(requested);
        Path file = goesBeside ? PartialOutput.pathBeside(requested) : requested;
        // After a loss of the cluster's metadata, the old files are what the topics can be created from.
        Optional<Path> withTopics = policy.topics().policies().isEmpty()
                ? Stream.of(requested, file)
                        .filter(ExportTopics::mayDeclareTopics)
                        .findFirst()
                : Optional.empty();
        if (withTopics.isPresent()) {
            System.err.println("Wrote nothing, because " + withTopics.get()
                    + " has topics, and the new export has none. If that is right, delete the old file.");
            return false;
        }
        try {
            if (goesBeside) {
                PartialOutput.prepareBeside(requested);
                System.err.println("Left " + requested + " unchanged, because the new export is partial.");
            }
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException("Could not write " + file, e);
        }
        System.out.println(
                "Wrote " + file + " (topics: " + policy.topics().policies().size() + ", principals: "
                        + policy.access().grants().size() + ")");
        return true;
    }

    /** A file that is no valid policy may be one with a typo, so it counts unless it is empty. */
    private static boolean mayDeclareTopics(Path file) {
        try {
            return Files.isRegularFile(file)
                    && !ClusterPolicyFile.read(List.of(file))
                            .topics()
                            .policies()
                            .isEmpty();
        } catch (TopicPolicyFileException _) {
            return mayBeComplete(file);
        }
    }

    /** Returns whether the file has any content other than a partial export, such as a complete one or policies written by hand. */
    private static boolean mayBeComplete(Path file) {
        if (!Files.isRegularFile(file)) {
            return false;
        }
        // A shell may have saved the output as UTF-16.
        try (InputStream bytes = Files.newInputStream(file);
                Reader reader = new YamlUnicodeReader(bytes)) {
            if (Files.size(file) > MAX_EXPORT_BYTES) {
                return true;
            }
            String text = reader.readAllAsString();
            return !text.isBlank() && !text.startsWith(PARTIAL_MARK);
        } catch (IOException _) {
            return true;
        }
    }
}
