// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.internal.config.ConfigType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * The configuration that a client would run with, which the rules of the audit read. The supplied values are parsed as the client parses
 * them, and combined with its defaults and with the adjustments that it makes itself. Values that the client would reject are recorded as
 * {@link Refusal}s.
 */
final class EffectiveConfig {
    private static final String BOOTSTRAP = "bootstrap.servers";
    private static final String PROVIDERS = "config.providers";

    private final ClientRole role;
    private final Map<String, Object> supplied = new TreeMap<>();
    private final Map<String, @Nullable Object> values = new HashMap<>();
    private final Set<String> unresolved = new HashSet<>();
    private final Set<String> unread = new TreeSet<>();
    private final List<Refusal> refusals = new ArrayList<>();

    /** An error with which the client would fail to start. The key is empty if the error is not attributed to a single key. */
    record Refusal(String key, String message) {}

    private EffectiveConfig(ClientRole role) {
        this.role = role;
    }

    static EffectiveConfig of(ClientRole role, Map<?, ?> given) {
        EffectiveConfig config = new EffectiveConfig(role);
        config.recordSuppliedValues(PropertyDefaults.applyTo(given));
        config.parse();
        if (role != ClientRole.STREAMS) {
            config.applyKafkaConfigClass();
        }
        return config;
    }

    private void recordSuppliedValues(Map<?, ?> given) {
        boolean providers = given.entrySet().stream().anyMatch(one -> PROVIDERS.equals(one.getKey()));
        for (Map.Entry<?, ?> one : given.entrySet()) {
            if (!(one.getKey() instanceof String key)) {
                refusals.add(new Refusal(
                        "", "a key is not a string: " + (one.getKey() == null ? "null" : Secrets.text(one.getKey()))));
                continue;
            }
            Object value = one.getValue() == Missing.VALUE ? null : one.getValue();
            boolean filledInLater =
                    value instanceof Placeholder || (providers && value instanceof String text && text.contains("${"));
            if (filledInLater || key.startsWith(PROVIDERS)) {
                unresolved.add(key);
            }
            if (filledInLater && !(value instanceof Placeholder placeholder && placeholder.isExpected())) {
                unread.add(key);
            }
            supplied.put(key, value == null ? Missing.VALUE : value);
        }
    }

    /** Stands for a supplied null, which differs from a key that is absent. */
    private enum Missing {
        VALUE;

        @Override
        public String toString() {
            return "null";
        }
    }

    private void parse() {
        KnownKeys.definitions(role).forEach((key, definition) -> {
            if (definition.hasDefault()) {
                values.put(key, definition.defaultValue);
            }
            if (supplied.containsKey(key) && !unresolved.contains(key)) {
                parse(key, definition);
            }
        });
        if (role == ClientRole.STREAMS) {
            supplied.forEach(values::putIfAbsent);
        }
    }

    private void parse(String key, ConfigDef.ConfigKey definition) {
        if (raw(key) == null && definition.defaultValue != null && definition.hasDefault()) {
            // The definition lets some of them pass, and the client then throws a NullPointerException.
            refusals.add(new Refusal(key, "it is null"));
            return;
        }
        try {
            Object parsed = ConfigDef.parseType(key, raw(key), definition.type);
            if (definition.validator != null) {
                definition.validator.ensureValid(key, parsed);
            }
            values.put(key, parsed);
        } catch (RuntimeException | LinkageError e) {
            refuse(key, e);
        }
    }

    private @Nullable Object raw(String key) {
        Object value = supplied.get(key);
        return value == Missing.VALUE ? null : value;
    }

    private void refuse(String key, Throwable e) {
        String message = Secrets.isSecret(key) ? "its value has the wrong type" : String.valueOf(e.getMessage());
        refusals.add(new Refusal(key, Secrets.redact(message, supplied)));
    }

