// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.springframework.util.ClassUtils;

/**
 * Finds the values of a preset that would break a client, or undo a setting of the user's. Kafka's defaults apply instead.
 *
 * <p>Settings of the user's include a template's overrides and the {@code properties} of a listener, but not Spring
 * Boot's default for {@code isolation.level}. These values are omitted:
 *
 * <ul>
 *   <li>{@code delivery.timeout.ms}, then {@code linger.ms}, then {@code request.timeout.ms}, if the first would be
 *       below the sum of the others
 *   <li>the retry backoffs if {@code retries} is limited, and a maximum backoff that would cap the user's backoff
 *   <li>{@code batch.size} above {@code buffer.memory} or {@code max.request.size}, and a codec whose library is
 *       missing
 *   <li>{@code transaction.timeout.ms} with two-phase commit, and the assignor with {@code group.protocol=consumer}
 *   <li>a consumer's {@code request.timeout.ms} that does not exceed {@code fetch.max.wait.ms}, and
 *       {@code max.poll.records} above 500 if {@code max.poll.interval.ms} is shortened
 * </ul>
 */
final class PresetConflicts {
    private static final String DELIVERY = "delivery.timeout.ms";
    private static final String REQUEST = "request.timeout.ms";
    private static final String LINGER = "linger.ms";
    private static final String BATCH = "batch.size";
    private static final String COMPRESSION = "compression.type";
    private static final String RETRY_BACKOFF = "retry.backoff.ms";
    private static final String MAX_RETRY_BACKOFF = "retry.backoff.max.ms";
    private static final Map<String, String> CODECS =
            Map.of("lz4", "net.jpountz.lz4.LZ4Factory", "zstd", "com.github.luben.zstd.Zstd");

    private final Map<String, Object> config;
    private final Set<String> ofPreset;
    private final Map<String, Object> defaults;
    private final Set<String> dropped = new TreeSet<>();

    private PresetConflicts(Map<String, Object> config, Set<String> ofPreset, ConfigDef definition) {
        this.config = new HashMap<>(config);
        this.ofPreset = ofPreset;
        this.defaults = definition.defaultValues();
    }

    /** The keys to leave out; {@code config} has the user's settings and those of the preset. */
    static Set<String> ofProducer(Map<String, Object> config, Set<String> ofPreset) {
        PresetConflicts conflicts = new PresetConflicts(config, ofPreset, ProducerConfig.configDef());
        conflicts.dropBackoffConflicts();
        conflicts.dropProducerConflicts();
        return conflicts.dropped;
    }

    /** The keys to leave out; {@code config} has the user's settings and those of the preset. */
    static Set<String> ofConsumer(Map<String, Object> config, Set<String> ofPreset) {
        PresetConflicts conflicts = new PresetConflicts(config, ofPreset, ConsumerConfig.configDef());
        conflicts.dropBackoffConflicts();
        conflicts.dropConsumerConflicts();
        return conflicts.dropped;
    }

    /** Kafka caps a back-off at its maximum. */
    private void dropBackoffConflicts() {
        dropPresetValueUnless(number(RETRY_BACKOFF) <= number(MAX_RETRY_BACKOFF), MAX_RETRY_BACKOFF);
        dropPresetValueUnless(
                number("reconnect.backoff.ms") <= number("reconnect.backoff.max.ms"), "reconnect.backoff.max.ms");
    }

    private void dropProducerConflicts() {
        // Kafka refuses a delivery timeout that is written out and too short, but stretches its default.
        for (String key : new String[] {DELIVERY, LINGER, REQUEST}) {
            dropPresetValueUnless(
                    !config.containsKey(DELIVERY) || number(LINGER) + number(REQUEST) <= number(DELIVERY), key);
        }
        // Shorter pauses would use up a limited number of retries sooner.
        boolean unlimited = number("retries") >= Integer.MAX_VALUE;
        dropPresetValueUnless(unlimited, RETRY_BACKOFF);
        dropPresetValueUnless(unlimited, MAX_RETRY_BACKOFF);
        dropPresetValueUnless(
                number(BATCH) <= number("buffer.memory") && number(BATCH) <= number("max.request.size"), BATCH);
        dropPresetValueUnless(
                !text("transaction.two.phase.commit.enable").equalsIgnoreCase("true"), "transaction.timeout.ms");
        // Some builds exclude the native compression libraries.
        String codec = CODECS.get(text(COMPRESSION));
        dropPresetValueUnless(
                codec == null || ClassUtils.isPresent(codec, ProducerConfig.class.getClassLoader()), COMPRESSION);
    }

    private void dropConsumerConflicts() {
        dropPresetValueUnless(!text("group.protocol").equalsIgnoreCase("consumer"), "partition.assignment.strategy");
        // Otherwise every fetch from an idle partition times out.
        dropPresetValueUnless(number("fetch.max.wait.ms") < number(REQUEST), REQUEST);
        // The user chose a shorter poll interval for no more than Kafka's number of records.
        dropPresetValueUnless(
                number("max.poll.records") <= byDefault("max.poll.records")
                        || number("max.poll.interval.ms") >= byDefault("max.poll.interval.ms"),
                "max.poll.records");
    }

    private void dropPresetValueUnless(boolean fits, String key) {
        if (!fits && ofPreset.contains(key) && config.remove(key) != null) {
            dropped.add(key);
        }
    }

    private String text(String key) {
        return String.valueOf(config.getOrDefault(key, defaults.get(key))).strip();
    }

    /**
     * Returns NaN if the value is not an integer, as when a config provider fills it in later. Every comparison is false then, so the
     * preset's value is dropped.
     */
    private double number(String key) {
        String text = text(key);
        return text.matches("-?[0-9]+") ? Double.parseDouble(text) : Double.NaN;
    }

    private double byDefault(String key) {
        return defaults.get(key) instanceof Number number ? number.doubleValue() : Double.NaN;
    }
}
