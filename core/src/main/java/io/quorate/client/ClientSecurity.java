// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.net.URI;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;

/**
 * The encryption and authentication settings of a client. TLS with hostname verification is enabled unless {@link #withoutTls()} is called.
 *
 * <p>Secrets are passed in and stored as Kafka's {@link Password}, which masks its value. Immutable and thread-safe.
 *
 * <p>For MSK with IAM, call {@code sasl} with {@code AWS_MSK_IAM} and the JAAS text {@code software.amazon.msk.auth.iam.IAMLoginModule
 * required;}, and set {@code IAMClientCallbackHandler} from {@code software.amazon.msk:aws-msk-iam-auth} as the client callback handler.
 * For OAuth with your own tokens, use {@code OAUTHBEARER} with Kafka's {@code OAuthBearerLoginModule}, and set your handler as the login
 * callback handler.
 */
public final class ClientSecurity {
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule";
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule";
    private static final String OAUTH = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule";
    private static final String OAUTH_HANDLER =
            "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler";
    /** Kafka's default one is for brokers too, and needs a library that its clients do not bring. */
    private static final String OAUTH_VALIDATOR = "org.apache.kafka.common.security.oauthbearer.ClientJwtValidator";

    private final boolean sasl;
    private final Map<String, Object> settings;

    private ClientSecurity(boolean sasl, Map<String, Object> settings) {
        this.sasl = sasl;
        this.settings = Collections.unmodifiableMap(settings);
    }

    /**
     * {@return settings for TLS without client authentication} The JDK's default trust store applies unless {@link #trusting} is called.
     */
    public static ClientSecurity tls() {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("security.protocol", "SSL");
        settings.put("ssl.endpoint.identification.algorithm", "https");
        return new ClientSecurity(false, settings);
    }

    /**
     * Uses mutual TLS: the client authenticates with a certificate.
     *
     * @param keyStore a private key with its certificates
     * @return the settings
     * @throws IllegalArgumentException if the store has no private key
     */
    public static ClientSecurity mutualTls(TlsStore keyStore) {
        return tls().with(keyStore.keySettings());
    }

    /**
     * Authenticates with SCRAM-SHA-512.
     *
     * @param user the user
     * @param password the password
     * @return the settings
     */
    public static ClientSecurity scramSha512(String user, Password password) {
        return sasl("SCRAM-SHA-512", login(SCRAM, user, password));
    }

    /**
     * Authenticates with SCRAM-SHA-256.
     *
     * @param user the user
     * @param password the password
     * @return the settings
     */
    public static ClientSecurity scramSha256(String user, Password password) {
        return sasl("SCRAM-SHA-256", login(SCRAM, user, password));
    }

    /**
     * Authenticates with SASL/PLAIN, which sends the password to the brokers.
     *
     * @param user the user
     * @param password the password
     * @return the settings
     */
    public static ClientSecurity plain(String user, Password password) {
        return sasl("PLAIN", login(PLAIN, user, password));
    }

    /**
     * Authenticates with a token from an identity provider, using the {@code client_credentials} grant. Since Kafka 4.0 the JVM must be
     * started with {@code -Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=} followed by the URL of the token endpoint. Kafka's client
     * parses the response with Jackson, which it does not bundle: put {@code com.fasterxml.jackson.core:jackson-databind} on the class
     * path. Clients before 4.1 need {@code org.bitbucket.b_c:jose4j} too.
     *
     * @param tokenEndpoint the URL of the token endpoint
     * @param clientId the OAuth client id
     * @param clientSecret the OAuth client secret
     * @return the settings
     */
    public static ClientSecurity oauthBearer(URI tokenEndpoint, String clientId, Password clientSecret) {
        Password jaas = new Password(OAUTH + " required clientId=" + quoted(clientId) + " clientSecret="
                + quoted(clientSecret.value()) + ";");
        return sasl("OAUTHBEARER", jaas)
                .with(Map.of(
                        "sasl.oauthbearer.token.endpoint.url",
                        tokenEndpoint.toString(),
                        "sasl.oauthbearer.jwt.validator.class",
                        OAUTH_VALIDATOR,
                        "sasl.login.callback.handler.class",
                        OAUTH_HANDLER));
    }

