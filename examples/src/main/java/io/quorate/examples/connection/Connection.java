// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.connection;

import io.quorate.Quorate;
import io.quorate.QuorateConnector;
import io.quorate.client.AdminPreset;
import io.quorate.client.ClientConfig;
import io.quorate.client.ClientConfigFile;
import io.quorate.observe.ConnectionDiagnosis;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The command-line options that name a cluster and its client settings, shared by the commands as a picocli mixin. An invalid option causes
 * a {@link ParameterException}.
 */
public final class Connection {
    private static final String CLIENT_ID = "quorate-examples";
    private static final String BOOTSTRAP = "bootstrap.servers";
    private static final String REQUEST_TIMEOUT = "request.timeout.ms";
    private static final String API_TIMEOUT = "default.api.timeout.ms";
    private static final int MAX_CALL_TIMEOUT_MILLIS = 10_000;

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    @Option(
            names = {"--bootstrap-server", "--bootstrap-servers"},
            paramLabel = "HOST:PORT,...",
            description = "the brokers to connect to")
    private @Nullable String bootstrapServers;

    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description = "Admin client properties, such as security settings")
    private @Nullable Path commandConfig;

    private @Nullable Map<String, String> file;
    private @Nullable Map<String, ?> attemptedSettings;

    /** Made by picocli. */
    public Connection() {}

    /**
     * Tells whether a cluster is named.
     *
     * @return {@code true} if it is
     * @throws ParameterException if there are properties for a client, and no cluster
     */
    public boolean isGiven() {
        if (bootstrapServers == null && commandConfig != null && !file().containsKey(BOOTSTRAP)) {
            throw bad("--command-config requires --bootstrap-servers, unless the file has bootstrap.servers");
        }
        return bootstrapServers != null || commandConfig != null;
    }

    /**
     * Returns the settings of an Admin client for monitoring, with short timeouts.
     *
     * @return the monitoring preset, overridden by the properties of {@code --command-config}
     */
    public Map<String, Object> settings() {
        return settings(AdminPreset.monitoring(servers(), CLIENT_ID));
    }

    /**
     * Connects with the file's settings, so that records can be read and written, too.
     *
     * @return the entry to the cluster; the caller closes it
     */
    public Quorate connect() {
        return connect(Quorate.connector());
    }

    /**
     * Connects with options, such as another call timeout.
     *
     * @param connector the options
     * @return the entry to the cluster; the caller closes it
     */
    public Quorate connect(QuorateConnector connector) {
        Map<String, String> settings = new HashMap<>(file());
        settings.putIfAbsent("client.id", CLIENT_ID);
        settings.put(BOOTSTRAP, servers());
        attemptedSettings = settings;
        try {
            return connector.connect(settings);
        } catch (IllegalArgumentException e) {
            throw bad(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Tests the connection of a command that failed, if it tried to connect.
     *
     * @param command the command line, after it ran
     * @return why it cannot connect; empty if it can
     */
    public static Optional<ConnectionDiagnosis> diagnose(CommandLine command) {
        return Stream.concat(
                        command.getMixins().values().stream()
                                .flatMap(mixin -> Stream.ofNullable(
                                        mixin instanceof Connection one ? one.attemptedSettings : null))
                                .map(ConnectionDiagnosis::of)
                                .filter(diagnosis -> !diagnosis.isSuccess()),
                        command.getSubcommands().values().stream().flatMap(sub -> diagnose(sub).stream()))
                .findFirst();
    }

    private String servers() {
        String servers = bootstrapServers == null ? file().get(BOOTSTRAP) : bootstrapServers;
        if (servers == null || servers.isBlank()) {
            throw bad("Missing option: --bootstrap-servers");
        }
        return servers;
    }

    private Map<String, Object> settings(ClientConfig.Builder preset) {
        Map<String, Object> settings = new HashMap<>(preset.build().asMap());
        if (commandConfig != null) {
            // The client refuses timeouts that do not fit together, so ours give way to those of the file.
            settings.keySet()
                    .removeAll(List.of(API_TIMEOUT, REQUEST_TIMEOUT, "metadata.recovery.rebootstrap.trigger.ms"));
            settings.putAll(file());
            settings.put(BOOTSTRAP, servers());
        }
        if (!file().containsKey(REQUEST_TIMEOUT)) {
            // Half of the call timeout, so that a call can try another broker if the first one hangs.
            String stated = file().getOrDefault(API_TIMEOUT, "").strip();
            // As in the library, a timeout of 0 counts as not stated.
            int callTimeout = stated.matches("\\+?0*[1-9]\\d{0,8}")
                    ? Math.min(Integer.parseInt(stated), MAX_CALL_TIMEOUT_MILLIS)
                    : MAX_CALL_TIMEOUT_MILLIS;
            settings.put(REQUEST_TIMEOUT, Math.max(1, callTimeout / 2));
        }
        return settings;
    }

    /** Reads the file once, because it may be a pipe. */
    private Map<String, String> file() {
        if (file == null) {
            try {
                file = commandConfig == null ? Map.of() : ClientConfigFile.readCommandConfig(commandConfig);
            } catch (UncheckedIOException | IllegalArgumentException e) {
                throw bad("--command-config: " + e.getMessage());
            }
        }
        return file;
    }

    private ParameterException bad(String message) {
        return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
    }
}
