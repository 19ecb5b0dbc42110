// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ClusterPin;
import io.quorate.internal.client.ClientFeature;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ForwardingAdmin;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Creates every Kafka client of the library, and keeps it apart from the application's clients in the same JVM. The settings may be those
 * of an application, so the keys that identify its clients or hook into them are left out; otherwise our client could join the
 * application's group or fence its transactions. All other keys are passed on, because callback handlers and config providers have their
 * own.
 *
 * <p>A stated {@code client.id} is kept, because quotas match it. Such a client has no MBeans, which would replace those of the application
 * (see {@link AppInfoGuard}). Without a stated id, a client is named {@code quorate-PURPOSE-NUMBER}.
 *
 * <p>An interrupt never makes the {@code close} of a consumer or producer throw, and stays set.
 *
 * <p>A failure is a {@code KafkaException} that gives the reason and quotes no password. {@link ClientSettings} chooses the timeouts.
 */
public final class KafkaClients {
    private static final String CLIENT_ID = "client.id";
    private static final String REPORTERS = "metric.reporters";
    private static final String TRANSACTIONAL_ID = "transactional.id";
    private static final AtomicLong CLIENT_COUNTER = new AtomicLong();
    private static final Set<String> APPLICATION_ONLY_KEYS = Set.of(
            "group.id",
            "group.instance.id",
            "group.protocol",
            "group.remote.assignor",
            "partition.assignment.strategy",
            "share.acknowledgement.mode",
            "share.acquire.mode",
            TRANSACTIONAL_ID,
            "transaction.two.phase.commit.enable",
            "interceptor.classes",
            "key.serializer",
            "value.serializer",
            "key.deserializer",
            "value.deserializer");

    private KafkaClients() {}

    /** Returns the proxy of a new {@link AdminConnection}, which creates Kafka's clients as it needs them. The caller closes it. */
    public static Admin createAdmin(String purpose, Map<String, ?> settings) {
        ClientContext context = ClientContext.of(settings);
        Map<String, Object> given = context.addTo(withoutApplicationKeys(settings));
        return new AdminConnection(
                        context,
                        () -> resolveAndCheck(given),
                        new ProvidedAddresses(given),
                        adminFactory(purpose, given))
                .asAdmin();
    }

    private static Function<Map<String, Object>, Admin> adminFactory(String purpose, Map<String, Object> given) {
        return overrides -> {
            Map<String, Object> clientSettings = new HashMap<>(given);
            clientSettings.putAll(overrides);
            return create(purpose, clientSettings, AppInfoGuardedAdmin::new);
        };
    }

    /**
     * Throws the rejected login while a {@link LoginBackoff} forbids new clients with these settings. It is for code that creates a
     * producer or consumer again and again, and may take up to five seconds for a test login.
     */
    public static void requireNoLoginBackoff(Map<String, ?> settings) {
        LoginBackoff backoff = ClientContext.of(settings).loginBackoff;
        if (backoff.isRunning()) {
            Map<String, Object> given = ClientSettings.of(settings).forAdmin(TestLogins.TIMEOUT);
            TestLogins.rejectionOfNewClient(
                            backoff, () -> resolveAndCheck(given), adminFactory("login", given), TestLogins.TIMEOUT)
                    .ifPresent(rejection -> {
                        throw rejection;
                    });
        }
    }

