// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.topology;

import io.quorate.deploy.lint.LintReport;
import io.quorate.deploy.lint.ManifestLint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lint} command: finds errors in the Compose files, Kubernetes manifests and properties files of a cluster. */
@Command(
        name = "lint",
        description = "Finds errors in the Compose files, Kubernetes manifests and properties files of one cluster.",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit code:%n",
        exitCodeList = {"0:no errors", "1:errors, or input that could not be interpreted", "2:bad arguments"})
public final class Lint implements Callable<Integer> {
    private static final long LARGEST = 16_000_000;

    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(arity = "1..*", paramLabel = "FILE", description = "all files of one cluster, or directories of them")
    private List<Path> files = List.of();

    @Option(names = "--json", description = "write JSON")
    private boolean json;

    /** Made by picocli. */
    public Lint() {}

    @Override
    public Integer call() throws IOException {
        Map<String, byte[]> read = new LinkedHashMap<>();
        for (Path file : files) {
            if (Files.isDirectory(file)) {
                try (Stream<Path> below = Files.walk(file)) {
                    for (Path each : below.filter(Files::isRegularFile)
                            .filter(Lint::isManifest)
                            .sorted()
                            .toList()) {
                        read.put(each.toString(), read(each));
                    }
                }
            } else {
                read.put(file.toString(), read(file));
            }
        }
        LintReport report = ManifestLint.lintBytes(read);
        System.out.print(json ? report.toJson() : report.describe());
        return report.hasErrors() ? 1 : 0;
    }

    private static boolean isManifest(Path file) {
        return file.toString().matches("(?i).*\\.(ya?ml|properties|env)");
    }

    private byte[] read(Path file) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file) || Files.size(file) > LARGEST) {
            throw new ParameterException(
                    java.util.Objects.requireNonNull(spec).commandLine(),
                    file + ": not a readable file of less than " + LARGEST + " bytes");
        }
        return Files.readAllBytes(file);
    }
}
