// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.cluster.Endpoint;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.config.Redaction;
import io.quorate.internal.text.Text;
import io.quorate.observe.ConnectionProblem;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.utils.Time;

/** What a diagnosis needs of a client's settings: the addresses, Kafka's own channels for them, and the secrets to hide. */
final class ProbeSettings {
    private static final String SERVERS = "bootstrap.servers";
    private static final String CONTROLLERS = "bootstrap.controllers";
    private static final String PROTOCOL = "security.protocol";
    private static final String JAAS_FILE = "java.security.auth.login.config";
    private static final int LONGEST_QUOTE = 10_000;

    private final Map<String, Object> values = new HashMap<>();
    private final boolean loginIsProvided;

    ProbeSettings(Map<String, ?> settings) throws ConnectionFailure {
        loginIsProvided = String.valueOf(settings.get("sasl.jaas.config")).contains("${")
                && settings.containsKey("config.providers");
        settings.forEach((key, value) -> Optional.ofNullable(value).ifPresent(given -> values.put(key, given)));
        try {
            values.putAll(new AbstractConfig(new ConfigDef(), values, false).originals());
        } catch (RuntimeException e) {
            throw invalid("A config provider failed: " + reason(e), "Correct config.providers and its variables.");
        }
        values.keySet().removeIf(key -> key.startsWith("config.providers"));
        values.put("client.id", clientId());

        if (!protocol().matches("(SASL_)?(PLAINTEXT|SSL)")) {
            throw invalid(
                    "Kafka has no security.protocol '" + sanitize(Redaction.hideEmbeddedSecrets(protocol())) + "'.",
                    "Set security.protocol to PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.");
        }
    }

    String text(String key, String otherwise) {
        return values.getOrDefault(key, otherwise).toString().strip();
    }

    /** Returns the client id, for requests to a peer that has shown itself to be Kafka. */
    String clientId() {
        return text("client.id", "quorate");
    }

    boolean hasAny(String prefix) {
        return values.keySet().stream().anyMatch(key -> key.startsWith(prefix));
    }

    String protocol() {
        return text(PROTOCOL, "PLAINTEXT").toUpperCase(Locale.ROOT);
    }

    boolean usesTls() {
        return protocol().endsWith("SSL");
    }

    boolean usesSasl() {
        return protocol().startsWith("SASL_");
    }

    String transportProtocol() {
        return usesTls() ? "SSL" : "PLAINTEXT";
    }

    String[] cipherSuites() {
        return Pattern.compile("\\w+")
                .matcher(text("ssl.cipher.suites", ""))
                .results()
                .map(suite -> suite.group())
                .toArray(String[]::new);
    }

    boolean wantsControllers() {
        return text(SERVERS, "").isEmpty() && values.containsKey(CONTROLLERS);
    }

    String addressKey() {
        return wantsControllers() ? CONTROLLERS : SERVERS;
    }

    /** A malformed entry is never quoted: it may be a URL with a password. */
    List<Endpoint> bootstrap() throws ConnectionFailure {
        String remedy = "Set " + addressKey() + " to HOST:PORT or [IPV6]:PORT, with commas between several.";
        List<Endpoint> all = new ArrayList<>();
        for (Optional<Endpoint> entry : BootstrapAddresses.parse(values.getOrDefault(addressKey(), ""))) {
            all.add(entry.orElseThrow(() ->
                    invalid("Entry " + (all.size() + 1) + " of " + addressKey() + " is not an address.", remedy)));
        }
        if (all.isEmpty()) {
            throw invalid(addressKey() + " is not set.", remedy);
        }
        return all.stream().distinct().toList();
    }

