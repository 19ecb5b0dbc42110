// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.config.Redaction;
import io.quorate.internal.config.SecretKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.login.LoginException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * Explains why a Kafka client could not be created, and removes secrets from the explanation. {@link KafkaClients} runs every creation
 * through {@link #runAndExplainFailure}; the connection diagnosis and the client audit use the parts. Without this class, the message would
 * only say "Failed to construct", and its causes could put passwords into logs, because Kafka and its plug-ins quote settings.
 */
public final class ClientFailures {
    /** The text that follows the key from {@link #keyWithContentInsteadOfPath} in a message. */
    public static final String NOT_A_PATH = " holds a key or certificate instead of a path, so it is not shown.";
    /** The remedy for a store location that holds a key or certificate. */
    public static final String GIVE_A_PATH = "Give the path of a file. PEM text belongs in ssl.keystore.key,"
            + " ssl.keystore.certificate.chain or ssl.truststore.certificates.";

    /**
     * One {@code name=value} of a JAAS text. Group 1 is the name; the value is in group 2 (double quotes), 3 (single quotes) or 4 (none).
     */
    private static final Pattern JAAS_OPTION =
            Pattern.compile("([\\w.-]*+)\\s*+=\\s*+(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|'([^']*+)'|([^\\s;]++))");

    /** The JAAS options that may be shown. All others are hidden, because a login module may give its secret any name. */
    private static final Pattern READABLE_OPTION = Pattern.compile(
            "(?i)(username|principal|serviceName|keyTab|ticketCache|(oauth\\.)?(client\\.?id|scope|audience)"
                    + "|extension_(logicalCluster|identityPoolId)|aws(ProfileName|RoleArn|StsRegion))\\s*=.*"
                    + "|[\\w.-]*\\.(location|type|protocol|ur[il]|ms|seconds)\\s*=[^?]*"
                    + "|[\\w.-]*\\s*=\\s*\"?(true|false)\"?");

    private static final Pattern PRIVATE_KEY =
            Pattern.compile("(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(-----END [A-Z ]*-----|\\z)");
    /** PEM text, or a whole store in Base64. */
    private static final Pattern STORE_CONTENT =
            Pattern.compile("(?s).*-----BEGIN .*|(MI|LS0t|/u3\\+)[A-Za-z0-9+/=\\s]{100,}");
    /** Weak passwords that are also words of Kafka's messages. If such a word were hidden in a sentence, a reader could guess it. */
    private static final Pattern COMMON_WORD =
            Pattern.compile("(?i)password|secret|kafka|client|user(name)?|token|(key|trust)store");

    /** The messages of Kafka's JAAS parser that quote no part of a value. */
    private static final Pattern HARMLESS_JAAS_ERROR = Pattern.compile(
            "JAAS config entry not terminated by semi-colon|Login module (control flag )?not specified in JAAS config"
                    + "|Value not specified for key '(username|password|clientId|clientSecret)' in JAAS config");

    private ClientFailures() {}

    /**
     * Runs the creation with the class loader of the settings' {@link ClientContext}. Kafka reports a bad setting as "Failed to construct",
     * with the reason among the causes. So a failure is thrown anew, with the messages of all causes in its own message and without secrets
     * anywhere in the chain. A {@code ConfigException} keeps its type, and any other becomes a {@code KafkaException}.
     */
    static <T> T runAndExplainFailure(Map<String, ?> settings, Supplier<T> creation) {
        try {
            return ClientContext.of(settings).withClassLoader(creation);
        } catch (RuntimeException e) {
            List<Throwable> chain = AdminErrors.causeChain(e).toList();
            List<String> reasons = new ArrayList<>();
            Throwable safeChain = null;
            // Rebuilds the chain from its root cause outwards, because a wrapper often repeats the message of its
            // cause.
            for (int index = chain.size() - 1; index >= 0; index--) {
                Throwable link = chain.get(index);
                String originalMessage = String.valueOf(link.getMessage());
                // The JAAS parser may quote any part of a password, so its message is replaced as a whole, and so is
                // that of a wrapper that repeats it.
                String reason = isFromJaasParser(link)
                                || (safeChain != null && isFromJaasParser(safeChain) && repeatsCause(link))
                        ? describeInvalidJaas(link) + " Expected: LoginModuleClass required name=\"value\" ...;"
                        : withoutSecrets(settings, originalMessage);
                // The original exception is kept only if its message needed no change, it has no suppressed exceptions
                // (which are not inspected), and its cause was kept too.
                boolean canKeepOriginal = reason.equals(originalMessage)
                        && link.getSuppressed().length == 0
                        && (safeChain == null ? link.getCause() == null : safeChain.equals(link.getCause()));
                safeChain = canKeepOriginal ? link : copyWithMessage(link, reason, safeChain);
                // Skips a wrapper without a message of its own, whose message is the toString() of its cause.
                if (!originalMessage.equals(String.valueOf(link.getCause())) || link.getCause() == null) {
                    reasons.add(0, withoutStackFrames(reason));
                }
            }
            String message = "Cannot connect: " + reasons.stream().distinct().collect(Collectors.joining(": "));
            message += hintFor(settings, message);
            KafkaException failure =
                    e instanceof ConfigException ? new ConfigException(message) : new KafkaException(message);
            failure.initCause(safeChain);
            throw failure;
        }
    }

    /** A sentence to append for two reasons of Kafka that leave out the likely mistake; empty for any other reason. */
    private static String hintFor(Map<String, ?> settings, String reason) {
        if (reason.contains("No resolvable bootstrap")) {
            return ". No host of " + settings.get(BootstrapAddresses.bootstrapKey(new HashMap<>(settings)))
                    + " is known here. The name of a container"
                    + " or of a Kubernetes service resolves only inside its network.";
        }
        return reason.contains("No serviceName") && !settings.containsKey("sasl.mechanism")
                ? ". sasl.mechanism is not set, so the client tries Kerberos. Set it for any other login."
                : "";
    }

    /** A sentence about an error of the JAAS parser, with Kafka's reason unless that may quote a password. */
    public static String describeInvalidJaas(Throwable error) {
        return AdminErrors.causeChain(error)
                .map(cause -> String.valueOf(cause.getMessage()))
                .filter(HARMLESS_JAAS_ERROR.asMatchPredicate())
                .map(reason -> ": " + reason)
                .collect(Collectors.joining("", "sasl.jaas.config is not valid", "."));
    }

    /**
     * Reduces a stack trace in a message to its distinct causes. JAAS uses the whole stack trace of a login module's exception as its
     * message.
     */
    public static String withoutStackFrames(String message) {
        List<String> kept = new ArrayList<>();
        for (String cause :
                message.replaceAll("\\R\\t+(at |\\.\\.\\. ).*", "").strip().split("\\RCaused by: ", -1)) {
            if (kept.stream().noneMatch(outer -> outer.contains(cause))) {
                kept.add(cause);
            }
        }
        return String.join(": ", kept);
    }

    /** Throws if a bootstrap setting may hold a password. It must run before Kafka sees the settings, because Kafka logs the addresses. */
    static void refuseCredentialsInAddresses(Map<String, ?> settings) {
        for (String key : List.of("bootstrap.servers", "bootstrap.controllers")) {
            String addresses = String.valueOf(settings.get(key));
            if (addresses.contains("@") || addresses.contains("=")) {
                throw new ConfigException(
                        "Cannot connect: " + key + " contains '@' or '=', so it may hold a password and"
                                + " is not shown. Give only HOST:PORT there, and the login in sasl.jaas.config.");
            }
        }
    }

    /**
     * The key of a store location whose value is the store's content instead of a path. Kafka would log that value, and then fail to open
     * it. Empty without TLS, and if the settings name their own SSL engine factory.
     */
    public static Optional<String> keyWithContentInsteadOfPath(Map<String, ?> settings) {
        return Stream.of("ssl.keystore.location", "ssl.truststore.location")
                .filter(key -> BootstrapCheck.usesTls(settings) && !settings.containsKey("ssl.engine.factory.class"))
                .filter(key -> STORE_CONTENT
                        .matcher(String.valueOf(settings.get(key)).strip())
                        .matches())
                .findFirst();
    }

    /**
     * Whether Kafka's JAAS parser threw this exception. The parser quotes the word at which it stopped, which may be any part of a
     * password.
     */
    public static boolean isFromJaasParser(Throwable link) {
        return Stream.of(link.getStackTrace())
                .anyMatch(frame -> frame.getClassName().endsWith(".JaasConfig"));
    }

    private static boolean repeatsCause(Throwable link) {
        Throwable cause = link.getCause();
        return cause != null && String.valueOf(link.getMessage()).contains(String.valueOf(cause.getMessage()));
    }

    /**
     * The texts to hide: the value of each secret setting, and the secret options inside such a value, both as written and unescaped. The
     * longest comes first, because one secret may contain another.
     */
    private static List<String> secretsIn(Map<String, ?> settings) {
        List<String> secrets = new ArrayList<>();
        settings.forEach((key, value) -> {
            if (value instanceof Password || (SecretKeys.keySuggestsSecret(key) && !SecretKeys.isAboutASecret(key))) {
                String text = value instanceof Password password ? password.value() : String.valueOf(value);
                secrets.add(text.strip());
                for (Matcher option = JAAS_OPTION.matcher(text); option.find(); ) {
                    if (SecretKeys.keySuggestsSecret(option.group(1))
                            || (key.endsWith("jaas.config")
                                    && !READABLE_OPTION.matcher(option.group()).matches())) {
                        Stream.of(option.group(2), option.group(3), option.group(4))
                                .filter(found -> found != null)
                                .forEach(found -> secrets.addAll(List.of(found, found.replaceAll("\\\\(.)", "$1"))));
                    }
                }
            }
        });
        secrets.removeIf(String::isBlank);
        secrets.sort(Comparator.comparingInt(String::length).reversed());
        return secrets;
    }

    /** The message without the secrets of the settings, and without the user and password of any URL. */
    public static String withoutSecrets(Map<String, ?> settings, String message) {
        String redacted = PRIVATE_KEY.matcher(message).replaceAll(Password.HIDDEN);
        for (String secret : secretsIn(settings)) {
            redacted = redacted.replaceAll(patternToHide(secret), Password.HIDDEN);
        }
        return Redaction.hideEmbeddedSecrets(redacted.replaceAll("://[^/\\s]*@", "://"));
    }

    /**
     * A regular expression for the places at which a secret is hidden. Hiding a part of a known word, name or path would reveal the secret.
     * So only a secret that cannot occur by chance is hidden everywhere: one of 20 characters or more, or one of 8 or more that is not just
     * letters, dots, dashes and underscores. Any other is hidden only as a word of its own, and a common word only after an equals sign or
     * a quote.
     */
    private static String patternToHide(String secret) {
        String literal = Pattern.quote(secret);
        if (secret.length() >= 20 || (secret.length() >= 8 && !secret.matches("[A-Za-z._-]+"))) {
            return literal;
        }
        String before = COMMON_WORD.matcher(secret).matches() ? "(?<=[=\"'])" : "(?<!\\w)(?<!\\w[./-])";
        return before + literal + "(?![./-]?\\w)";
    }

    /**
     * A stand-in for an exception, with the same stack trace but a safe message and cause. A {@code LoginException} keeps that type, by
     * which {@link AdminErrors#isFailedLogin} recognizes it.
     */
    private static Throwable copyWithMessage(Throwable link, String reason, @Nullable Throwable cause) {
        Throwable copy = link instanceof LoginException
                ? new LoginException(reason).initCause(cause)
                : new KafkaException(link.getClass().getName() + ": " + reason, cause);
        copy.setStackTrace(link.getStackTrace());
        return copy;
    }
}