    /**
     * Constructs Kafka's config class, which checks the rules that span several keys and adjusts some values. Keys that were refused on
     * their own are left out, so that they do not hide these errors.
     */
    private void applyKafkaConfigClass() {
        Map<String, Object> rest = new HashMap<>();
        Set<String> refused = new HashSet<>();
        refusals.forEach(refusal -> refused.add(refusal.key()));
        for (String key : supplied.keySet()) {
            if (!unresolved.contains(key) && !refused.contains(key)) {
                rest.put(key, raw(key));
            }
        }
        if (unresolved.contains(BOOTSTRAP)) {
            rest.put(BOOTSTRAP, "filled-in-later:1");
        }
        // The config class requires serializers, but an application may pass them to the client's constructor instead.
        serializers().forEach((key, type) -> {
            if (rest.get(key) == null) {
                rest.put(key, type);
            }
        });
        try {
            values.putAll(newKafkaConfig(rest).values());
            if (rest.containsKey(ConsumerRules.INSTANCE) && rest.remove(ConsumerConfig.CLIENT_ID_CONFIG) != null) {
                // ConsumerConfig validates the instance id only to derive a client id; the consumer always does.
                newKafkaConfig(rest);
            }
        } catch (KafkaException e) {
            refusals.add(new Refusal("", Secrets.redact(String.valueOf(e.getMessage()), supplied)));
        } catch (RuntimeException | LinkageError e) {
            refusals.add(new Refusal(
                    "", "its configuration cannot be read: " + e.getClass().getName()));
        }
    }

    private Map<String, Class<?>> serializers() {
        return switch (role) {
            case PRODUCER ->
                Map.of(
                        ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class,
                        ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
            case CONSUMER ->
                Map.of(
                        ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class,
                        ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
            case ADMIN, STREAMS -> Map.of();
        };
    }

    @CanIgnoreReturnValue
    private AbstractConfig newKafkaConfig(Map<String, Object> rest) {
        return switch (role) {
            case PRODUCER -> new ProducerConfig(rest);
            case CONSUMER -> new ConsumerConfig(rest);
            case ADMIN -> new AdminClientConfig(rest);
            case STREAMS -> throw new ConfigException("Streams is not on the class path");
        };
    }

    ClientRole role() {
        return role;
    }

    Set<String> keys() {
        return Collections.unmodifiableSet(supplied.keySet());
    }

    boolean isSupplied(String key) {
        return supplied.containsKey(key);
    }

    /** Whether the value is resolved only at run time, as for a {@link Placeholder} or a config provider. The default stands in for it. */
    boolean isUnresolved(String key) {
        return unresolved.contains(key);
    }

    Set<String> unresolvedKeys() {
        return Collections.unmodifiableSet(unresolved);
    }

    /** Whether the configuration sets the key to a value that the audit could not read, unlike a key that is left to a framework. */
    boolean isUnread(String key) {
        return unread.contains(key);
    }

    Set<String> unreadKeys() {
        return Collections.unmodifiableSet(unread);
    }

    /** Whether the values are those that the client would get. For an unresolved or refused value, the default only stands in. */
    boolean areKnown(String... keys) {
        return Arrays.stream(keys).noneMatch(key -> isUnresolved(key) || isRefused(key));
    }

    private boolean isRefused(String key) {
        return refusals.stream().anyMatch(refusal -> refusal.key().equals(key));
    }

    List<Refusal> refusals() {
        return List.copyOf(refusals);
    }

    @Nullable
    Object value(String key) {
        return values.get(key);
    }

    /** Returns the value as it was supplied, or {@code Missing.VALUE} if it is null or absent. */
    Object given(String key) {
        Object value = supplied.get(key);
        return value == null ? Missing.VALUE : value;
    }

    /** Returns the effective value for display, with secrets hidden. Returns the supplied value if that is refused or unresolved. */
    String shown(String key) {
        boolean isEffective = values.containsKey(key) && areKnown(key);
        Object value = isEffective ? values.get(key) : supplied.get(key);
        return Secrets.shown(key, value);
    }

    String text(String key) {
        Object value = values.get(key);
        return value == null ? "" : Secrets.text(value);
    }

    /** Returns the effective value as a number; 0 if there is no value, or it is not a number. */
    long number(String key) {
        Object value = values.get(key);
        if (value instanceof Number number) {
            return number.longValue();
        }
        try {
            return value == null ? 0 : Long.parseLong(Secrets.text(value).strip());
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    boolean isTrue(String key) {
        return "true".equalsIgnoreCase(text(key).strip());
    }

    List<String> list(String key) {
        Object value = values.get(key);
        List<String> items = new ArrayList<>();
        if (value instanceof List<?> list) {
            list.forEach(item -> items.add(Secrets.text(item == null ? "" : item)));
        } else if (value != null) {
            items.addAll(ConfigType.listEntries(Secrets.text(value)));
        }
        items.removeIf(String::isEmpty);
        return items;
    }
}
