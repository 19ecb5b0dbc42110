// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.connection;

import io.quorate.Quorate;
import io.quorate.QuorateConnector;
import io.quorate.client.AdminPreset;
import io.quorate.client.ClientConfig;
import io.quorate.internal.connection.ClientSettings;
import io.quorate.internal.file.PropertiesEntry;
import io.quorate.internal.file.TextFile;
import io.quorate.observe.ConnectionDiagnosis;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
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
    private static final String API_TIMEOUT = "default.api.timeout.ms";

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
        if (bootstrapServers == null && commandConfig != null && !file().containsKey(ClientSettings.BOOTSTRAP)) {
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
        settings.put(ClientSettings.BOOTSTRAP, servers());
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
        String servers = bootstrapServers == null ? file().get(ClientSettings.BOOTSTRAP) : bootstrapServers;
        if (servers == null || servers.isBlank()) {
            throw bad("Missing option: --bootstrap-servers");
        }
        return servers;
    }

    private Map<String, Object> settings(ClientConfig.Builder preset) {
        Map<String, Object> settings = new HashMap<>(preset.build().asMap());
        // Half of the default call timeout, so that a call can try another broker if the first one hangs.
        settings.put("request.timeout.ms", "5000");
        if (commandConfig == null) {
            return settings;
        }
        Duration usual = Duration.ofMillis(Long.parseLong(String.valueOf(settings.get(API_TIMEOUT))));
        // The client refuses timeouts that do not fit together, so ours give way to those of the file.
        settings.keySet()
                .removeAll(List.of(API_TIMEOUT, "request.timeout.ms", "metadata.recovery.rebootstrap.trigger.ms"));
        settings.putAll(file());
        settings.put(ClientSettings.BOOTSTRAP, servers());
        try {
            ClientSettings stated = new ClientSettings(settings);
            Duration timeout = stated.callTimeout(usual);
            Map<String, Object> fitting = stated.forAdmin(Collections.min(List.of(timeout, Duration.ofSeconds(10))));
            fitting.merge(API_TIMEOUT, (int) timeout.toMillis(), (one, other) -> Math.max((int) one, (int) other));
            return fitting;
        } catch (IllegalArgumentException e) {
            throw bad("--command-config " + commandConfig + ": " + e.getMessage());
        }
    }

    /** Reads the file once, because it may be a pipe. */
    private Map<String, String> file() {
        if (file == null) {
            try {
                file = commandConfig == null ? Map.of() : PropertiesEntry.readCommandConfig(commandConfig);
            } catch (IOException e) {
                throw bad(
                        "--command-config " + commandConfig + " could not be read: " + TextFile.describeReadFailure(e));
            } catch (IllegalArgumentException e) {
                throw bad("--command-config " + commandConfig + " could not be read: " + e.getMessage());
            }
        }
        return file;
    }

    private ParameterException bad(String message) {
        return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
    }
}
