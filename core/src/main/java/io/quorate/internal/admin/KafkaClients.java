// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.internal.ClientFeature;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ForwardingAdmin;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;

/**
 * Creates every Kafka client of the library. The settings may be those of an application, so what identifies its clients or hooks
 * into them is left out. All other keys are passed on, because callback handlers and config providers have their own.
 *
 * <p>A stated {@code client.id} is kept, because quotas match it. Such a client has no MBeans, which would replace those of the
 * application. Without one, a client is named {@code quorate-PURPOSE-NUMBER}.
 *
 * <p>A failure is a {@code KafkaException} that gives the reason
 * and quotes no password. {@link ClientSettings} chooses the timeouts.
 */
public final class KafkaClients {
    private static final String CLIENT_ID = "client.id";
    private static final String REPORTERS = "metric.reporters";
    private static final String TRANSACTIONAL_ID = "transactional.id";
    private static final AtomicLong CREATED = new AtomicLong();
    private static final Set<String> OF_APPLICATIONS = Set.of(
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

    public static Admin admin(String purpose, Map<String, ?> settings) {
        ClientContext context = ClientContext.of(settings);
        Map<String, Object> given = context.addTo(shareable(settings));
        return new AdminConnection(context, () -> resolved(given), overrides -> {
                    Map<String, Object> own = new HashMap<>(given);
                    own.putAll(overrides);
                    return create(purpose, own, Owned::new);
                })
                .asAdmin();
    }

    public static <T> Consumer<T, T> consumer(String purpose, Map<String, ?> settings, Deserializer<T> format) {
        return create(purpose, settings, (own, guard) -> new KafkaConsumer<T, T>(own, format, format) {
            @Override
            public void close() {
                guard.close(super::close);
            }

            @Override
            public void close(CloseOptions options) {
                ClientFeature.CLOSE_OPTIONS.require();
                guard.close(() -> super.close(options));
            }

            @Override
            @SuppressWarnings("deprecation") // clients before 4.1 have no CloseOptions
            public void close(Duration timeout) {
                guard.close(() -> super.close(timeout));
            }
        });
    }

    public static <T> Producer<T, T> producer(String purpose, Map<String, ?> settings, Serializer<T> format) {
        return create(purpose, settings, (own, guard) -> guardedProducer(own, format, guard));
    }

    public static <T> Producer<T, T> transactionalProducer(
            String purpose, Map<String, ?> settings, Serializer<T> format, String transactionalId) {
        return create(purpose, settings, (own, guard) -> {
            own.put(TRANSACTIONAL_ID, transactionalId);
            own.put("enable.idempotence", true);
            return guardedProducer(own, format, guard);
        });
    }

    private static <T> Producer<T, T> guardedProducer(
            Map<String, Object> own, Serializer<T> format, AppInfoGuard guard) {
        return new KafkaProducer<>(own, format, format) {
            @Override
            public void close(Duration timeout) {
                guard.close(() -> super.close(timeout));
            }
        };
    }

    /** Runs other code that hands the settings to Kafka, so that it fails as the creation of a client does. */
    public static <T> T explained(Map<String, ?> settings, Supplier<T> use) {
        return ClientFailures.explained(resolved(shareable(settings)), use);
    }

    /** A copy without the keys that only the application's clients may have, and without null values. */
    static Map<String, Object> shareable(Map<String, ?> settings) {
        Map<String, Object> own = new HashMap<>(settings);
        own.entrySet().removeIf(entry -> entry.getValue() == null || OF_APPLICATIONS.contains(entry.getKey()));
        return own;
    }

    /** With the variables of config providers filled in. */
    static Map<String, Object> resolved(Map<String, Object> settings) {
        Map<String, Object> resolved = ClientFailures.explained(
                settings, () -> new AbstractConfig(new ConfigDef(), settings, false).originals());
        ClientFailures.refuseCredentialsInAddresses(resolved);
        ClientFailures.contentInsteadOfPath(resolved).ifPresent(key -> {
            throw new ConfigException(
                    "Cannot connect: " + key + ClientFailures.NOT_A_PATH + " " + ClientFailures.GIVE_A_PATH);
        });
        return resolved;
    }

    private static <T> T create(
            String purpose, Map<String, ?> settings, BiFunction<Map<String, Object>, AppInfoGuard, T> constructor) {
        Map<String, Object> own = shareable(settings);
        Map<String, Object> resolved = resolved(own);
        String stated = resolved.getOrDefault(CLIENT_ID, "").toString().trim();
        own.put(CLIENT_ID, stated.isEmpty() ? "quorate-" + purpose + "-" + CREATED.incrementAndGet() : stated);
        ClientContext.of(own).applyTo(own, resolved);
        AppInfoGuard guard = new AppInfoGuard(stated);
        return ClientFailures.explained(resolved, () -> {
            if (!stated.isEmpty()) {
                own.put(REPORTERS, withoutJmx(resolved.getOrDefault(REPORTERS, "")));
                // Clients before 4.0 add the reporter by themselves.
                own.put("auto.include.jmx.reporter", false);
            }
            if (BootstrapCheck.usesTls(resolved)) {
                GuardedSslEngineFactory.install(own, resolved);
            }
            return guard.create(() -> constructor.apply(own, guard));
        });
    }

    private static List<?> withoutJmx(Object reporters) {
        List<?> kept = new ArrayList<>((List<?>) ConfigDef.parseType(REPORTERS, reporters, ConfigDef.Type.LIST));
        kept.removeIf(Set.<Object>of(JmxReporter.class, JmxReporter.class.getName())::contains);
        return kept;
    }

    private static final class Owned extends ForwardingAdmin {
        private final AppInfoGuard guard;

        Owned(Map<String, Object> configs, AppInfoGuard guard) {
            super(configs);
            this.guard = guard;
        }

        @Override
        public void close(Duration timeout) {
            Runnable stopWatching = guard.watch();
            long start = Time.system().nanos();
            super.close(timeout);
            // With a timeout of zero, Admin waits for its thread without a limit.
            long limit = timeout.toMillis();
            boolean timedOut =
                    limit > 0 && Duration.ofNanos(Time.system().nanos() - start).toMillis() >= limit;
            if (!guard.isNeeded() || !(timedOut || Thread.currentThread().isInterrupted())) {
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
}
