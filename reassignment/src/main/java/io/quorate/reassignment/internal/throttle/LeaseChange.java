// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.throttle;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.problem.Problem;
import io.quorate.reassignment.internal.throttle.HeldRate.Rates;
import io.quorate.reassignment.internal.throttle.ThrottledReplicas.Replica;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalSession;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Collects the config changes of one renewal or release of a {@link ThrottleLease}. Appends their records to the journal first, and then
 * writes them to the cluster.
 */
final class LeaseChange {
    private final ThrottleGateway gateway;
    private final JournalSession journal;
    private final List<JournalRecord> records = new ArrayList<>();

    private final List<Runnable> whenJournalled = new ArrayList<>();
    private final Map<HeldConfig, Optional<String>> values = new LinkedHashMap<>();
    /** A request allows one change per config, and a list may need a subtraction and an append, so there are up to two rounds. */
    private final List<Map<ConfigResource, Map<String, ConfigChange>>> rounds =
            List.of(new LinkedHashMap<>(), new LinkedHashMap<>());

    /** Configs that the lease has not written before. */
    private final List<HeldConfig> firstWrites = new ArrayList<>();

    /** Resources whose first request was denied or unsupported, so that none of their changes can have been applied. */
    private final Set<ConfigResource> untouched = new HashSet<>();

    private boolean hasRateRecord;

    private boolean hasWritten;

    LeaseChange(ThrottleGateway gateway, JournalSession journal) {
        this.gateway = gateway;
        this.journal = journal;
    }

    void addWrite(HeldConfig config, Optional<String> value, HeldConfig.Observation observation) {
        List<ConfigChange> changes = config.changes(value, observation);
        for (int round = 0; round < changes.size(); round++) {
            rounds.get(round)
                    .computeIfAbsent(config.resource(), _ -> new LinkedHashMap<>())
                    .put(config.key(), changes.get(round));
        }
        values.put(config, value);
    }

    /** Adds a write, and the journal records that are needed to undo it after a crash. */
    void addJournalledWrite(
            HeldConfig config, Optional<String> value, HeldConfig.Observation observation, Rates rates) {
        if (config instanceof HeldRate && rates.isNew() && !hasRateRecord) {
            hasRateRecord = true;
            long rate = rates.bytesPerSecond();
            records.add(new JournalRecord.ThrottleRate(rate));
            whenJournalled.add(() -> rates.markJournalled(rate));
        }
        if (config.needsPreImage()) {
            records.add(new JournalRecord.ThrottlePreImage(config.resource(), config.key(), config.baseValue()));
            if (!config.isOwed()) {
                firstWrites.add(config);
            }
            whenJournalled.add(config::markPreImageJournalled);
        }
        if (config instanceof HeldList list) {
            List<Replica> unjournalled = list.unjournalledReplicas();
            if (!unjournalled.isEmpty()) {
                String entries = unjournalled.stream().map(Replica::toString).collect(Collectors.joining(","));
                records.add(new JournalRecord.ThrottleListed(config.resource(), config.key(), entries));
                whenJournalled.add(() -> list.remember(entries));
            }
            if (list.needsWidening()) {
                records.add(new JournalRecord.ThrottleWidened(config.resource(), config.key()));
                whenJournalled.add(list::markWidened);
            }
        }
        addWrite(config, value, observation);
    }

    /**
     * Journals the records, then writes the configs. A first write that was certainly not applied is journaled as restored.
     *
     * @return the error of each resource whose write was refused or got no answer
     */
    Map<ConfigResource, KafkaException> apply() {
        if (!records.isEmpty()) {
            journal.append(records);
            whenJournalled.forEach(Runnable::run);
        }

        try {
            Map<ConfigResource, KafkaException> failed = alter();
            values.forEach((config, value) -> {
                if (failed.containsKey(config.resource())) {
                    config.recordFailedWrite();
                } else {
                    config.recordWrite(value);
                }
            });
            journalRestored(
                    journal,
                    firstWrites.stream()
                            .filter(config -> untouched.contains(config.resource()))
                            .toList());
            return failed;
        } catch (KafkaOperationException e) {
            // Brokers that do not support the request have changed nothing, so nothing is owed.
            if (e.problems().stream().allMatch(problem -> problem.kind() == Problem.Kind.UNSUPPORTED)) {
                journalRestored(journal, firstWrites);
            }
            throw e;
        }
    }

    /** Whether Kafka has accepted a write. */
    boolean hasWritten() {
        return hasWritten;
    }

    private Map<ConfigResource, KafkaException> alter() {
        Map<ConfigResource, KafkaException> failed = new LinkedHashMap<>();
        alter(rounds.get(0), failed);
        failed.forEach((resource, error) -> {
            AdminErrors.Kind kind = AdminErrors.classify(error);
            if (kind == AdminErrors.Kind.DENIED || kind == AdminErrors.Kind.UNSUPPORTED) {
                untouched.add(resource);
            }
        });
        alter(rounds.get(1), failed);
        return failed;
    }

    private void alter(
            Map<ConfigResource, Map<String, ConfigChange>> round, Map<ConfigResource, KafkaException> failed) {
        round.keySet().removeAll(failed.keySet());
        if (!round.isEmpty()) {
            failed.putAll(gateway.alter(round));
            hasWritten |= !failed.keySet().containsAll(round.keySet());
        }
    }

    /** Journals that the configs have their base values again, and marks them as no longer owed. */
    static void journalRestored(JournalSession journal, List<HeldConfig> configs) {
        if (!configs.isEmpty()) {
            journal.append(configs.stream()
                    .map(config -> new JournalRecord.ThrottleRestored(config.resource(), config.key()))
                    .toList());
            configs.forEach(HeldConfig::markRestored);
        }
    }
}
