// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

/** Why a Kafka client cannot connect, as determined by a {@link ConnectionDiagnosis}. */
public enum ConnectionProblem {
    /** Kafka's client would refuse the settings before it connects. */
    INVALID_SETTINGS,
    /** The trust store cannot be read. */
    UNREADABLE_TRUST_STORE,
    /** The client's own certificate or key cannot be read. */
    UNREADABLE_KEY_STORE,
    /** The host name does not resolve. */
    UNKNOWN_HOST,
    /** Nothing listens on the port. */
    PORT_CLOSED,
    /** The connection attempt or a request got no response. */
    PORT_SILENT,
    /** Another service listens on the port. */
    NOT_KAFKA,
    /** The listener belongs to a KRaft controller. */
    CONTROLLER_LISTENER,
    /** The listener uses TLS and the client does not. */
    TLS_REQUIRED,
    /** The client uses TLS and the listener does not. */
    TLS_NOT_ENABLED,
    /** The client and the listener have no TLS version or cipher suite in common. */
    TLS_MISMATCH,
    /** The listener's certificate has expired or is not valid yet. */
    CERTIFICATE_EXPIRED,
    /** The listener's certificate does not name the host. */
    CERTIFICATE_FOR_OTHER_HOST,
    /** The client does not trust the issuer of the listener's certificate. */
    CERTIFICATE_UNTRUSTED,
    /** The listener requires a client certificate, and got none that it accepts. */
    CLIENT_CERTIFICATE_REQUIRED,
    /** The listener requires a SASL login and the client has none. */
    SASL_REQUIRED,
    /** The client uses SASL and the listener does not. */
    SASL_NOT_ENABLED,
    /** The listener does not offer the client's SASL mechanism. */
    MECHANISM_NOT_ENABLED,
    /** The credentials were rejected, or a token or ticket could not be obtained. */
    LOGIN_FAILED,
    /** A bootstrap server works, but an address that the cluster advertises does not. */
    ADVERTISED_ADDRESS,
    /** A step of the diagnosis failed, and the cause could not be determined. */
    UNDETERMINED
}
