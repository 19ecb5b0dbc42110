// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.cluster.Gap;
import io.quorate.internal.DiagnosedGap;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ClientContext;
import io.quorate.internal.admin.Diagnoser;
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

/** The diagnosis of one connection. It opens connections and logs in, so all calls that fail at about the same time share one. Thread-safe. */
public final class Diagnoses implements Diagnoser {
    /** How long an address may be silent. The caller has already waited for its own timeout. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private final Map<String, ?> settings;
    private @Nullable FutureTask<ConnectionDiagnosis> latest;
    private volatile long endedAt;

    private Diagnoses(Map<String, ?> settings) {
        this.settings = ClientContext.of(settings).addTo(settings);
    }

    /** The diagnosis that is attached to the settings, or else a new one. */
    public static Diagnoses of(Map<String, ?> settings) {
        return ClientContext.of(settings).diagnoser() instanceof Diagnoses attached
                ? attached
                : new Diagnoses(settings);
    }

    /** A copy of the settings whose clients explain their failures, and are created with this thread's class loader. */
    public static Map<String, Object> attachTo(Map<String, ?> settings) {
        return new ClientContext(new Diagnoses(settings)).addTo(settings);
    }

    @Override
    public Optional<Fault> fault(Duration maxAge, Duration wait) {
        return failure(maxAge, wait)
                .map(found -> new Fault(
                        text(found),
                        found.isDefinite(),
                        message -> error(found.problem().orElseThrow(), message)));
    }

    /** For a gap that no call has explained, for example because the client could not be created. */
    public Gap explain(Gap gap) {
        return DiagnosedGap.in(gap).isPresent()
                ? gap
                : failure(gap).map(found -> text(found).addTo(gap)).orElse(gap);
    }

    /** Runs the call, and adds the whole report to its exception if it cannot connect. */
    public <T> T around(Supplier<T> call) {
        try {
            return call.get();
        } catch (ClusterObservationException e) {
            throw failure(e.gap()).map(e::withDiagnosis).orElse(e);
        }
    }

    private Optional<ConnectionDiagnosis> failure(Gap gap) {
        return AdminErrors.isClientClosed(gap)
                ? Optional.empty()
                : failure(ClientContext.KEPT, ClientContext.DIAGNOSIS.multipliedBy(2));
    }

    private Optional<ConnectionDiagnosis> failure(Duration maxAge, Duration wait) {
        try {
            return Optional.of(recent(maxAge).get(wait.toMillis(), TimeUnit.MILLISECONDS))
                    .filter(found -> !found.isSuccess());
        } catch (TimeoutException | ExecutionException e) {
            return Optional.empty(); // the call keeps Kafka's own error
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private synchronized FutureTask<ConnectionDiagnosis> recent(Duration maxAge) {
        FutureTask<ConnectionDiagnosis> task = latest;
        if (task == null || (task.isDone() && Time.system().nanos() - endedAt >= maxAge.toNanos())) {
            task = new FutureTask<>(() -> {
                try {
                    return ConnectionDiagnosis.of(settings, PATIENCE);
                } finally {
                    endedAt = Time.system().nanos();
                }
            });
            latest = task;
            Thread thread = new Thread(task, "quorate-diagnosis");
            thread.setDaemon(true);
            thread.start();
        }
        return task;
    }

    private static DiagnosedGap text(ConnectionDiagnosis found) {
        return new DiagnosedGap(found.summary(), found.remedy());
    }

    /** How a call of a running client ends: with a failed login, or else a timeout. */
    private static Throwable error(ConnectionProblem problem, String message) {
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
