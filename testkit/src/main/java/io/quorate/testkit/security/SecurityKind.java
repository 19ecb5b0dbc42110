// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.security;

import java.util.Optional;

/** Common {@link Security} configurations, for use where a constant is required. Later releases may add constants. */
public enum SecurityKind {
    /** Plaintext, without authentication. */
    NONE,
    /** {@link Security#tls()}. */
    TLS,
    /** {@link Security#mutualTls()}. */
    MUTUAL_TLS,
    /** {@link Security#saslScram()}. */
    SASL_SCRAM,
    /** {@link Security#saslScram()} over TLS. */
    SASL_SCRAM_OVER_TLS,
    /** {@link Security#saslPlain()}. */
    SASL_PLAIN,
    /** {@link Security#saslPlain()} over TLS. */
    SASL_PLAIN_OVER_TLS;

    /**
     * Returns the corresponding security configuration.
     *
     * @return the configuration, or empty for {@code NONE}
     */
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
