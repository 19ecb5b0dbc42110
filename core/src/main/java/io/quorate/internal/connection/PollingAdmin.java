// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.OpenSockets;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;

/**
 * Holds the {@code Admin} of the health monitor or the broker probe, which poll a cluster for a long time. It creates the client on first
 * use, and drops it while the cluster is down. Not thread-safe.
 *
 * <p>In an outage, each poll would wait for its whole timeout, and each new client would log its settings. So once a poll has failed and
 * every bootstrap address refuses connections (or has an unknown host), the client is closed. Further polls fail at once, without a client,
 * until an address no longer refuses.
 */
public final class PollingAdmin {

    private final String purpose;
    private final Supplier<Map<String, Object>> configs;
    private final Duration callTimeout;
    private @Nullable Admin admin;
    /**
     * The failure of the poll after which the client was dropped; null outside an outage. Later polls throw this same object, by which the
     * monitor recognizes that the outage goes on.
     */
    private @Nullable RuntimeException outageFailure;

    /** The configs are asked for anew for each client, because the addresses may change. */
    public PollingAdmin(String purpose, Supplier<Map<String, Object>> configs, Duration callTimeout) {
        this.purpose = purpose;
        this.configs = configs;
        this.callTimeout = callTimeout;
    }

    /** The client, which is created if there is none, even during an outage. */
    public Admin getOrCreate() {
        Admin current = admin;
        if (current == null) {
            current = KafkaClients.createAdmin(
                    purpose, ClientSettings.of(configs.get()).forPolling(callTimeout));
            admin = current;
        }
        return current;
    }

    /** Runs a read, which must throw if no broker responds. During an outage, it throws the earlier failure again instead. */
    public <T> T poll(Function<Admin, T> read) {
        RuntimeException last = outageFailure;
        if (last != null && isRefusedEverywhere()) {
            throw last;
        }
        outageFailure = null;
        try {
            return read.apply(getOrCreate());
        } catch (OperationInterruptedException e) {
            throw e;
        } catch (RuntimeException e) {
            // Refusing addresses alone do not show an outage: the client may be connected to brokers that are not among
            // the bootstrap addresses.
            if ((admin == null || !OpenSockets.isConnected(admin)) && isRefusedEverywhere()) {
                outageFailure = e;
                close(Duration.ZERO);
            }
            throw e;
        }
    }

    /** Whether a bootstrap server answers a first request or TLS handshake within the call timeout. It needs no client and no login. */
    public boolean anyBootstrapServerResponds() {
        return BootstrapCheck.runWithTlsHello(
                        KafkaClients.resolveAndCheck(KafkaClients.withoutApplicationKeys(configs.get())), callTimeout)
                .isUsable();
    }

    /**
     * Whether every bootstrap address refuses connections or has an unknown host. A silent address makes it false, so that a client tries.
     */
    private boolean isRefusedEverywhere() {
        return BootstrapCheck.run(
                        KafkaClients.resolveAndCheck(KafkaClients.withoutApplicationKeys(configs.get())),
                        BootstrapCheck.BRIEF_LIMIT)
                .allAnswersAreAmong(BootstrapCheck.Answer.REFUSED, BootstrapCheck.Answer.UNKNOWN_HOST);
    }

    /**
     * Whether there is a client that renews an OAuth token by itself, and the config providers have no new settings. Replacing that client
     * after a failed login would gain nothing.
     */
    public boolean renewsItsToken() {
        return admin != null
                && AdminConnection.of(admin)
                        .filter(connection -> connection.usesOAuthTokens() && !connection.hasNewSettings())
                        .isPresent();
    }

    /** Whether there is a client in a {@link LoginBackoff}, which a new client would know nothing of. */
    public boolean isInLoginBackoff() {
        return admin != null
                && AdminConnection.of(admin)
                        .filter(connection -> connection.context.loginBackoff.isRunning())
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
