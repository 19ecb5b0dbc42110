// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.cluster.Gap;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.LibraryConnection;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.ConnectionDiagnosis;
import io.quorate.observe.ConnectionProblem;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.jspecify.annotations.Nullable;

/**
 * Explains why the clients of one connection fail, where Kafka reports only a timeout or a failed login. It runs a
 * {@link ConnectionDiagnosis} on a background thread when a call asks for one, and adds the finding to the call's error or gap.
 *
 * <p>{@link #attachTo} puts an instance into the client settings, where every client of the connection finds it through its
 * {@link ClientContext}. A diagnosis opens connections and logs in, so all calls that fail at about the same time share one. Thread-safe.
 */
public final class Diagnoses implements Diagnoser {
    /** How long the diagnosis waits for an address to answer. It is short, because a failed call has already waited for its own timeout. */
    private static final Duration ADDRESS_TIMEOUT = Duration.ofSeconds(3);

    private final Map<String, ?> settings;
    private @Nullable FutureTask<ConnectionDiagnosis> latestDiagnosis;
    private volatile long latestEndedAtNanos;

    private Diagnoses(Map<String, ?> settings) {
        this.settings = ClientContext.of(settings).addTo(settings);
    }

    /** Returns the instance that is attached to the settings, or else a new one, which is not attached. */
    public static Diagnoses of(Map<String, ?> settings) {
        return ClientContext.of(settings).diagnoser() instanceof Diagnoses attached
                ? attached
                : new Diagnoses(settings);
    }

    /** Returns a copy of the settings whose clients explain their failures, and are created with this thread's class loader. */
    public static Map<String, Object> attachTo(Map<String, ?> settings) {
        return new ClientContext(new Diagnoses(settings)).addTo(settings);
    }

    @Override
    public Optional<Fault> diagnose(Duration maxAge, Duration wait) {
        return awaitFailedDiagnosis(maxAge, wait)
                .map(diagnosis -> new Fault(
                        summaryAndRemedy(diagnosis),
                        diagnosis.isDefinite(),
                        diagnosis.hasWorkingBootstrapServer(),
                        message -> toKafkaException(diagnosis.problem().orElseThrow(), message)));
    }

    /**
     * Adds the diagnosis to a gap that has none yet, for example because the client could not be created. Returns the gap unchanged if the
     * diagnosis finds no problem in time.
     */
    public Gap explain(Gap gap) {
        return gap.diagnosis().isPresent()
                ? gap
                : awaitFailedDiagnosis(gap)
                        .map(diagnosis -> gap.withDiagnosis(Optional.of(summaryAndRemedy(diagnosis))))
                        .orElse(gap);
    }

    /** Runs the call. If it cannot observe the cluster and the diagnosis finds a problem, adds the whole diagnosis to its exception. */
    public <T> T callWithDiagnosis(Supplier<T> call) {
        try {
            return call.get();
        } catch (ClusterObservationException e) {
            throw awaitFailedDiagnosis(e.gap()).map(e::withDiagnosis).orElse(e);
        }
    }

    /** Waits for a diagnosis that explains the gap. Starts none if the gap only says that the client was closed. */
    private Optional<ConnectionDiagnosis> awaitFailedDiagnosis(Gap gap) {
        return AdminErrors.isClientClosed(gap)
                ? Optional.empty()
                : awaitFailedDiagnosis(
                        ClientContext.DIAGNOSIS_MAX_AGE, LibraryConnection.DIAGNOSIS_WAIT.multipliedBy(2));
    }

    /** Waits for a recent diagnosis, and returns it if it found a problem. Empty if it found none, threw, or took longer than the wait. */
    private Optional<ConnectionDiagnosis> awaitFailedDiagnosis(Duration maxAge, Duration wait) {
        try {
            return Optional.of(recentOrNewDiagnosis(maxAge).get(wait.toMillis(), TimeUnit.MILLISECONDS))
                    .filter(diagnosis -> !diagnosis.isSuccess());
        } catch (TimeoutException | ExecutionException _) {
            return Optional.empty(); // the call keeps Kafka's own error
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /** Returns the diagnosis that is running or that ended less than {@code maxAge} ago, or else starts a new one. */
    private synchronized FutureTask<ConnectionDiagnosis> recentOrNewDiagnosis(Duration maxAge) {
        FutureTask<ConnectionDiagnosis> task = latestDiagnosis;
        if (task == null || (task.isDone() && Time.system().nanos() - latestEndedAtNanos >= maxAge.toNanos())) {
            task = new FutureTask<>(() -> {
                try {
                    return ConnectionDiagnosis.of(settings, ADDRESS_TIMEOUT);
                } finally {
                    latestEndedAtNanos = Time.system().nanos();
                }
            });
            latestDiagnosis = task;
            Thread thread = new Thread(task, "quorate-diagnosis");
            thread.setDaemon(true);
            thread.start();
        }
        return task;
    }

    private static Gap.Diagnosis summaryAndRemedy(ConnectionDiagnosis diagnosis) {
        return new Gap.Diagnosis(diagnosis.summary(), diagnosis.remedy());
    }

    /** Returns the kind of exception with which Kafka's client would fail for this problem: an authentication error, or else a timeout. */
    private static Throwable toKafkaException(ConnectionProblem problem, String message) {
        return switch (problem) {
            case LOGIN_FAILED, SASL_NOT_ENABLED -> new SaslAuthenticationException(message);
            case MECHANISM_NOT_ENABLED -> new UnsupportedSaslMechanismException(message);
            case CERTIFICATE_EXPIRED, CERTIFICATE_FOR_OTHER_HOST, CERTIFICATE_UNTRUSTED ->
                new SslAuthenticationException(message);
            case TLS_MISMATCH, CLIENT_CERTIFICATE_REQUIRED -> new SslAuthenticationException(message);
            default -> new org.apache.kafka.common.errors.TimeoutException(message);
        };
    }
}
