// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.client.internal.ApplicationFiles;
import io.quorate.client.internal.ApplicationSettings;
import io.quorate.client.internal.SettingsFormat;
import io.quorate.internal.file.PropertiesEntry;
import io.quorate.internal.file.TextFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The clients that are configured in a file, each with its effective settings. This class reads:
 * <ul>
 *   <li>files for Kafka's own clients and tools ({@code .properties});
 *   <li>Spring Boot files ({@code application.yml}, {@code .properties}) and variables such as {@code SPRING_KAFKA_PRODUCER_ACKS}
 *       ({@code .env});
 *   <li>Quarkus files ({@code kafka.*}, {@code mp.messaging.*});
 *   <li>worker and connector configs of Kafka Connect ({@code .properties}, {@code .json}).
 * </ul>
 *
 * <pre>{@code
 * ClientConfigFile file = ClientConfigFile.read(Path.of("src/main/resources/application.yml"), List.of("prod"));
 * if (file.clients().isEmpty()) {
 *     throw new IllegalStateException("No client was recognized");
 * }
 * for (ConfiguredClient client : file.clients()) {
 *     ClientAudit.of(client.role()).audit(client).throwIfErrors();
 * }
 * }</pre>
 *
 * <p>A placeholder such as {@code ${ACKS:all}} is resolved from the files and environment variables, or else from its default value. If a
 * placeholder cannot be resolved, {@link ClientAudit} reports the setting's value as unknown. The same holds for Maven's
 * <code>&#64;name&#64;</code>. If such a value names a Spring profile, a warning says that the profile's settings were not audited.
 * Imported files are not read. In each of these cases, the report is {@linkplain AuditReport#isComplete() incomplete}.
 *
 * <p>A file that is not for Spring Boot, Quarkus or Connect may put Kafka's keys under custom prefixes, as in {@code myapp.acks}. The
 * {@code read} methods treat each prefix as a plain client file, if the file also sets {@code bootstrap.servers} under that prefix.
 *
 * <p>A file is decoded as the program that loads it decodes it. Kafka and Spring Boot read properties as ISO-8859-1, and Quarkus as UTF-8.
 * A setting that they do not get as it was typed has the finding F04. YAML and JSON may be in UTF-8 or UTF-16, and variables in UTF-8. A
 * file that its program cannot load is refused.
 *
 * <p>Quarkus channels get SmallRye's defaults, such as {@code acks=1}. The Quarkus profile is {@code prod} unless you name another.
 *
 * <p>Config files for brokers, MirrorMaker, Micronaut and Spring Cloud Stream are refused. Reading YAML files requires
 * {@code org.snakeyaml:snakeyaml-engine}, which is an optional dependency. This class is immutable.
 */
public final class ClientConfigFile {
    private final FileClients clients;
    private final List<AuditFinding> findings;

    private ClientConfigFile(FileClients clients, List<AuditFinding> findings) {
        this.clients = clients;
        this.findings = findings;
    }

    /**
     * Reads a single file, without applying profiles.
     *
     * @param file the file
     * @return its clients
     * @throws UncheckedIOException if it cannot be read
     * @throws IllegalArgumentException if it has an unsupported format, or contains no client settings
     */
    public static ClientConfigFile read(Path file) {
        return fromSettings(file, ApplicationFiles.readAlone(file, Map.of()), Map.of());
    }

    /**
     * Reads a file as Kafka's tools read {@code --command-config}, for a tool of your own that adds settings before it connects. Otherwise
     * call {@code Quorate.connect(Path)}, which also refuses the configuration file of an application.
     *
     * @param file a properties file, or a pipe
     * @return the settings as they are written
     * @throws UncheckedIOException if it cannot be read
     * @throws IllegalArgumentException if it is too large or malformed, or its encoding would lose a setting
     */
    public static Map<String, String> readCommandConfig(Path file) {
        return TextFile.withNameInErrors(file, () -> PropertiesEntry.readCommandConfig(file));
    }

    /**
     * Reads a file together with its sibling files, as Spring Boot and Quarkus do. A sibling file has the same base name, with another
     * extension or with a profile suffix, such as {@code application-prod.yml}.
     *
     * @param file the file
     * @param profiles the active profiles, in order; if the list is empty, the profiles that the files activate are used
     * @return the clients
     * @throws UncheckedIOException if a file cannot be read
     * @throws IllegalArgumentException if a file has an unsupported format, or no file contains client settings
     */
    public static ClientConfigFile read(Path file, List<String> profiles) {
        return read(file, profiles, Map.of());
    }

    /**
     * Reads a file as {@link #read(Path, List)} does, and also applies the application's environment variables.
     *
     * @param file the file
     * @param profiles the active profiles, in order; if the list is empty, the profiles that the files activate are used
     * @param variables the environment variables, such as {@code SPRING_KAFKA_BOOTSTRAP_SERVERS}
     * @return the clients
     * @throws UncheckedIOException if a file cannot be read
     * @throws IllegalArgumentException if a file has an unsupported format, or no file contains client settings
     */
    public static ClientConfigFile read(Path file, List<String> profiles, Map<String, String> variables) {
        Map<String, String> environment = new LinkedHashMap<>(variables);
        if (!profiles.isEmpty()) {
            // This spelling wins over SPRING_PROFILES_ACTIVE, as an argument on the command line does.
            environment.put("spring.profiles.active", String.join(",", profiles));
        }
        return fromSettings(file, ApplicationFiles.read(file, environment), environment);
    }

    /**
     * Reads a file of environment variables, one per line, in the format that Docker and shells accept.
     *
     * @param file a file in UTF-8
     * @return the variables for {@link #read(Path, List, Map)}
     * @throws UncheckedIOException if it cannot be read
     * @throws IllegalArgumentException if it is in another encoding, or a line is not of the form {@code NAME=value}
     */
    public static Map<String, String> readVariables(Path file) {
        return SettingsFormat.readVariables(file);
    }

    private static ClientConfigFile fromSettings(
            Path file, ApplicationSettings settings, Map<String, String> variables) {
        try {
            FileClients clients = FileClients.of(SpringVariables.withVariables(settings, variables), true);
            return new ClientConfigFile(clients, EncodingFindings.of(settings, clients));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "Could not read " + file + ": " + e.getMessage() + EncodingFindings.describeByteOrderMark(settings),
                    e);
        }
    }

    /**
     * Parses the content of a properties file.
     *
     * @param content text in the format of {@link java.util.Properties}
     * @return its clients
     * @throws IllegalArgumentException if it is not in that format
     */
    public static ClientConfigFile parse(String content) {
        return new ClientConfigFile(FileClients.of(ApplicationSettings.parseProperties(content), false), List.of());
    }

    /** {@return whether the file configures a Spring Boot application, that is, it has keys that begin with {@code spring.kafka.}} */
    boolean isOfSpring() {
        return clients instanceof SpringClients;
    }

    /**
     * {@return the client roles that the file configures} The roles depend on the kind of file:
     * <ul>
     *   <li>Spring Boot: each role that has keys such as {@code spring.kafka.producer.*}; if no role has, producer and consumer.
     *   <li>Quarkus: producer if there is an outgoing Kafka channel, and consumer if there is an incoming one.
     *   <li>Plain Kafka client file: the roles are inferred from the keys, so a file can configure both a producer and a consumer. The
     *       list is empty if the file has only keys that clients share.
     * </ul>
     */
    public List<ClientRole> roles() {
        return clients.roles();
    }

    /**
     * {@return the clients that the file configures; empty if {@link #roles()} is empty} If a plain Kafka client file has the keys of both a
     * producer and a consumer, both are returned, and the audit judges each by its own keys.
     */
    public List<ConfiguredClient> clients() {
        return clients.all().stream().map(client -> client.with(findings)).toList();
    }

    /**
     * Returns the clients of one role. A plain Kafka client file is assumed to configure a client of this role.
     *
     * @param role the kind of client
     * @return the clients; empty if the file has none
     */
    public List<ConfiguredClient> clients(ClientRole role) {
        return clients.of(role).stream().map(client -> client.with(findings)).toList();
    }

    /**
     * Returns the settings of the first client that has the given role. Use {@link #clients(ClientRole)} if there may be several.
     *
     * @param role the kind of client
     * @return the settings by Kafka config key, including secrets; empty if the file has no such client
     */
    public Map<String, Object> config(ClientRole role) {
        boolean isThere = clients instanceof PlainClients || roles().contains(role);
        return isThere
                ? clients(role).stream()
                        .findFirst()
                        .map(ConfiguredClient::config)
                        .orElse(Map.of())
                : Map.of();
    }

    @Override
    public String toString() {
        return "ClientConfigFile for " + roles();
    }
}