    /** Channels with the client's TLS settings, if it has any, that never log in. */
    ChannelBuilder transport() throws ConnectionFailure {
        Optional<String> pasted = ClientFailures.keyWithContentInsteadOfPath(values);
        if (pasted.isPresent()) {
            throw new ConnectionFailure(
                    pasted.get().contains("keystore")
                            ? ConnectionProblem.UNREADABLE_KEY_STORE
                            : ConnectionProblem.UNREADABLE_TRUST_STORE,
                    pasted.get() + ClientFailures.NOT_A_PATH,
                    ClientFailures.GIVE_A_PATH);
        }
        try {
            return channels(transportProtocol());
        } catch (RuntimeException e) {
            // Find the setting at fault by elimination: try without the key store, and then without both stores.
            if (worksWithout("ssl.keystore.", "ssl.key.")) {
                throw new ConnectionFailure(
                        ConnectionProblem.UNREADABLE_KEY_STORE,
                        "The key store cannot be read: " + reason(e),
                        text("ssl.keystore.type", "").equals("PEM")
                                ? "Give the key and its certificate in "
                                        + (hasAny("ssl.keystore.key")
                                                ? "ssl.keystore.key and ssl.keystore.certificate.chain"
                                                : "the file of ssl.keystore.location")
                                        + ". The key must be in PKCS#8 (openssl pkcs8 -topk8, with -nocrypt or"
                                        + " -v1 PBE-SHA1-3DES), and its password in ssl.key.password."
                                : "Correct ssl.keystore.location, ssl.keystore.type (JKS, PKCS12 or PEM), ssl.keystore.password"
                                        + " or ssl.key.password.");
            }
            if (worksWithout("ssl.keystore.", "ssl.key.", "ssl.truststore.")) {
                throw unreadableTrustStore(reason(e));
            }
            throw invalid("Kafka's client refuses a setting: " + reason(e), "Correct that setting.");
        }
    }

    static ConnectionFailure unreadableTrustStore(String reason) {
        return new ConnectionFailure(
                ConnectionProblem.UNREADABLE_TRUST_STORE,
                "The trust store cannot be read: " + reason,
                reason.contains("NoSuchFileException: classpath:")
                        ? "Set ssl.truststore.location to the path of a file, because Kafka does not read the class path."
                        : "Correct ssl.truststore.location, ssl.truststore.type (JKS, PKCS12 or PEM) or ssl.truststore.password"
                                + " (remove it for PEM).");
    }

    /** Channels that log in as the client would. Creating them already obtains a token or a Kerberos ticket. */
    ChannelBuilder login() throws ConnectionFailure {
        try {
            return channels(protocol());
        } catch (RuntimeException e) {
            if (!hasAny("sasl.jaas.config") && mentions(e, "KafkaClient") && System.getProperty(JAAS_FILE) == null) {
                throw new ConnectionFailure(
                        ConnectionProblem.SASL_REQUIRED,
                        "security.protocol is " + protocol() + ", but no login is configured."
                                + (hasAny("sasl.username") || hasAny("sasl.password")
                                        ? " Java clients ignore librdkafka's sasl.username and sasl.password."
                                        : ""),
                        "Set " + loginWith(text("sasl.mechanism", "GSSAPI")));
            }
            if (AdminErrors.causeChain(e).anyMatch(ClientFailures::isFromJaasParser)) {
                throw invalid(
                        ClientFailures.describeInvalidJaas(e),
                        "Write sasl.jaas.config as: LoginModuleClass required name=\"value\" ...; with quotes around each value,"
                                + " none around the whole text, and the final semicolon.");
            }
            if (mentions(e, "No LoginModule found")) {
                throw invalid(
                        "The login module is not on the class path: " + reason(e),
                        "Correct the class name in " + loginSource() + ", or add its jar. Kafka's own are"
                                + " plain.PlainLoginModule, scram.ScramLoginModule and oauthbearer.OAuthBearerLoginModule,"
                                + " after the prefix org.apache.kafka.common.security.");
            }
            throw new ConnectionFailure(
                    ConnectionProblem.LOGIN_FAILED,
                    "The login could not be prepared: " + reason(e),
                    new LoginRemedies(this).notObtained(e));
        }
    }

