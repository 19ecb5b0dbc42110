// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.security.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.internal.QuorateCache;
import io.quorate.testkit.security.Security;
import io.quorate.testkit.time.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * Generates the passwords and certificates of one cluster, and the security properties of its nodes and clients. Clients get passwords as
 * {@link Password}, which hides its value when printed.
 *
 * <p>Thread-safe.
 */
public final class ClusterSecurity {
    /** The principal of the nodes and of the cluster's own clients. ACLs do not apply to it. */
    public static final String SUPER_USER = "quorate";

    private static final Pattern PRINCIPAL = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final int SECRET_BYTES = 16;
    private static final String PLAIN = "PLAIN";
    private static final String AUTHORITY = "quorate-test-authority";
    private static final String SECRETS = "secrets";

    private final Security security;
    private final Path directory;
    private final String storePassword;
    private final Map<String, String> passwords = new TreeMap<>();
    private final Optional<CertificateAuthority> authority;
    private @Nullable Certificate nodeCertificate;

    private ClusterSecurity(
            Security security, Path directory, String storePassword, Optional<CertificateAuthority> authority) {
        this.security = security;
        this.directory = directory;
        this.storePassword = storePassword;
        this.authority = authority;
    }

    /** Generates the secrets of a new cluster, including those of the super user, and writes its key stores and trust stores. */
    public static ClusterSecurity make(Security security, Path directory, Time time) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create " + directory, e);
        }
        ClusterSecurity made = new ClusterSecurity(
                security,
                directory,
                randomSecret(),
                security.usesTls() ? Optional.of(new CertificateAuthority(AUTHORITY, time)) : Optional.empty());
        made.authority.ifPresent(ca -> {
            ca.writeTrustStore(made.trustStore(), made.storePassword);
            ca.writeTrustStore(made.nodeStore("trust"), made.storePassword);
            made.renewNodeCertificate();
        });
        made.add(SUPER_USER);
        return made;
    }

    /** Saves the secrets that {@link #reopen} needs for the next user of a shared cluster, in files that only their owner can read. */
    public synchronized void saveForReuse() {
        authority.ifPresent(ca -> ca.write(authorityFile(directory), storePassword));
        QuorateCache.write(
                directory.resolve(SECRETS), (storePassword + "\n" + passwords.get(SUPER_USER)).getBytes(UTF_8));
    }

    /**
     * Loads the secrets that {@link #saveForReuse} saved. Only the super user remains: with SASL/PLAIN, the users file is rewritten without the
     * others.
     */
    public static ClusterSecurity reopen(Security security, Path directory, Time time) {
        try {
            List<String> secrets = Files.readAllLines(directory.resolve(SECRETS), UTF_8);
            String storePassword = secrets.get(0);
            ClusterSecurity kept = new ClusterSecurity(
                    security,
                    directory,
                    storePassword,
                    security.usesTls()
                            ? Optional.of(
                                    new CertificateAuthority(AUTHORITY, time, authorityFile(directory), storePassword))
                            : Optional.empty());
            kept.passwords.put(SUPER_USER, secrets.get(1));
            if (kept.uses(PLAIN)) {
                kept.writeUsers();
            }
            return kept;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the cluster's secrets in " + directory, e);
        }
    }

    /**
     * Makes a key and a certificate that the nodes show to clients and to each other, in place of those on disk, if any.
     *
     * @return the file that has both
     * @throws IllegalStateException if there is no TLS
     */
    public synchronized Path renewNodeCertificate() {
        nodeCertificate = authority
                .orElseThrow(() -> new IllegalStateException("Cannot renew certificates: " + security
                        + " does not use TLS. Use Security.tls(), mutualTls() or overTls()."))
                .writeKeyStore(nodeStore("key"), storePassword, SUPER_USER);
        return nodeStore("key");
    }

    /**
     * Whether a new connection to the address gets the latest node certificate. False also if there is no response, or it is not trusted.
     */
    public synchronized boolean isLatestCertificateServedAt(InetSocketAddress address) {
        return ServedCertificate.at(address, trustStore(), storePassword)
                .filter(certificate -> certificate.equals(nodeCertificate))
                .isPresent();
    }

    /**
     * Generates the credentials of a principal, unless it has some. For SCRAM, the caller must still store them in the cluster.
     *
     * @param principal its name
     * @return its password, which only SASL uses
     * @throws IllegalArgumentException if the name is not valid for every mechanism
     * @throws IllegalStateException if the cluster does not authenticate clients
     */
    public synchronized String add(String principal) {
        if (!PRINCIPAL.matcher(principal).matches()) {
            throw new IllegalArgumentException(
                    "Invalid principal name: expected a match of " + PRINCIPAL + ", found \"" + principal + "\"");
        }
        if (!security.authenticatesClients() && !principal.equals(SUPER_USER)) {
            throw new IllegalStateException("Cannot create principal " + principal + ": " + security
                    + " does not authenticate clients. Use Security.mutualTls(), saslScram() or saslPlain().");
        }
        String known = passwords.get(principal);
        if (known != null) {
            return known;
        }
        String password = randomSecret();
        passwords.put(principal, password);
        if (security.usesClientCertificates()) {
            authority.orElseThrow().writeKeyStore(keyStore(principal), storePassword, principal);
        }
        if (uses(PLAIN)) {
            writeUsers();
        }
        return password;
    }

    private static String randomSecret() {
        byte[] bytes = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    private boolean uses(String mechanism) {
        return security.saslMechanism().filter(mechanism::equals).isPresent();
    }

    private void writeUsers() {
        String users = passwords.entrySet().stream()
                .map(user -> user.getKey() + "=" + user.getValue())
                .collect(Collectors.joining("\n"));
        try {
            // Brokers may read the file at any time, so replace it atomically.
            Path draft = Files.createTempFile(directory, "users", ".draft");
            Files.writeString(draft, users, UTF_8);
            Files.move(draft, usersFile(), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write " + usersFile(), e);
        }
    }

    private Path usersFile() {
        return directory.resolve("users.properties");
    }

    private static Path authorityFile(Path directory) {
        return directory.resolve("authority.p12");
    }

    /**
     * Nodes use JKS, because a node reopens its stores for each of a dozen channels, and PKCS12 hashes the password 50,000 times to open
     * one.
     */
    private Path nodeStore(String kind) {
        return directory.resolve("node-" + kind + ".jks");
    }

    private Path trustStore() {
        return directory.resolve("trust.p12");
    }

    private Path keyStore(String principal) {
        return directory.resolve("key-" + principal + ".p12");
    }

    /** Returns a new map with the client security properties of a principal that was created with {@link #add}. */
    public synchronized Map<String, Object> clientConfig(String principal) {
        Map<String, Object> config = new HashMap<>();
        config.put("security.protocol", security.protocol());
        if (security.usesTls()) {
            config.put("ssl.truststore.type", "PKCS12");
            config.put("ssl.truststore.location", trustStore().toString());
            config.put("ssl.truststore.password", new Password(storePassword));
        }
        if (security.usesClientCertificates()) {
            config.put("ssl.keystore.type", "PKCS12");
            config.put("ssl.keystore.location", keyStore(principal).toString());
            config.put("ssl.keystore.password", new Password(storePassword));
            config.put("ssl.key.password", new Password(storePassword));
        }
        security.saslMechanism().ifPresent(mechanism -> {
            config.put("sasl.mechanism", mechanism);
            config.put("sasl.jaas.config", new Password(login(mechanism, principal) + ";"));
        });
        return config;
    }

    private String login(String mechanism, String principal) {
        String module = mechanism.equals(PLAIN) ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        return "org.apache.kafka.common.security." + module + " required username=\"" + principal + "\" password=\""
                + passwords.get(principal) + "\"";
    }

    /**
     * Returns the security properties of a node. Controllers cannot look up SCRAM users before they have read the log that stores them, so
     * the controller listener authenticates with SASL/PLAIN, or with certificates if the cluster has no SASL.
     *
     * @param clientListener the name of the listener for clients and brokers
     * @param controllerListener the name of the listener for controllers
     * @return broker properties, with secrets
     */
    public synchronized Map<String, String> nodeProperties(String clientListener, String controllerListener) {
        Map<String, String> all = new TreeMap<>();
        all.put(
                "listener.security.protocol.map",
                clientListener + ":" + security.protocol() + "," + controllerListener + ":" + security.protocol());
        String client = prefix(clientListener);
        String controller = prefix(controllerListener);
        if (security.usesTls()) {
            addTlsProperties(all);
            all.put(client + "ssl.client.auth", security.usesClientCertificates() ? "required" : "none");
            all.put(controller + "ssl.client.auth", security.saslMechanism().isPresent() ? "none" : "required");
        }
        security.saslMechanism().ifPresent(mechanism -> {
            all.put("sasl.enabled.mechanisms", mechanism.equals(PLAIN) ? PLAIN : mechanism + "," + PLAIN);
            all.put("sasl.mechanism.inter.broker.protocol", mechanism);
            all.put("sasl.mechanism.controller.protocol", PLAIN);
            all.put(client + "sasl.enabled.mechanisms", mechanism);
            all.put(controller + "sasl.enabled.mechanisms", PLAIN);
            // With PLAIN, the client listener reads its users from a file, so that users can be added without a
            // restart. The controller listener accepts only the super user, through the option user_NAME.
            String login = login(mechanism, SUPER_USER);
            String jaas = client + mechanism.toLowerCase(Locale.ROOT) + ".sasl.jaas.config";
            if (mechanism.equals(PLAIN)) {
                String file = usersFile().toString().replace('\\', '/');
                all.put(jaas, login + " " + PlainUsers.FILE + "=\"" + file + "\";");
                all.put(client + "plain.sasl.server.callback.handler.class", PlainUsers.class.getName());
            } else {
                all.put(jaas, login + ";");
            }
            all.put(
                    controller + "plain.sasl.jaas.config",
                    login(PLAIN, SUPER_USER) + " user_" + SUPER_USER + "=\"" + passwords.get(SUPER_USER) + "\";");
        });
        if (security.usesAuthorizer()) {
            all.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
            all.put("super.users", "User:" + SUPER_USER);
        }
        return all;
    }

    private void addTlsProperties(Map<String, String> all) {
        all.put("ssl.keystore.type", "JKS");
        all.put("ssl.keystore.location", nodeStore("key").toString());
        all.put("ssl.keystore.password", storePassword);
        all.put("ssl.key.password", storePassword);
        all.put("ssl.truststore.type", "JKS");
        all.put("ssl.truststore.location", nodeStore("trust").toString());
        all.put("ssl.truststore.password", storePassword);
        // User:alice in place of User:CN=alice, whatever the mechanism.
        all.put("ssl.principal.mapping.rules", "RULE:^CN=([^,]+)$/$1/,DEFAULT");
    }

    private static String prefix(String listener) {
        return "listener.name." + listener.toLowerCase(Locale.ROOT) + ".";
    }

    /** {@return the storage tool's arguments that add the SCRAM super user, as whom the brokers log in; empty without SCRAM} */
    public synchronized List<String> formatArguments() {
        return security.saslMechanism()
                .filter(mechanism -> !mechanism.equals(PLAIN))
                .map(mechanism -> List.of(
                        "--add-scram",
                        mechanism + "=[name=" + SUPER_USER + ",password=" + passwords.get(SUPER_USER) + "]"))
                .orElse(List.of());
    }

    /**
     * Returns the tool that puts the super user into ZooKeeper, where brokers look it up when they meet.
     *
     * @param zooKeeper {@code zookeeper.connect}
     * @return its main class and its arguments; none unless this is SCRAM
     */
    public synchronized List<String> zooKeeperArguments(String zooKeeper) {
        return security.saslMechanism()
                .filter(mechanism -> !mechanism.equals(PLAIN))
                .map(mechanism -> List.of(
                        "kafka.admin.ConfigCommand",
                        "--zookeeper",
                        zooKeeper,
                        "--alter",
                        "--entity-type",
                        "users",
                        "--entity-name",
                        SUPER_USER,
                        "--add-config",
                        mechanism + "=[iterations=4096,password=" + passwords.get(SUPER_USER) + "]"))
                .orElse(List.of());
    }

    /** Whether the mechanism is SCRAM, whose credentials must be stored in the cluster's metadata. */
    public boolean keepsUsersInMetadata() {
        return security.saslMechanism().isPresent() && !uses(PLAIN);
    }

    /**
     * Takes all secrets out of a text that people will read.
     *
     * @param text a text
     * @return the text without secrets
     */
    public synchronized String redact(String text) {
        String redacted = text.replace(storePassword, Password.HIDDEN);
        for (String password : passwords.values()) {
            redacted = redacted.replace(password, Password.HIDDEN);
        }
        return redacted;
    }

    @Override
    public String toString() {
        return security + " in " + directory;
    }
}
