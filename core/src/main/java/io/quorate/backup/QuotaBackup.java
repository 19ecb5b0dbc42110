// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import io.quorate.problem.Subject;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * The quotas of one entity.
 *
 * @param entity a map from entity type to name, for example {@code user -> alice}; an empty {@code Optional} denotes the default entity
 * @param limits the quota values by key, for example {@code producer_byte_rate -> 1048576.0}
 */
public record QuotaBackup(Map<String, Optional<String>> entity, Map<String, Double> limits) {
    /** By entity: the order in the document. */
    static final Comparator<QuotaBackup> ORDER = Comparator.comparing(QuotaBackup::subject);

    /** Copies and sorts both maps. */
    public QuotaBackup {
        entity = Collections.unmodifiableMap(new TreeMap<>(entity));
        limits = Collections.unmodifiableMap(new TreeMap<>(limits));
    }

    /**
     * Creates an instance from quotas as the Admin API describes them.
     *
     * @param entity the quota entity
     * @param limits the quota values by key
     * @return the quotas
     */
    public static QuotaBackup of(ClientQuotaEntity entity, Map<String, Double> limits) {
        Map<String, Optional<String>> names = new TreeMap<>();
        entity.entries().forEach((type, name) -> names.put(type, Optional.ofNullable(name)));
        return new QuotaBackup(names, limits);
    }

    /** {@return the entity as a Kafka {@code ClientQuotaEntity}} */
    public ClientQuotaEntity kafkaEntity() {
        Map<String, String> names = new TreeMap<>();
        // Kafka's default entity is a null, which Map.of and collectors refuse.
        entity.forEach((type, name) -> putNullable(names, type, name));
        return new ClientQuotaEntity(names);
    }

    /** {@return a human-readable label for the entity, for example {@code quota of client-id app, user <default>}} */
    public String subject() {
        return new Subject.Quota(describeEntity()).text();
    }

    /** {@return whom the quota limits, for example {@code client-id app, user <default>}} */
    public String describeEntity() {
        return entity.entrySet().stream()
                .map(entry -> entry.getKey() + " "
                        + entry.getValue().map(QuotaBackup::quoteIfAmbiguous).orElse(ConfigScope.EVERY_BROKER))
                .collect(Collectors.joining(", "));
    }

    /** Quotes a name that could be mistaken for the default entity or for several names, so that every entity has a unique subject. */
    private static String quoteIfAmbiguous(String name) {
        boolean isPlain = !name.equals(ConfigScope.EVERY_BROKER) && !name.contains("\"") && !name.contains(", ");
        return isPlain ? name : '"' + name.replace("\"", "\\\"") + '"';
    }

    @SuppressWarnings("NullAway")
    private static void putNullable(Map<String, String> names, String type, Optional<String> name) {
        names.put(type, name.orElse(null));
    }
}
