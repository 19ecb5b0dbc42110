// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.error.OperationInterruptedException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/**
 * The client of something that polls a cluster for a long time. Each new client logs its settings, and each poll waits for
 * its timeout. So once a poll has failed and every bootstrap address refuses connections, there is no client until one of
 * them accepts again. Not thread-safe.
 */
public final class PollingAdmin {

    private final String purpose;
    private final Supplier<Map<String, Object>> configs;
    private final Duration callTimeout;
    private @Nullable Admin admin;
    private @Nullable RuntimeException outage;

    /** The configs are asked for anew for each client, because the addresses may change. */
    public PollingAdmin(String purpose, Supplier<Map<String, Object>> configs, Duration callTimeout) {
        this.purpose = purpose;
        this.configs = configs;
        this.callTimeout = callTimeout;
    }

    /** The client, which is created if there is none. */
    public Admin get() {
        Admin current = admin;
        if (current == null) {
            current =
                    KafkaClients.admin(purpose, ClientSettings.of(configs.get()).forPolling(callTimeout));
            admin = current;
        }
        return current;
    }

    /** Runs a read that throws if no broker responds. While every address refuses connections, it repeats that failure at once. */
    public <T> T poll(Function<Admin, T> read) {
        RuntimeException last = outage;
        if (last != null && isRefusedEverywhere()) {
            throw last;
        }
        outage = null;
        try {
            return read.apply(get());
        } catch (OperationInterruptedException e) {
            throw e;
        } catch (RuntimeException e) {
            // A client may be connected to brokers that are not among the bootstrap addresses.
            if ((admin == null || !AdminClients.isConnected(admin)) && isRefusedEverywhere()) {
                outage = e;
                close(Duration.ZERO);
            }
            throw e;
        }
    }

    /** Whether a bootstrap server answers a first request or TLS handshake within the call timeout. */
    public boolean responds() {
        return BootstrapCheck.withTlsHello(KafkaClients.resolved(KafkaClients.shareable(configs.get())), callTimeout)
                .isUsable();
    }

    /** In doubt it is not, and the client finds out. */
    private boolean isRefusedEverywhere() {
        return BootstrapCheck.of(KafkaClients.resolved(KafkaClients.shareable(configs.get())), BootstrapCheck.BRIEF)
                .isOnly(BootstrapCheck.Answer.REFUSED, BootstrapCheck.Answer.UNKNOWN_HOST);
    }

    /** Whether the client renews an OAuth token by itself, with the settings that a new one would get from the config providers. */
    public boolean renewsItsToken() {
        return admin != null
                && AdminConnection.of(admin)
                        .filter(own -> own.usesTokens() && !own.hasNewSettings())
                        .isPresent();
    }

    /** Closes the client. The next use creates another, which looks up the addresses again. */
    public void close(Duration atMost) {
        Admin current = admin;
        admin = null;
        if (current != null) {
            current.close(atMost);
        }
    }
}
