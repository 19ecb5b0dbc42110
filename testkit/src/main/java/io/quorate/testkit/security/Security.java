// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.security;

import java.util.Optional;

/**
 * The encryption and authentication settings of a test cluster. Certificates, users and passwords are generated for each cluster.
 *
 * <pre>{@code
 * TestCluster.builder().security(Security.saslScram().overTls().withAuthorizer())
 * }</pre>
 *
 * <p>When a node connects to another node, on any listener, it authenticates as the super user.
 *
 * <p>With SCRAM, KRaft nodes have a metadata snapshot interval of 100 ms, so a test can delete a user without waiting for a snapshot.
 */
public final class Security {
    private enum Authentication {
        NONE,
        CERTIFICATE,
        SCRAM,
        PLAIN
    }

    private final Authentication authentication;
    private final boolean tls;
    private final boolean authorizer;

    private Security(Authentication authentication, boolean tls, boolean authorizer) {
        this.authentication = authentication;
        this.tls = tls;
        this.authorizer = authorizer;
    }

    /**
     * Encrypts with TLS. Clients trust the cluster's certificate authority, and are not authenticated.
     *
     * @return settings for the protocol {@code SSL}
     */
    public static Security tls() {
        return new Security(Authentication.NONE, true, false);
    }

    /**
     * Encrypts with TLS, and authenticates clients with a certificate from the cluster's certificate authority.
     *
     * @return settings for the protocol {@code SSL} with {@code ssl.client.auth=required}
     */
    public static Security mutualTls() {
        return new Security(Authentication.CERTIFICATE, true, false);
    }

    /**
     * Authenticates with SASL/SCRAM, using credentials stored in the cluster metadata. Needs Kafka 3.5.0 or later (KIP-900).
     *
     * @return settings for the protocol {@code SASL_PLAINTEXT} and the mechanism {@code SCRAM-SHA-256}
     */
    public static Security saslScram() {
        return new Security(Authentication.SCRAM, false, false);
    }

    /**
     * Authenticates with SASL/PLAIN, using credentials stored in a file on the brokers.
     *
     * @return settings for the protocol {@code SASL_PLAINTEXT} and the mechanism {@code PLAIN}
     */
    public static Security saslPlain() {
        return new Security(Authentication.PLAIN, false, false);
    }

    /** {@return a copy with TLS encryption enabled} Its protocol is {@code SSL} or {@code SASL_SSL}. */
    public Security overTls() {
        return new Security(authentication, true, authorizer);
    }

    /**
     * Returns a copy with Kafka's standard authorizer enabled. Every principal except the super user then needs an ACL for each operation.
     * {@code TestCluster.admin()} and clients that use {@code TestCluster.clientConfig()} connect as the super user.
     *
     * @return a copy that sets {@code authorizer.class.name}
     * @throws IllegalStateException if clients are not authenticated, because ACLs could not then tell them apart
     */
    public Security withAuthorizer() {
        if (!authenticatesClients()) {
            throw new IllegalStateException("Cannot add an authorizer to " + this
                    + ": it does not authenticate clients, so every client would be User:ANONYMOUS."
                    + " Use mutualTls(), saslScram() or saslPlain().");
        }
        return new Security(authentication, tls, true);
    }

    /** {@return whether clients are authenticated, so that principals can be distinguished} */
    public boolean authenticatesClients() {
        return authentication != Authentication.NONE;
    }

    /** {@return whether clients present a certificate (mutual TLS)} */
    public boolean usesClientCertificates() {
        return authentication == Authentication.CERTIFICATE;
    }

    /** {@return whether connections are encrypted with TLS} */
    public boolean usesTls() {
        return tls;
    }

    /** {@return whether Kafka's standard authorizer enforces ACLs} */
    public boolean usesAuthorizer() {
        return authorizer;
    }

    /** {@return the {@code sasl.mechanism}, or empty without SASL} */
    public Optional<String> saslMechanism() {
        return switch (authentication) {
            case SCRAM -> Optional.of("SCRAM-SHA-256");
            case PLAIN -> Optional.of("PLAIN");
            case NONE, CERTIFICATE -> Optional.empty();
        };
    }

    /** {@return the {@code security.protocol} that clients use} */
    public String protocol() {
        return saslMechanism().isPresent() ? (tls ? "SASL_SSL" : "SASL_PLAINTEXT") : "SSL";
    }

    @Override
    public String toString() {
        return protocol()
                + saslMechanism().map(mechanism -> " with " + mechanism).orElse("")
                + (usesClientCertificates() ? " with client certificates" : "")
                + (authorizer ? " and ACLs" : "");
    }
}
