// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.clients;

import io.quorate.Quorate;
import io.quorate.client.AuditReport;
import io.quorate.client.ClientAudit;
import io.quorate.client.ClientConfigFile;
import io.quorate.client.ClientGoal;
import io.quorate.client.ClientRole;
import io.quorate.client.ConfiguredClient;
import io.quorate.cluster.ClusterState;
import io.quorate.examples.connection.Connection;
import io.quorate.examples.connection.VisibilityOption;
import io.quorate.examples.console.Terminal;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Audits the settings of clients in a file. */
@Command(
        name = "audit-client",
        description = {
            "Audits the Kafka client settings in a file, and shows which failures the clients tolerate.",
            "",
            "Reads the config files of Kafka's own clients and tools, Spring Boot (application.yml or"
                    + " .properties, SPRING_KAFKA_*"
                    + " in .env), Quarkus, and Kafka Connect workers and connectors. With --bootstrap-servers,"
                    + " also checks the topics and brokers.",
            ""
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit code:%n",
        exitCodeList = {"0:no errors", "1:there are errors", "2:bad arguments or a file that cannot be read"})
public final class AuditClient implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(index = "0", paramLabel = "FILE", description = "the config file")
    private @Nullable Path file;

    @Option(
            names = "--role",
            paramLabel = "producer|consumer|admin|streams",
            description = "the client type (default: inferred from the keys)")
    private @Nullable String role;

    @Option(
            names = "--profiles",
            split = ",",
            paramLabel = "PROFILE,...",
            description = "the application's active profiles (default: those set in the file)")
    private List<String> profiles = new ArrayList<>();

    @Option(
            names = "--env-file",
            paramLabel = "FILE",
            description = "the application's environment variables, which fill in $${...} and set SPRING_KAFKA_*")
    private @Nullable Path variables;

    @Option(
            names = "--goal",
            paramLabel = "zero-loss|exactly-once|low-latency|high-throughput|operations|monitoring",
            description = "the goal to audit against")
    private @Nullable String goal;

    @Option(
            names = "--topics",
            split = ",",
            paramLabel = "TOPIC,...",
            description = "the topics that it produces to or consumes from (default: all topics)")
    private Set<String> topics = new HashSet<>();

    @Mixin
    private Connection connection = new Connection();

    @Mixin
    private VisibilityOption visibility = new VisibilityOption();

    /** Made by picocli. */
    public AuditClient() {}

    @Override
    public Integer call() throws Exception {
        ClientConfigFile settings = settings();
        List<ConfiguredClient> clients =
                role == null ? settings.clients() : settings.clients(parseEnumOption(ClientRole.class, "--role", role));
        if (clients.isEmpty()) {
            throw bad(
                    role == null
                            ? "The keys in " + file
                                    + " match several client types: specify --role producer, consumer, admin or streams"
                            : "Cannot audit " + file + ": it configures no " + role);
        }
        ClientGoal wanted = goal == null ? ClientGoal.UNSTATED : parseEnumOption(ClientGoal.class, "--goal", goal);
        ClusterState cluster = connection.isGiven() ? observe() : null;
        boolean errors = false;
        Set<String> printedLines = new HashSet<>();
        for (ConfiguredClient client : clients) {
            ClientAudit.Builder audit =
                    ClientAudit.builder(client.role()).goal(wanted).onAnotherClassPath();
            if (!topics.isEmpty()) {
                audit.topics(topics);
            }
            if (cluster != null) {
                audit.cluster(cluster);
            }
            AuditReport report = audit.build().audit(client);
            System.out.print((clients.size() > 1 ? client.name() + "\n" : "")
                    + omitRepeatedLines(report.describe(), printedLines));
            errors |= report.hasErrors();
        }
        return errors ? 1 : 0;
    }

    /** Omits the indented lines of a report that were printed before, and adds the others to {@code printedLines}. */
    private static String omitRepeatedLines(String report, Set<String> printedLines) {
        List<String> lines = report.lines().toList();
        List<String> newLines = lines.stream()
                .filter(line -> !line.startsWith(" ") || printedLines.add(line))
                .toList();
        int repeated = lines.size() - newLines.size();
        return newLines.stream().map(line -> Terminal.printable(line) + "\n").collect(Collectors.joining())
                + (repeated > 0 ? "  repeated lines omitted: " + repeated + "\n" : "");
    }

    private ClusterState observe() {
        try (Quorate quorate = connection.connect(visibility.connector())) {
            return quorate.observe();
        }
    }

    private ClientConfigFile settings() {
        try {
            Map<String, String> environment = variables == null ? Map.of() : ClientConfigFile.readVariables(variables);
            return ClientConfigFile.read(Objects.requireNonNull(file), profiles, environment);
        } catch (UncheckedIOException | IllegalArgumentException e) {
            throw bad(String.valueOf(e.getMessage()));
        }
    }

    private <E extends Enum<E>> E parseEnumOption(Class<E> type, String option, String word) {
        return Arrays.stream(type.getEnumConstants())
                .filter(one ->
                        one.name().replace('_', '-').toLowerCase(Locale.ROOT).equals(word))
                .findFirst()
                .orElseThrow(() -> bad(option + " " + word + ": unknown value"));
    }

    private ParameterException bad(String message) {
        return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
    }
}
