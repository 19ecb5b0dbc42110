// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.cluster.Endpoint;
import io.quorate.internal.admin.ClusterPin;
import io.quorate.internal.admin.DiagnosisMark;
import io.quorate.internal.admin.LibraryConnection;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * What all Kafka clients that are created from the same settings share: the class loader to create them with, the {@link Diagnoser} that
 * explains their failures, their {@link LoginBackoff}, and the bootstrap addresses to leave out. Thread-safe.
 *
 * <p>An entry point such as {@code Quorate.connect} adds the context to the settings as an entry, because settings pass through public
 * methods as a map. {@link KafkaClients} removes the entry before it creates a client. Without a context, a failure to connect stays a
 * timeout that names neither address nor cause.
 */
public final class ClientContext {
    /** The age up to which a diagnosis is reused to explain further failures. */
    public static final Duration DIAGNOSIS_MAX_AGE = Duration.ofSeconds(10);

    private static final Duration ANY_AGE = Duration.ofNanos(Long.MAX_VALUE);

    private static final String SETTINGS_KEY = ClientContext.class.getName();

    final LoginBackoff loginBackoff = new LoginBackoff(Time.system());

    private final ClassLoader loader = usableLoader();
    private final Set<Endpoint> avoidedAddresses = ConcurrentHashMap.newKeySet();
    private final Diagnoser diagnoser;

    /** Captures the context class loader of this thread, or the library's own if that one does not see kafka-clients. */
    public ClientContext(Diagnoser diagnoser) {
        this.diagnoser = diagnoser;
    }

    /** The context in the settings, or else a new one without a diagnosis. */
    public static ClientContext of(Map<String, ?> settings) {
        return settings.get(SETTINGS_KEY) instanceof ClientContext context
                ? context
                : new ClientContext(Diagnoser.NONE);
    }

    /** A copy of the settings with this context. */
    public Map<String, Object> addTo(Map<String, ?> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put(SETTINGS_KEY, this);
        return all;
    }

    /** Pins all clients of this context to one cluster. It sends no request. */
    public ClusterPin pin(String clusterId) {
        return ClusterPin.register(this, clusterId);
    }

    public Diagnoser diagnoser() {
        return diagnoser;
    }

    /**
     * Runs the work with the captured class loader as the thread's context class loader, with which Kafka loads login modules, config
     * providers and some of its own classes.
     */
    public <T> T withClassLoader(Supplier<T> work) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        if (loader.equals(before)) {
            return work.get();
        }
        thread.setContextClassLoader(loader);
        try {
            return work.get();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /**
     * The thread's context class loader if it loads the same kafka-clients as the library, and otherwise the library's own. In an
     * executable jar, the threads of the common pool have a class loader that sees no library.
     */
    private static ClassLoader usableLoader() {
        ClassLoader current = Thread.currentThread().getContextClassLoader();
        ClassLoader libraryLoader = ClientContext.class.getClassLoader();
        try {
            return Class.forName(Admin.class.getName(), false, current).equals(Admin.class) ? current : libraryLoader;
        } catch (ClassNotFoundException _) {
            return libraryLoader;
        }
    }

    /** Replaces the addresses to leave out by those that answered in another protocol in the latest {@link BootstrapCheck}. */
    void setAvoidedAddresses(Set<Endpoint> addresses) {
        avoidedAddresses.addAll(addresses);
        avoidedAddresses.retainAll(addresses);
    }

    /**
     * Prepares the settings of a new client in place: removes the entry of this context, and removes the bootstrap addresses with another
     * protocol, unless no address would remain.
     */
    void removeContextAndAvoidedAddresses(Map<String, Object> clientSettings, Map<String, Object> resolved) {
        clientSettings.remove(SETTINGS_KEY);
        List<Endpoint> all = BootstrapAddresses.validAddressesIn(resolved);
        List<String> kept = all.stream()
                .filter(one -> !avoidedAddresses.contains(one))
                .map(BootstrapAddresses::format)
                .toList();
        if (!kept.isEmpty() && kept.size() < all.size()) {
            clientSettings.put(BootstrapAddresses.bootstrapKey(resolved), String.join(",", kept));
        }
    }

    /**
     * Adds the diagnosis to the message of an error that means that no broker was reached, such as a timeout or a failed login. It waits up
     * to five seconds for the diagnosis, and keeps the error's type and cause. Any other error is returned as it is, and so is one that
     * already has a diagnosis. A rejected login that no bootstrap server accepts in the diagnosis begins the {@link LoginBackoff}.
     */
    public KafkaException explain(KafkaException error) {
        return explain(error, LibraryConnection.DIAGNOSIS_WAIT);
    }

    KafkaException explain(KafkaException error, Duration wait) {
        String message = String.valueOf(error.getMessage());
        boolean reachedNoBroker = error instanceof TimeoutException
                || error instanceof SaslAuthenticationException
                || error instanceof SslAuthenticationException
                || error instanceof UnsupportedSaslMechanismException
                // Only the listener of a controller lacks the Metadata API.
                || (error instanceof UnsupportedVersionException && message.endsWith("support METADATA"));
        if (!reachedNoBroker || DiagnosisMark.find(error).isPresent()) {
            return error;
        }
        // A client that is still connected loses its sessions one by one. A new diagnosis for each would log in at
        // every bootstrap server.
        boolean isKnownRejection = error instanceof SaslAuthenticationException && loginBackoff.isRunning();
        Diagnoser.Fault fault = diagnoser
                .diagnose(isKnownRejection ? ANY_AGE : DIAGNOSIS_MAX_AGE, wait)
                .orElse(null);
        if (fault == null) {
            return error;
        }
        Supplier<KafkaException> explained =
                () -> DiagnosisMark.addTo(withMessage(error, fault.diagnosis().addTo(message)), fault.diagnosis());
        if (error instanceof SaslAuthenticationException
                && !fault.hasWorkingBootstrapServer()
                && fault.error().apply(message) instanceof SaslAuthenticationException) {
            loginBackoff.begin(explained);
        }
        return explained.get();
    }

    private static KafkaException withMessage(KafkaException error, String message) {
        if (error instanceof TimeoutException) {
            return new TimeoutException(message, error.getCause());
        }
        if (error instanceof UnsupportedSaslMechanismException) {
            return new UnsupportedSaslMechanismException(message, error.getCause());
        }
        if (error instanceof UnsupportedVersionException) {
            return new UnsupportedVersionException(message, error.getCause());
        }
        return error instanceof SaslAuthenticationException
                ? new SaslAuthenticationException(message, error.getCause())
                : new SslAuthenticationException(message, error.getCause());
    }
}