    /**
     * Authenticates with any SASL mechanism. This example for Amazon MSK with IAM needs {@code aws-msk-iam-auth} on the class path:
     *
     * <pre>
     * ClientSecurity.sasl("AWS_MSK_IAM", new Password("software.amazon.msk.auth.iam.IAMLoginModule required;"))
     *         .clientCallbackHandler(IAMClientCallbackHandler.class)
     * </pre>
     *
     * @param mechanism the value of {@code sasl.mechanism}
     * @param jaas the value of {@code sasl.jaas.config}: a login module with its options, ending with a semicolon
     * @return the settings
     * @throws IllegalArgumentException if the mechanism or the JAAS configuration is blank
     */
    public static ClientSecurity sasl(String mechanism, Password jaas) {
        if (mechanism.isBlank() || jaas.value().isBlank()) {
            throw new IllegalArgumentException("The SASL mechanism and the JAAS configuration must not be blank");
        }
        Map<String, Object> settings = new LinkedHashMap<>(tls().settings);
        settings.put("security.protocol", "SASL_SSL");
        settings.put("sasl.mechanism", mechanism);
        settings.put("sasl.jaas.config", jaas);
        return new ClientSecurity(true, settings);
    }

    private static Password login(String module, String user, Password password) {
        return new Password(
                module + " required username=" + quoted(user) + " password=" + quoted(password.value()) + ";");
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private ClientSecurity with(Map<String, Object> more) {
        Map<String, Object> all = new LinkedHashMap<>(settings);
        all.putAll(more);
        return new ClientSecurity(sasl, all);
    }

    /**
     * Sets {@code sasl.client.callback.handler.class}. The handler supplies credentials whenever a connection authenticates. The mechanism
     * {@code AWS_MSK_IAM} needs one.
     *
     * @param handler a public class with a public constructor without arguments; Kafka creates the instances
     * @return a copy with the handler
     * @throws IllegalStateException if these settings do not use SASL
     */
    public ClientSecurity clientCallbackHandler(Class<? extends AuthenticateCallbackHandler> handler) {
        return handler(ManagedService.CLIENT_HANDLER, handler);
    }

    /**
     * Sets {@code sasl.login.callback.handler.class}. The handler obtains and refreshes tokens for {@code OAUTHBEARER}, for example from a
     * cloud's workload identity. This handler replaces the handler that {@link #oauthBearer} sets.
     *
     * @param handler a public class with a public constructor without arguments; Kafka creates the instances
     * @return a copy with the handler
     * @throws IllegalStateException if these settings do not use SASL
     */
    public ClientSecurity loginCallbackHandler(Class<? extends AuthenticateCallbackHandler> handler) {
        return handler(ManagedService.LOGIN_HANDLER, handler);
    }

    private ClientSecurity handler(String key, Class<?> handler) {
        if (!sasl) {
            throw new IllegalStateException(
                    "Cannot set " + key + ": " + this + " does not use SASL. Start with sasl(...)");
        }
        return with(Map.of(key, handler));
    }

    /**
     * Trusts these certificates and no others.
     *
     * @param trustStore the certificates to trust
     * @return a copy with the trust store
     * @throws IllegalArgumentException if the store has only a private key, or TLS was turned off
     */
    public ClientSecurity trusting(TlsStore trustStore) {
        if (!String.valueOf(settings.get("security.protocol")).endsWith("SSL")) {
            throw new IllegalArgumentException("A trust store requires TLS");
        }
        return with(trustStore.trustSettings());
    }

    /**
     * Disables TLS, so all traffic is sent in clear text, including the password if the mechanism is PLAIN. Intended for tests and for
     * networks that provide their own encryption.
     *
     * @return the settings without TLS
     * @throws IllegalStateException if these settings do not use SASL
     */
    public ClientSecurity withoutTls() {
        if (!sasl) {
            throw new IllegalStateException(
                    "withoutTls() requires SASL: for PLAINTEXT, omit the security settings instead");
        }
        Map<String, Object> rest = new LinkedHashMap<>(settings);
        rest.keySet().removeIf(key -> key.startsWith("ssl."));
        rest.put("security.protocol", "SASL_PLAINTEXT");
        return new ClientSecurity(true, rest);
    }

    /** {@return the Kafka client configs, in which each secret is a {@link Password}} */
    public Map<String, Object> settings() {
        return settings;
    }

    @Override
    public String toString() {
        return settings.get("security.protocol")
                + (sasl ? " with " + settings.get("sasl.mechanism") : "")
                + (settings.containsKey("ssl.keystore.type") ? " with a client certificate" : "");
    }
}
