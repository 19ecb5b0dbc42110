// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.security.auth.SslEngineFactory;

/** Public only for Kafka, which creates it. Guards the engines of the application's own factory, or of Kafka's, whose stores it reloads. */
public final class GuardedSslEngineFactory implements SslEngineFactory {
    private static final String FACTORY = "ssl.engine.factory.class";
    private static final String DELEGATE = "quorate." + FACTORY;
    private static final String DEFAULT = "org.apache.kafka.common.security.ssl.DefaultSslEngineFactory";

    @SuppressWarnings("NullAway.Init") // Kafka calls configure first
    private volatile SslEngineFactory delegate;

    private volatile Map<String, Object> settings = Map.of();

    static void install(Map<String, Object> own, Map<String, Object> resolved) {
        try {
            own.put(
                    DELEGATE,
                    ConfigDef.parseType(FACTORY, resolved.getOrDefault(FACTORY, DEFAULT), ConfigDef.Type.CLASS));
            own.put(FACTORY, GuardedSslEngineFactory.class);
        } catch (ConfigException e) {
            // The client reports a wrong name itself, and still works if a later release has moved the default.
        }
    }

    @Override
    public void configure(Map<String, ?> configs) {
        Class<?> type = (Class<?>) Objects.requireNonNull(configs.get(DELEGATE));
        try {
            SslEngineFactory next =
                    type.asSubclass(SslEngineFactory.class).getConstructor().newInstance();
            next.configure(configs);
            delegate = next;
        } catch (ReflectiveOperationException e) {
            throw new KafkaException("Could not create the " + FACTORY + " " + type.getName(), e);
        }
        settings = new HashMap<>(configs);
    }

    /** Kafka's factory notices a changed store, but only brokers ask it. */
    private void reloadStores() {
        try {
            if (delegate.getClass().getName().equals(DEFAULT)
                    && delegate.shouldBeRebuilt(settings)
                    && !isCutOff("ssl.keystore.location")
                    && !isCutOff("ssl.truststore.location")) {
                configure(settings);
            }
        } catch (IOException | RuntimeException e) {
            // The file may be half written. The previous one stays in use, and the next connection tries again.
        }
    }

    /** Kafka would load a PEM file up to its last whole certificate. */
    private boolean isCutOff(String key) throws IOException {
        String text = settings.get(key) instanceof String file
                ? Files.readString(Path.of(file), StandardCharsets.ISO_8859_1)
                : "";
        return text.lastIndexOf("-----BEGIN") > text.lastIndexOf("-----END");
    }

    @Override
    public SSLEngine createClientSslEngine(String host, int port, String identification) {
        reloadStores();
        return new GuardedSslEngine(delegate.createClientSslEngine(host, port, identification));
    }

    @Override
    public SSLEngine createServerSslEngine(String host, int port) {
        return delegate.createServerSslEngine(host, port);
    }

    @Override
    public boolean shouldBeRebuilt(Map<String, Object> configs) {
        return delegate.shouldBeRebuilt(configs);
    }

    @Override
    public Set<String> reconfigurableConfigs() {
        return delegate.reconfigurableConfigs();
    }

    @Override
    public KeyStore keystore() {
        return delegate.keystore();
    }

    @Override
    public KeyStore truststore() {
        return delegate.truststore();
    }

    @Override
    public void close() throws IOException {
        delegate.close();
    }
}
