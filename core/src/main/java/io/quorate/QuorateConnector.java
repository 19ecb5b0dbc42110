// SPDX-License-Identifier: Apache-2.0
package io.quorate;

import static java.util.Objects.requireNonNull;

import io.quorate.internal.connection.ClientContext;
import io.quorate.internal.connection.ClientSettings;
import io.quorate.internal.connection.Diagnoses;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.unit.Durations;
import io.quorate.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/**
 * Creates a {@link Quorate} connection, with a timeout, a clock or an assumption other than the default. Not thread-safe.
 *
 * <pre>{@code
 * Quorate.connector().callTimeout(Duration.ofSeconds(30)).connect("kafka-1:9093", Path.of("client.properties"))
 * }</pre>
 */
public final class QuorateConnector {
    private @Nullable Duration callTimeout;
    private Time time = Time.system();
    private boolean assumeVisible;

    QuorateConnector() {}

    /**
     * Sets the timeout of a single call to the cluster. Defaults to {@code default.api.timeout.ms} from the client settings. If that
     * setting is absent, the default is 10 s or twice {@code request.timeout.ms}, whichever is longer. With {@link #using}, it is 10 s.
     *
     * @param timeout the timeout; must be positive
     * @return this connector
     * @throws IllegalArgumentException if the timeout is not positive
     */
    public QuorateConnector callTimeout(Duration timeout) {
        this.callTimeout = Durations.requirePositive("callTimeout", timeout);
        return this;
    }

    /**
     * Sets the clock, for tests. The default is {@link Time#system()}.
     *
     * @param clock the clock
     * @return this connector
     */
    public QuorateConnector time(Time clock) {
        this.time = requireNonNull(clock, "clock");
        return this;
    }

    /**
     * Tells Quorate to assume that the principal may describe every topic. Quorate cannot verify this permission if the principal lacks
     * DESCRIBE on the cluster, or if the cluster reports neither log dirs nor ACLs. By default, Quorate then refuses operations that
     * could harm a topic that the principal cannot see. Even with this setting, Quorate refuses those operations if it finds evidence
     * of a hidden topic.
     *
     * @return this connector
     */
    public QuorateConnector assumeAllTopicsVisible() {
        this.assumeVisible = true;
        return this;
    }

    /**
     * Connects as {@link Quorate#connect(String)} does.
     *
     * @param bootstrapServers {@code HOST:PORT}, or a comma-separated list of them
     * @return the connection, which the caller closes
     */
    public Quorate connect(String bootstrapServers) {
        return connect(Map.of(ClientSettings.BOOTSTRAP, requireNonNull(bootstrapServers, "bootstrapServers")));
    }

    /**
     * Connects as {@link Quorate#connect(Map)} does.
     *
     * @param settings Kafka client settings, with {@code bootstrap.servers}
     * @return the connection, which the caller closes
     */
    public Quorate connect(Map<String, ?> settings) {
        Map<String, Object> diagnosed = Diagnoses.attachTo(settings);
        return ClientContext.of(diagnosed).withClassLoader(() -> open(diagnosed));
    }

    private Quorate open(Map<String, Object> settings) {
        ClientSettings clients = new ClientSettings(settings);
        Duration timeout = callTimeout == null ? clients.callTimeout(FeatureContext.DEFAULT_CALL_TIMEOUT) : callTimeout;
        Admin admin = ClientSettings.createOrThrowIllegalArgument(() -> clients.createAdmin("admin", timeout));
        try {
            return new Quorate(new FeatureContext(admin, timeout, time, assumeVisible), settings);
        } catch (RuntimeException e) {
            admin.close(Duration.ZERO);
            throw e;
        }
    }

    /**
     * Connects as {@link Quorate#connect(Properties)} does.
     *
     * @param settings Kafka client settings, with {@code bootstrap.servers}
     * @return the connection, which the caller closes
     */
    public Quorate connect(Properties settings) {
        return connect(CommandConfig.of(settings));
    }

    /**
     * Connects as {@link Quorate#connect(Path)} does.
     *
     * @param commandConfig a properties file with client settings, including {@code bootstrap.servers}
     * @return the connection, which the caller closes
     */
    public Quorate connect(Path commandConfig) {
        return connect(CommandConfig.read(commandConfig));
    }

    /**
     * Connects as {@link Quorate#connect(String, Path)} does.
     *
     * @param bootstrapServers the bootstrap servers, which override those in the file
     * @param commandConfig a properties file with client settings
     * @return the connection, which the caller closes
     */
    public Quorate connect(String bootstrapServers, Path commandConfig) {
        Map<String, Object> settings = new HashMap<>(CommandConfig.read(commandConfig));
        settings.put(ClientSettings.BOOTSTRAP, requireNonNull(bootstrapServers, "bootstrapServers"));
        return connect(settings);
    }

    /**
     * Uses an existing client, as {@link Quorate#using} does.
     *
     * @param admin a client of the cluster; you close it when you are done
     * @return the instance
     */
    public Quorate using(Admin admin) {
        Duration timeout = callTimeout == null ? FeatureContext.DEFAULT_CALL_TIMEOUT : callTimeout;
        return new Quorate(new FeatureContext(admin, timeout, time, assumeVisible), null);
    }
}
