// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The security settings of listeners. The settings contain no secrets: each secret is a file in a directory on each node, which is how
 * Kubernetes and Docker mount secrets. Each node's {@code server.properties} refers to these files through Kafka's
 * {@code DirectoryConfigProvider}.
 *
 * <p>The files are {@code keystore.p12}, {@code truststore.p12}, {@code store-password}, and, if the inter-broker listener uses SASL,
 * {@code user-password}. Password files must not end with a line break.
 */
public final class TopologySecurity {
    /** The file with the node's key. */
    public static final String KEY_STORE = "keystore.p12";

    /** The file with the certificates that nodes trust. */
    public static final String TRUST_STORE = "truststore.p12";

    /** The file with the password of both stores. */
    public static final String STORE_PASSWORD = "store-password";

    /** The file with the password of the nodes' own SASL user. */
    public static final String USER_PASSWORD = "user-password";

    private final String secretsDirectory;
    private final ClientCertificates clientCertificates;
    private final Optional<String> saslMechanism;
    private final String user;
    private final List<String> superUsers;

    /** Whether clients must present a TLS certificate. */
    public enum ClientCertificates {
        /** No client certificate is required. */
        NONE,
        /** Clients must present a certificate (mutual TLS). */
        REQUIRED
    }

    private TopologySecurity(Builder builder) {
        this.secretsDirectory = builder.secretsDirectory;
        this.clientCertificates = builder.clientCertificates;
        this.saslMechanism = builder.saslMechanism;
        this.user = builder.user;
        this.superUsers = List.copyOf(builder.superUsers);
    }

    /**
     * Returns a builder.
     *
     * @param secretsDirectory the directory of the secret files on each node, such as {@code /etc/kafka/secrets}
     * @return the builder
     */
    public static Builder builder(String secretsDirectory) {
        return new Builder(secretsDirectory);
    }

    /** {@return the directory of the secret files on each node} */
    public String secretsDirectory() {
        return secretsDirectory;
    }

    /** {@return whether client listeners require a certificate} Controllers that use TLS always present certificates to each other. */
    public ClientCertificates clientCertificates() {
        return clientCertificates;
    }

    /** {@return the SCRAM mechanism that clients authenticate with, or empty if SASL is disabled} */
    public Optional<String> saslMechanism() {
        return saslMechanism;
    }

    /** {@return the name of the nodes' own SASL user} It is used when the inter-broker listener uses SASL. */
    public String user() {
        return user;
    }

    /** {@return the super users, such as {@code User:admin}, which bypass ACLs} If there is a super user, the authorizer is enabled. */
    public List<String> superUsers() {
        return superUsers;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TopologySecurity that && values().equals(that.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    private List<?> values() {
        return List.of(secretsDirectory, clientCertificates, saslMechanism, user, superUsers);
    }

    /** Builds a {@link TopologySecurity}. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private final String secretsDirectory;
        private ClientCertificates clientCertificates = ClientCertificates.NONE;
        private Optional<String> saslMechanism = Optional.empty();
        private String user = "quorate";
        private final List<String> superUsers = new ArrayList<>();

        private Builder(String secretsDirectory) {
            if (!secretsDirectory.startsWith("/")) {
                throw new IllegalArgumentException(
                        "Secrets directory \"" + secretsDirectory + "\" is not an absolute path.");
            }
            if (secretsDirectory.matches("(?s).*[:,}].*")) {
                throw new IllegalArgumentException("Secrets directory \"" + secretsDirectory
                        + "\" contains ':', ',' or '}', which Kafka's config provider treats as separators.");
            }
            this.secretsDirectory = secretsDirectory;
        }

        /**
         * Requires clients to present a certificate. If not set, none is required.
         *
         * @return this builder
         */
        public Builder requireClientCertificates() {
            this.clientCertificates = ClientCertificates.REQUIRED;
            return this;
        }

        /**
         * Enables SCRAM authentication for clients. If not set, SASL is disabled.
         *
         * @param mechanism {@code SCRAM-SHA-256} or {@code SCRAM-SHA-512}
         * @return this builder
         */
        public Builder scram(String mechanism) {
            if (!mechanism.equals("SCRAM-SHA-256") && !mechanism.equals("SCRAM-SHA-512")) {
                throw new IllegalArgumentException(
                        "SASL mechanism " + mechanism + ": expected SCRAM-SHA-256 or SCRAM-SHA-512");
            }
            this.saslMechanism = Optional.of(mechanism);
            return this;
        }

        /**
         * Sets the user that nodes authenticate as. The default is {@code quorate}.
         *
         * @param name the user name
         * @return this builder
         */
        public Builder user(String name) {
            if (name.contains(",")) {
                throw new IllegalArgumentException("User \"" + name
                        + "\" contains a comma, which kafka-storage --add-scram treats as a separator.");
            }
            this.user = name;
            return this;
        }

        /**
         * Adds a super user and enables the authorizer. A super user bypasses ACLs. The nodes' own principals must be super users. If no
         * super user is added, every client that can connect may perform any operation.
         *
         * <p>The principal of a certificate is its common name alone, such as {@code User:kafka} for {@code CN=kafka,O=example}, unless the
         * topology declares {@code ssl.principal.mapping.rules}.
         *
         * @param principal the principal, such as {@code User:admin}
         * @return this builder
         */
        public Builder superUser(String principal) {
            if (!principal.startsWith("User:")) {
                throw new IllegalArgumentException("Super user \"" + principal
                        + "\": a principal must start with its type, for example User:admin");
            }
            superUsers.add(principal);
            return this;
        }

        /** {@return the security settings} */
        public TopologySecurity build() {
            return new TopologySecurity(this);
        }
    }
}
