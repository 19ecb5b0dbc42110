// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.internal.SecretKeys;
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

/** Says why a client could not be created, without the passwords that Kafka and its plug-ins quote. */
public final class ClientFailures {
    /** Follows the key from {@link #contentInsteadOfPath}. */
    public static final String NOT_A_PATH = " holds a key or certificate instead of a path, so it is not shown.";
    /** The remedy for that. */
    public static final String GIVE_A_PATH = "Give the path of a file. PEM text belongs in ssl.keystore.key,"
            + " ssl.keystore.certificate.chain or ssl.truststore.certificates.";

    private static final int MAX_CAUSES = 20;
    private static final Pattern JAAS_OPTION =
            Pattern.compile("([\\w.-]*+)\\s*+=\\s*+(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|'([^']*+)'|([^\\s;]++))");

    /** A login module may give its secret any name, so all other options are hidden. */
    private static final Pattern READABLE_OPTION = Pattern.compile(
            "(?i)(username|principal|serviceName|keyTab|ticketCache|(oauth\\.)?(client\\.?id|scope|audience)"
                    + "|extension_(logicalCluster|identityPoolId)|aws(ProfileName|RoleArn|StsRegion))\\s*=.*"
                    + "|[\\w.-]*\\.(location|type|protocol|ur[il]|ms|seconds)\\s*=[^?]*"
                    + "|[\\w.-]*\\s*=\\s*\"?(true|false)\"?");

    private static final Pattern PRIVATE_KEY =
            Pattern.compile("(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(-----END [A-Z ]*-----|\\z)");
    /** PEM text, or a whole store in Base64. */
    private static final Pattern CONTENT =
            Pattern.compile("(?s).*-----BEGIN .*|(MI|LS0t|/u3\\+)[A-Za-z0-9+/=\\s]{100,}");
    /** Weak passwords that are also words of Kafka's messages, in which a reader could fill in the blank. */
    private static final Pattern COMMON_WORD =
            Pattern.compile("(?i)password|secret|kafka|client|user(name)?|token|(key|trust)store");

    /** The messages of Kafka's JAAS parser that quote no part of a value. */
    private static final Pattern HARMLESS_JAAS_ERROR = Pattern.compile(
            "JAAS config entry not terminated by semi-colon|Login module (control flag )?not specified in JAAS config"
                    + "|Value not specified for key '(username|password|clientId|clientSecret)' in JAAS config");

    private ClientFailures() {}

    /** Kafka reports a bad setting as "Failed to construct", with the reason among the causes. */
    static <T> T explained(Map<String, ?> settings, Supplier<T> creation) {
        try {
            return ClientContext.of(settings).withClassLoader(creation);
        } catch (RuntimeException e) {
            List<Throwable> chain = causes(e).toList();
            List<String> reasons = new ArrayList<>();
            Throwable safe = null;
            // From the root, because a wrapper often repeats the message of its cause.
            for (int index = chain.size() - 1; index >= 0; index--) {
                Throwable link = chain.get(index);
                String said = String.valueOf(link.getMessage());
                String reason = isFromJaasParser(link) || (safe != null && isFromJaasParser(safe) && repeatsCause(link))
                        ? invalidJaas(link) + " Expected: LoginModuleClass required name=\"value\" ...;"
                        : withoutSecrets(settings, said);
                boolean harmless = reason.equals(said)
                        && link.getSuppressed().length == 0
                        && (safe == null ? link.getCause() == null : safe.equals(link.getCause()));
                safe = harmless ? link : copy(link, reason, safe);
                // A wrapper without a message of its own repeats its cause.
                if (!said.equals(String.valueOf(link.getCause())) || link.getCause() == null) {
                    reasons.add(0, withoutStackFrames(reason));
                }
            }
            String message = "Cannot connect: " + reasons.stream().distinct().collect(Collectors.joining(": "));
            message += hint(settings, message);
            KafkaException failure =
                    e instanceof ConfigException ? new ConfigException(message) : new KafkaException(message);
            failure.initCause(safe);
            throw failure;
        }
    }

