// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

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

/**
 * The {@code ssl.engine.factory.class} that {@link KafkaClients} gives every client with TLS. It delegates to the factory that the
 * application has configured, or else to Kafka's default, and adds two things for each new connection:
 *
 * <ul>
 *   <li>It wraps the engine in a {@link GuardedSslEngine}.
 *   <li>With Kafka's default factory, it reloads a key store or trust store whose file has changed. Kafka's clients never do, so a long run
 *       could not connect after its certificate had expired and been renewed.
 * </ul>
 *
 * <p>Kafka loads this class by name and instantiates it, which is the only reason why it is public.
 */
public final class GuardedSslEngineFactory implements SslEngineFactory {
    private static final String FACTORY_KEY = "ssl.engine.factory.class";
    private static final String DELEGATE_KEY = "quorate." + FACTORY_KEY;
    private static final String KAFKA_DEFAULT_FACTORY = "org.apache.kafka.common.security.ssl.DefaultSslEngineFactory";

    @SuppressWarnings("NullAway.Init") // Kafka calls configure first
    private volatile SslEngineFactory delegate;

    private volatile Map<String, Object> settings = Map.of();

    /** Changes the settings of a new client to use this factory, and passes the factory that they named under a key of our own. */
    static void install(Map<String, Object> clientSettings, Map<String, Object> resolved) {
        try {
            clientSettings.put(
                    DELEGATE_KEY,
                    ConfigDef.parseType(
                            FACTORY_KEY,
                            resolved.getOrDefault(FACTORY_KEY, KAFKA_DEFAULT_FACTORY),
                            ConfigDef.Type.CLASS));
            clientSettings.put(FACTORY_KEY, GuardedSslEngineFactory.class);
        } catch (ConfigException _) {
            // The class was not found, so the settings stay unchanged. The client reports a wrong name itself, and
            // still works, unguarded, if a later release of Kafka has moved the default factory.
        }
    }

    @Override
    public void configure(Map<String, ?> configs) {
        Class<?> type = (Class<?>) Objects.requireNonNull(configs.get(DELEGATE_KEY));
        try {
            SslEngineFactory next =
                    type.asSubclass(SslEngineFactory.class).getConstructor().newInstance();
            next.configure(configs);
            delegate = next;
        } catch (ReflectiveOperationException e) {
            throw new KafkaException("Could not create the " + FACTORY_KEY + " " + type.getName(), e);
        }
        settings = new HashMap<>(configs);
    }

    /**
     * Replaces Kafka's default factory by a new one if a store has changed and neither file is cut off. That factory can notice a changed
     * store, but only brokers ask it.
     */
    private void reloadStoresIfChanged() {
        try {
            if (delegate.getClass().getName().equals(KAFKA_DEFAULT_FACTORY)
                    && delegate.shouldBeRebuilt(settings)
                    && !isCutOff("ssl.keystore.location")
                    && !isCutOff("ssl.truststore.location")) {
                configure(settings);
            }
        } catch (IOException | RuntimeException _) {
            // The file may be half written. The previous stores stay in use, and the next connection tries again.
        }
    }

    /**
     * Whether the file at this key ends inside a PEM block, as while it is written. Kafka would load it up to its last whole certificate.
     */
    private boolean isCutOff(String key) throws IOException {
        String text = settings.get(key) instanceof String file
                ? Files.readString(Path.of(file), StandardCharsets.ISO_8859_1)
                : "";
        return text.lastIndexOf("-----BEGIN") > text.lastIndexOf("-----END");
    }

    @Override
    public SSLEngine createClientSslEngine(String host, int port, String identification) {
        reloadStoresIfChanged();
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