    /**
     * Sends a record and waits for its acknowledgement, but only until the producer has failed two logins, or has failed to renew a session,
     * which shows that a broker has stopped accepting the login. It would otherwise repeat them for its whole delivery timeout. The caller
     * must then close the producer, which still holds the record.
     */
    public static <T> RecordMetadata sendUnlessLoginFails(Producer<T, T> producer, ProducerRecord<T, T> record)
            throws ExecutionException, InterruptedException {
        LongSupplier failedLogins = WatchedAdmin.failedLogins(producer.metrics());
        long failedBefore = failedLogins.getAsLong();
        LongSupplier failedRenewals = WatchedAdmin.metric(producer.metrics(), "failed-reauthentication-total");
        long failedRenewalsBefore = failedRenewals.getAsLong();
        Future<RecordMetadata> sent = producer.send(record);
        while (true) {
            try {
                return sent.get(WatchedAdmin.FAILED_LOGIN_POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException _) {
                long failed = failedLogins.getAsLong() - failedBefore;
                if (failed >= WatchedAdmin.FAILED_LOGINS_UNTIL_GIVING_UP
                        || failedRenewals.getAsLong() > failedRenewalsBefore) {
                    throw WatchedAdmin.rejectedLogin();
                }
            }
        }
    }

    public static <T> Consumer<T, T> createConsumer(String purpose, Map<String, ?> settings, Deserializer<T> format) {
        return create(
                purpose, settings, (clientSettings, guard) -> new KafkaConsumer<T, T>(clientSettings, format, format) {
                    @Override
                    public void close() {
                        closeDespiteInterrupt(guard, _ -> super.close());
                    }

                    @Override
                    public void close(CloseOptions options) {
                        ClientFeature.CLOSE_OPTIONS.require();
                        closeDespiteInterrupt(guard, _ -> super.close(options));
                    }

                    @Override
                    @SuppressWarnings("deprecation") // clients before 4.1 have no CloseOptions
                    public void close(Duration timeout) {
                        closeDespiteInterrupt(guard, _ -> super.close(timeout));
                    }
                });
    }

    public static <T> Producer<T, T> createProducer(String purpose, Map<String, ?> settings, Serializer<T> format) {
        return create(
                purpose,
                settings,
                (clientSettings, guard) ->
                        new PinnedProducer<>(clientSettings, format, guard, ClientContext.of(settings)));
    }

    public static <T> Producer<T, T> createTransactionalProducer(
            String purpose, Map<String, ?> settings, Serializer<T> format, String transactionalId) {
        return create(purpose, settings, (clientSettings, guard) -> {
            clientSettings.put(TRANSACTIONAL_ID, transactionalId);
            clientSettings.put("enable.idempotence", true);
            return new PinnedProducer<>(clientSettings, format, guard, ClientContext.of(settings));
        });
    }

    /**
     * Closes a consumer or producer completely, whenever the thread is interrupted, and leaves the interrupt flag set. Kafka's
     * {@code close} would throw, which costs the caller the result of its finished work. So the flag is cleared for the call, and the call
     * is repeated if an interrupt ends it. A consumer is closed by then. A producer waits again for its thread, which runs the callbacks of
     * unsent records.
     */
    private static void closeDespiteInterrupt(AppInfoGuard guard, Closing closing) {
        guard.closeGuarded(() -> {
            boolean interrupted = false;
            try {
                while (true) {
                    interrupted |= Thread.interrupted();
                    try {
                        closing.close(interrupted);
                        return;
                    } catch (KafkaException e) {
                        // Kafka wraps the interrupt of a plug-in's close.
                        if (AdminErrors.causeChain(e).noneMatch(InterruptException.class::isInstance)) {
                            throw e;
                        }
                        interrupted = true;
                    }
                }
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        });
    }

    /** Kafka's {@code close}. After an interrupt, a producer no longer waits for its records to be sent. */
    private interface Closing {
        void close(boolean interrupted);
    }

    /** Runs other code that hands the settings to Kafka, so that it fails as the creation of a client does. */
    public static <T> T runAndExplainFailure(Map<String, ?> settings, Supplier<T> use) {
        return ClientFailures.runAndExplainFailure(resolveAndCheck(withoutApplicationKeys(settings)), use);
    }

    /** A copy without the keys that only the application's clients may have, and without null values. */
    static Map<String, Object> withoutApplicationKeys(Map<String, ?> settings) {
        Map<String, Object> clientSettings = new HashMap<>(settings);
        clientSettings
                .entrySet()
                .removeIf(entry -> entry.getValue() == null || APPLICATION_ONLY_KEYS.contains(entry.getKey()));
        return clientSettings;
    }

    /**
     * Asks the config providers, and returns the settings with their variables filled in. Throws if a provider fails, or if an address or a
     * store location may hold a secret, which Kafka would log.
     */
    static Map<String, Object> resolveAndCheck(Map<String, Object> settings) {
        Map<String, Object> resolved = ClientFailures.runAndExplainFailure(
                settings, () -> new AbstractConfig(new ConfigDef(), settings, false).originals());
        ClientFailures.refuseCredentialsInAddresses(resolved);
        ClientFailures.keyWithContentInsteadOfPath(resolved).ifPresent(key -> {
            throw new ConfigException(
                    "Cannot connect: " + key + ClientFailures.NOT_A_PATH + " " + ClientFailures.GIVE_A_PATH);
        });
        return resolved;
    }

    /**
     * The steps that all kinds of client share. The constructor gets settings that still have their variables, which Kafka fills in itself,
     * and the guard that the client must use when it closes.
     */
    private static <T> T create(
            String purpose, Map<String, ?> settings, BiFunction<Map<String, Object>, AppInfoGuard, T> constructor) {
        Map<String, Object> clientSettings = withoutApplicationKeys(settings);
        Map<String, Object> resolved = resolveAndCheck(clientSettings);
        String statedClientId = resolved.getOrDefault(CLIENT_ID, "").toString().trim();
        clientSettings.put(
                CLIENT_ID,
                statedClientId.isEmpty()
                        ? "quorate-" + purpose + "-" + CLIENT_COUNTER.incrementAndGet()
                        : statedClientId);
        ClientContext.of(clientSettings).removeContextAndAvoidedAddresses(clientSettings, resolved);
        AppInfoGuard guard = new AppInfoGuard(statedClientId);
        return ClientFailures.runAndExplainFailure(resolved, () -> {
            if (!statedClientId.isEmpty()) {
                clientSettings.put(REPORTERS, withoutJmx(resolved.getOrDefault(REPORTERS, "")));
                // Clients before 4.0 add the reporter by themselves.
                clientSettings.put("auto.include.jmx.reporter", false);
            }
            if (BootstrapCheck.usesTls(resolved)) {
                GuardedSslEngineFactory.install(clientSettings, resolved);
            }
            return guard.runGuarded(() -> constructor.apply(clientSettings, guard));
        });
    }

    private static List<?> withoutJmx(Object reporters) {
        List<?> kept = new ArrayList<>((List<?>) ConfigDef.parseType(REPORTERS, reporters, ConfigDef.Type.LIST));
        kept.removeIf(Set.<Object>of(JmxReporter.class, JmxReporter.class.getName())::contains);
        return kept;
    }

    /**
     * Kafka's {@code Admin} with a guarded {@code close}. An {@code Admin} removes the app-info MBean on its own thread, so the
     * {@link AppInfoGuard} must watch until that thread has ended, which may be after {@code close} has returned.
     */
    private static final class AppInfoGuardedAdmin extends ForwardingAdmin {
        private final AppInfoGuard guard;

        AppInfoGuardedAdmin(Map<String, Object> configs, AppInfoGuard guard) {
            super(configs);
            this.guard = guard;
        }

        @Override
        public void close(Duration timeout) {
            Runnable stopWatching = guard.startWatching();
            long start = Time.system().nanos();
            super.close(timeout);
            // With a timeout of zero, Admin waits for its thread without a limit.
            long limit = timeout.toMillis();
            boolean timedOut =
                    limit > 0 && Duration.ofNanos(Time.system().nanos() - start).toMillis() >= limit;
            if (!guard.isNeeded() || !(timedOut || Thread.currentThread().isInterrupted())) {
                // There is no shared MBean, or close() has waited for the end of the Admin's thread.
                stopWatching.run();
                return;
            }
            // The Admin's thread may still be running, and removes the MBean when it ends.
            Thread waiting = new Thread(
                    () -> {
                        super.close(Duration.ZERO);
                        stopWatching.run();
                    },
                    "quorate-admin-close");
            waiting.setDaemon(true);
            waiting.start();
        }
    }

    /**
     * The library's producer. It closes itself when its metadata comes from another cluster than a {@link ClusterPin} names, before it sends
     * anything to that cluster's leaders. Later calls throw the pin's refusal. It closes under an {@link AppInfoGuard}.
     */
    private static final class PinnedProducer<T> extends KafkaProducer<T, T> {
        private final AppInfoGuard guard;
        private final PinningSerializer<T> listener;

        PinnedProducer(Map<String, Object> settings, Serializer<T> format, AppInfoGuard guard, ClientContext context) {
            this(settings, format, guard, new PinningSerializer<>(format, context));
        }

        private PinnedProducer(
                Map<String, Object> settings, Serializer<T> format, AppInfoGuard guard, PinningSerializer<T> listener) {
            super(settings, listener, format);
            this.guard = guard;
            this.listener = listener;
            listener.onRefusal(() -> close(Duration.ZERO));
        }

        @Override
        public Future<RecordMetadata> send(ProducerRecord<T, T> record, @Nullable Callback callback) {
            listener.throwIfRefused();
            try {
                return super.send(record, callback);
            } catch (KafkaException | IllegalStateException e) {
                listener.throwIfRefused();
                throw e;
            }
        }

        @Override
        public List<PartitionInfo> partitionsFor(String topic) {
            listener.throwIfRefused();
            return super.partitionsFor(topic);
        }

        @Override
        public void initTransactions() {
            listener.throwIfRefused();
            super.initTransactions();
        }

        @Override
        public void beginTransaction() {
            listener.throwIfRefused();
            super.beginTransaction();
        }

        @Override
        public void commitTransaction() {
            listener.throwIfRefused();
            super.commitTransaction();
        }

        @Override
        public void abortTransaction() {
            listener.throwIfRefused();
            super.abortTransaction();
        }

        @Override
        public void close(Duration timeout) {
            closeDespiteInterrupt(guard, interrupted -> super.close(interrupted ? Duration.ZERO : timeout));
        }
    }
}
