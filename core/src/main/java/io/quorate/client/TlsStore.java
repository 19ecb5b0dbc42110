// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.config.types.Password;

/** A TLS trust store or key store: certificates and, optionally, a private key. Immutable; secrets are never printed. */
public final class TlsStore {
    private static final String PEM = "PEM";

    private final Map<String, Object> trust;
    private final Map<String, Object> key;

    private TlsStore(Map<String, Object> trust, Map<String, Object> key) {
        this.trust = Map.copyOf(trust);
        this.key = Map.copyOf(key);
    }

    /**
     * Returns a trust store from PEM text.
     *
     * @param certificates one or more certificates in PEM
     * @return the store
     */
    public static TlsStore pem(String certificates) {
        return new TlsStore(
                Map.of("ssl.truststore.type", PEM, "ssl.truststore.certificates", new Password(certificates)),
                Map.of());
    }

    /**
     * Returns a store from a PEM file: either trusted certificates, or an unencrypted PKCS #8 private key and its certificate chain.
     *
     * @param file the path of the file on the client's host
     * @return the store
     */
    public static TlsStore pemFile(Path file) {
        return file(file, PEM, Map.of());
    }

    /**
     * Returns a key store from a private key and its certificate chain, as PEM text.
     *
     * @param key the key in PEM (PKCS #8), not encrypted
     * @param certificateChain the key's certificate and the certificates of its issuers, in PEM
     * @return the store
     */
    public static TlsStore pemKey(Password key, String certificateChain) {
        return new TlsStore(
                Map.of(),
                Map.of(
                        "ssl.keystore.type", PEM,
                        "ssl.keystore.key", key,
                        "ssl.keystore.certificate.chain", new Password(certificateChain)));
    }

    /**
     * Returns a Java key store or trust store. The store type is PKCS12 if the file name ends in {@code .p12} or {@code .pfx}, and JKS
     * otherwise.
     *
     * @param file the path of the file on the client's host
     * @param password the password of the store and of the key in it
     * @return the store
     */
    public static TlsStore javaStore(Path file, Password password) {
        String name = file.toString().toLowerCase(Locale.ROOT);
        return file(
                file, name.endsWith(".p12") || name.endsWith(".pfx") ? "PKCS12" : "JKS", Map.of("password", password));
    }

    private static TlsStore file(Path file, String type, Map<String, Object> more) {
        Map<String, Object> trust = new HashMap<>();
        Map<String, Object> key = new HashMap<>();
        trust.put("ssl.truststore.type", type);
        trust.put("ssl.truststore.location", file.toString());
        key.put("ssl.keystore.type", type);
        key.put("ssl.keystore.location", file.toString());
        more.forEach((name, value) -> {
            trust.put("ssl.truststore." + name, value);
            key.put("ssl.keystore." + name, value);
            key.put("ssl.key." + name, value);
        });
        return new TlsStore(trust, key);
    }

    Map<String, Object> trustSettings() {
        if (trust.isEmpty()) {
            throw new IllegalArgumentException(
                    "Expected trusted certificates, found a private key. Use pem(...) or pemFile(...).");
        }
        return new LinkedHashMap<>(trust);
    }

    Map<String, Object> keySettings() {
        if (key.isEmpty()) {
            throw new IllegalArgumentException(
                    "Expected a private key, found only certificates. Use pemKey(...), pemFile(...) or javaStore(...).");
        }
        return new LinkedHashMap<>(key);
    }

    @Override
    public String toString() {
        return "TlsStore " + trust.getOrDefault("ssl.truststore.location", "given as text");
    }
}
