// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.security;

import java.util.Optional;

/** Common {@link Security} configurations, for use where a constant is required. */
public enum SecurityKind {
    /** Plaintext, without authentication. */
    NONE,
    /** TLS, as configured by {@link Security#tls()}. */
    TLS,
    /** Mutual TLS, as configured by {@link Security#mutualTls()}. */
    MUTUAL_TLS,
    /** SASL/SCRAM, as configured by {@link Security#saslScram()}. */
    SASL_SCRAM,
    /** {@link Security#saslScram()} over TLS. */
    SASL_SCRAM_OVER_TLS,
    /** SASL/PLAIN, as configured by {@link Security#saslPlain()}. */
    SASL_PLAIN,
    /** {@link Security#saslPlain()} over TLS. */
    SASL_PLAIN_OVER_TLS;

    /** {@return the corresponding security configuration, or empty for {@code NONE}} */
    public Optional<Security> security() {
        return switch (this) {
            case NONE -> Optional.empty();
            case TLS -> Optional.of(Security.tls());
            case MUTUAL_TLS -> Optional.of(Security.mutualTls());
            case SASL_SCRAM -> Optional.of(Security.saslScram());
            case SASL_SCRAM_OVER_TLS -> Optional.of(Security.saslScram().overTls());
            case SASL_PLAIN -> Optional.of(Security.saslPlain());
            case SASL_PLAIN_OVER_TLS -> Optional.of(Security.saslPlain().overTls());
        };
    }
}