    /** What Kafka's reason leaves out. */
    private static String hint(Map<String, ?> settings, String reason) {
        if (reason.contains("No resolvable bootstrap")) {
            return ". No host of " + settings.get(Addresses.key(new HashMap<>(settings)))
                    + " is known here. The name of a container"
                    + " or of a Kubernetes service resolves only inside its network.";
        }
        return reason.contains("No serviceName") && !settings.containsKey("sasl.mechanism")
                ? ". sasl.mechanism is not set, so the client tries Kerberos. Set it for any other login."
                : "";
    }

    /** A sentence about an error of the JAAS parser, with Kafka's reason unless that may quote a password. */
    public static String invalidJaas(Throwable error) {
        return causes(error)
                .map(cause -> String.valueOf(cause.getMessage()))
                .filter(HARMLESS_JAAS_ERROR.asMatchPredicate())
                .map(reason -> ": " + reason)
                .collect(Collectors.joining("", "sasl.jaas.config is not valid", "."));
    }

    /** JAAS uses the whole stack trace of a login module's exception as its message. Keeps each distinct cause. */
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

    /** The error and its causes, which may form a cycle. */
    public static Stream<Throwable> causes(Throwable error) {
        return Stream.iterate(error, link -> link != null, Throwable::getCause).limit(MAX_CAUSES);
    }

    /** Before Kafka sees them, because it also logs the addresses. */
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

    /** The location of a store that holds its content instead. Kafka would log it, and then fail to open it. */
    public static Optional<String> contentInsteadOfPath(Map<String, ?> settings) {
        return Stream.of("ssl.keystore.location", "ssl.truststore.location")
                .filter(key -> BootstrapCheck.usesTls(settings) && !settings.containsKey("ssl.engine.factory.class"))
                .filter(key -> CONTENT.matcher(String.valueOf(settings.get(key)).strip())
                        .matches())
                .findFirst();
    }

    /** The parser quotes the word at which it stopped, which may be any part of a password. */
    public static boolean isFromJaasParser(Throwable link) {
        return Stream.of(link.getStackTrace())
                .anyMatch(frame -> frame.getClassName().endsWith(".JaasConfig"));
    }

    private static boolean repeatsCause(Throwable link) {
        Throwable cause = link.getCause();
        return cause != null && String.valueOf(link.getMessage()).contains(String.valueOf(cause.getMessage()));
    }

    /** The longest first, because one may contain another. */
    private static List<String> secrets(Map<String, ?> settings) {
        List<String> secrets = new ArrayList<>();
        settings.forEach((key, value) -> {
            if (value instanceof Password || (SecretKeys.isSecret(key) && !SecretKeys.isAboutASecret(key))) {
                String text = value instanceof Password password ? password.value() : String.valueOf(value);
                secrets.add(text.strip());
                for (Matcher option = JAAS_OPTION.matcher(text); option.find(); ) {
                    if (SecretKeys.isSecret(option.group(1))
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
        String rest = PRIVATE_KEY.matcher(message).replaceAll(Password.HIDDEN);
        for (String secret : secrets(settings)) {
            rest = rest.replaceAll(occurrences(secret), Password.HIDDEN);
        }
        return rest.replaceAll("://[^/\\s]*@", "://");
    }

    /** A blank within a known word, name or path would reveal a password, so only one that cannot occur by chance is hidden there. */
    private static String occurrences(String secret) {
        String literal = Pattern.quote(secret);
        if (secret.length() >= 20 || (secret.length() >= 8 && !secret.matches("[A-Za-z._-]+"))) {
            return literal;
        }
        String before = COMMON_WORD.matcher(secret).matches() ? "(?<=[=\"'])" : "(?<!\\w)(?<!\\w[./-])";
        return before + literal + "(?![./-]?\\w)";
    }

    private static Throwable copy(Throwable link, String reason, @Nullable Throwable cause) {
        Throwable copy = link instanceof LoginException
                ? new LoginException(reason).initCause(cause)
                : new KafkaException(link.getClass().getName() + ": " + reason, cause);
        copy.setStackTrace(link.getStackTrace());
        return copy;
    }
}