    /** Where the user has to change the login. */
    String loginSource() {
        if (hasAny("sasl.jaas.config")) {
            return loginIsProvided
                    ? "the source from which a config provider fills sasl.jaas.config"
                    : "sasl.jaas.config";
        }
        String file = System.getProperty(JAAS_FILE);
        return "the KafkaClient entry of " + (file == null ? "the JVM's JAAS configuration" : "the JAAS file " + file);
    }

    /** The settings of a login, with placeholders for the credentials. */
    static String loginWith(String mechanism) {
        String module = mechanism.startsWith("SCRAM") ? "scram.Scram" : mechanism.equals("PLAIN") ? "plain.Plain" : "";
        return "sasl.mechanism=" + sanitize(mechanism) + " and sasl.jaas.config"
                + (module.isEmpty()
                        ? " for it."
                        : "=org.apache.kafka.common.security." + module
                                + "LoginModule required username=\"USER\" password=\"PASSWORD\";");
    }

    private boolean worksWithout(String... prefixes) {
        try {
            channels(transportProtocol(), prefixes).close();
            return true;
        } catch (RuntimeException _) {
            return false;
        }
    }

    ChannelBuilder channels(String protocol, String... without) {
        Map<String, Object> own = new HashMap<>(values);
        own.keySet().removeIf(key -> Stream.of(without).anyMatch(key::startsWith));
        own.put(PROTOCOL, protocol);
        ConfigDef known = new ConfigDef()
                .define(PROTOCOL, ConfigDef.Type.STRING, ConfigDef.Importance.HIGH, "")
                .withClientSslSupport()
                .withClientSaslSupport();
        AbstractConfig config = new AbstractConfig(known, own, false);
        // The type of the last parameter, LogContext, is in another package since kafka-clients 4.4.
        Method create = Stream.of(ClientUtils.class.getMethods())
                .filter(method -> method.getName().equals("createChannelBuilder") && method.getParameterCount() == 3)
                .findFirst()
                .orElseThrow(() -> new NoSuchMethodError("ClientUtils.createChannelBuilder"));
        try {
            Object logContext = create.getParameterTypes()[2].getConstructor().newInstance();
            return (ChannelBuilder) create.invoke(null, config, Time.SYSTEM, logContext);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new KafkaException(e.getCause());
        } catch (ReflectiveOperationException | IllegalArgumentException e) {
            throw new LinkageError("ClientUtils.createChannelBuilder has changed", e);
        }
    }

    static boolean mentions(Throwable error, String regex) {
        Pattern words = Pattern.compile(regex);
        return AdminErrors.causeChain(error)
                .anyMatch(cause ->
                        words.matcher(String.valueOf(cause.getMessage())).find());
    }

    /** The messages of all causes, without repetitions, as a sentence that is safe to print. */
    String reason(Throwable error) {
        List<String> messages = new ArrayList<>();
        AdminErrors.causeChain(error).forEach(cause -> {
            // The message of a FileSystemException is only the path.
            String message = cause.getMessage() == null
                            || cause instanceof FileSystemException
                            || cause instanceof NoClassDefFoundError
                    ? cause.toString().replaceFirst("^([a-z]+\\.)+", "")
                    : cause.getMessage();
            // A wrapper without a message of its own repeats its cause.
            messages.remove(cause.toString());
            if (messages.stream().noneMatch(outer -> outer.contains(message))) {
                messages.add(message);
            }
        });
        String reason = String.join(": ", messages);
        reason = sanitize(ClientFailures.withoutStackFrames(ClientFailures.withoutSecrets(values, reason)));
        return Text.withoutPeriod(reason) + ".";
    }

    /** Puts text from a peer or a plugin on one line, without control characters. Only extremely long text is truncated. */
    static String sanitize(String foreign) {
        String text = foreign.replaceAll("[\\p{Cc}\\p{Cf}\\s]+", " ");
        return text.length() <= LONGEST_QUOTE ? text : text.substring(0, LONGEST_QUOTE) + "...";
    }

    private static ConnectionFailure invalid(String seen, String remedy) {
        return new ConnectionFailure(ConnectionProblem.INVALID_SETTINGS, seen, remedy);
    }
}
