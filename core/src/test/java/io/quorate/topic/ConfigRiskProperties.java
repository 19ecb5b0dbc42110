// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ConfigValue;
import io.quorate.result.Consent;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.statistics.Statistics;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Plans for random brokers, topics, files, modes and consents, judged by {@link KafkaLog}. */
class ConfigRiskProperties {
    private static final List<Mode> MODES = List.of(Mode.values());
    private static final List<Risk> RISKS =
            List.of(Risk.DATA_LOSS, Risk.DURABILITY, Risk.AVAILABILITY, Risk.PRODUCER_BREAK, Risk.UNKNOWN_OWNER);
    private static final List<String> POLICIES = List.of("delete", "compact", "compact,delete", "");
    private static final Map<String, List<String>> OF_TOPICS = new TreeMap<>(Map.ofEntries(
            Map.entry("cleanup.policy", POLICIES),
            Map.entry("retention.ms", List.of("-1", "0", "3600000", "604800000", "2592000000")),
            Map.entry("retention.bytes", List.of("-1", "-1073741824", "1000", "2000", "107374182400")),
            Map.entry("local.retention.ms", List.of("-2", "-1", "1000")),
            Map.entry("remote.storage.enable", List.of("true", "false")),
            Map.entry("delete.retention.ms", List.of("0", "86400000", "99999999999")),
            Map.entry("min.compaction.lag.ms", List.of("0", "1000")),
            Map.entry("max.message.bytes", List.of("1000", "1048588", "2000000")),
            Map.entry("message.timestamp.type", List.of("CreateTime", "LogAppendTime")),
            Map.entry("message.timestamp.before.max.ms", List.of("1000", "9223372036854775807")),
            Map.entry("min.insync.replicas", List.of("1", "2", "3")),
            Map.entry("unclean.leader.election.enable", List.of("true", "false")),
            Map.entry("segment.bytes", List.of("1048576", "1073741824"))));
    private static final Map<String, List<String>> OF_BROKERS = new TreeMap<>(Map.ofEntries(
            Map.entry("log.cleanup.policy", POLICIES),
            Map.entry("log.retention.ms", List.of("-1", "1000", "2592000000")),
            Map.entry("log.retention.minutes", List.of("60", "43200")),
            Map.entry("log.retention.hours", List.of("-1", "1", "8760")),
            Map.entry("log.retention.bytes", List.of("-5", "1000")),
            Map.entry("log.cleaner.delete.retention.ms", List.of("0", "99999999999")),
            Map.entry("log.cleaner.min.compaction.lag.ms", List.of("1000")),
            Map.entry("message.max.bytes", List.of("1000", "2000000")),
            Map.entry("log.message.timestamp.type", List.of("LogAppendTime")),
            Map.entry("log.message.timestamp.before.max.ms", List.of("1000")),
            Map.entry("min.insync.replicas", List.of("2", "3")),
            Map.entry("unclean.leader.election.enable", List.of("true"))));

    @Property(tries = 600)
    void noBrokerSeesAnEffectWithoutConsent(@ForAll Random random) {
        Case some = new Case(random, random.nextInt(3) > 0);
        Mode mode = random.nextBoolean() ? Mode.RECONCILE : MODES.get(random.nextInt(MODES.size()));
        Set<Risk> given = RISKS.stream().filter(risk -> random.nextBoolean()).collect(Collectors.toSet());

        TopicChanges changes = some.plan(mode, given);

        Set<Risk> effects = some.effects(some.after(changes));
        assertThat(effects)
                .as("%s%n%s", some, changes.describe())
                .isSubsetOf(mode.compareTo(Mode.RECONCILE) >= 0 ? given : Set.of());
        Statistics.label("effects")
                .collect(!effects.isEmpty())
                .coverage(all -> all.check(true).percentage(share -> share > 5));
    }

    @Property(tries = 400)
    void aFileWithoutEffectNeedsNoConsentAndOneWithAllConsentsIsApplied(@ForAll Random random) {
        Case some = new Case(random, true);

        TopicChanges all = some.plan(Mode.RECONCILE, Set.copyOf(RISKS));

        assertThat(all.leftOut()).as(some.toString()).isEmpty();
        Map<String, String> after = some.after(all);
        boolean isHarmless = some.effects(after).isEmpty();
        if (isHarmless) {
            TopicChanges safe = some.plan(Mode.RECONCILE_SAFE, Set.of());
            assertThat(safe.steps()).as(some.toString()).isEqualTo(all.steps());
            assertThat(safe.leftOut()).as(some.toString()).isEmpty();
        }
        Statistics.label("harmless")
                .collect(isHarmless && !all.steps().isEmpty())
                .coverage(cases -> cases.check(true).percentage(share -> share > 3));
    }

    @Property(tries = 400)
    void theListedConsentsAreEnoughAndCoverEveryEffect(@ForAll Random random) {
        Case some = new Case(random, random.nextBoolean());
        Set<Risk> given = RISKS.stream().filter(_ -> random.nextInt(4) == 0).collect(Collectors.toSet());
        TopicChanges filed = some.plan(Mode.RECONCILE, given);
        Set<Risk> listed = filed.requiredConsents().stream().map(Consent::risk).collect(Collectors.toSet());
        Set<Risk> all = Stream.concat(given.stream(), listed.stream()).collect(Collectors.toSet());

        TopicChanges consented = some.plan(Mode.RECONCILE, all);

        assertThat(listed).noneMatch(given::contains);
        assertThat(consented.leftOut()).as(some.toString()).isEmpty();
        assertThat(consented.requiredConsents()).isEmpty();
        assertThat(some.effects(some.after(consented))).as(some.toString()).isSubsetOf(all);
        assertThat(some.plan(Mode.RECONCILE_SAFE, Set.of()).requiredConsents()).isEmpty();
        Statistics.label("several consents")
                .collect(listed.size() > 1)
                .coverage(cases -> cases.check(true).percentage(share -> share > 3));
    }

    private static final class Case {
        private final List<Map<String, String>> brokers = new ArrayList<>();
        private final Map<String, String> overrides;
        private final Map<String, String> declared;
        private final boolean exact;
        private final TopicReport report;

        /** Without the brokers' configs, nothing could tell that they differ, so then they do not. */
        Case(Random random, boolean readsBrokers) {
            Map<String, String> common = some(random, OF_BROKERS, 0.25);
            Seen seen = new Seen();
            for (int broker : Seen.ALL) {
                Map<String, String> own = new HashMap<>(common);
                own.putAll(some(random, OF_BROKERS, readsBrokers ? 0.02 : 0));
                brokers.add(own);
                if (readsBrokers) {
                    seen.brokerConfigs(KafkaLog.described(own), List.of(broker));
                }
            }
            overrides = some(random, OF_TOPICS, random.nextDouble() / 2);
            declared = some(random, OF_TOPICS, random.nextDouble() / 2);
            exact = random.nextBoolean();
            LogConfig answer = KafkaLog.of(brokers.get(random.nextInt(brokers.size())), overrides);
            Map<String, ConfigValue> values = new HashMap<>();
            OF_TOPICS.keySet().forEach(key -> {
                String value = KafkaLog.value(answer, key);
                values.put(key, overrides.containsKey(key) ? Seen.set(value) : Seen.inherited(value));
            });
            TopicPolicy.Builder policy = TopicPolicy.named("t");
            declared.forEach(policy::config);
            if (exact) {
                policy.exact();
            }
            if (random.nextInt(4) == 0) {
                policy.pinDefaults();
            }
            report = TopicValidationTest.report(seen.topic("t", 1, values).state(), policy);
        }

        private static Map<String, String> some(Random random, Map<String, List<String>> choices, double share) {
            Map<String, String> chosen = new TreeMap<>();
            choices.forEach((key, values) -> {
                if (random.nextDouble() < share) {
                    chosen.put(key, values.get(random.nextInt(values.size())));
                }
            });
            return chosen;
        }

        TopicChanges plan(Mode mode, Set<Risk> consents) {
            return report.plan(
                    mode,
                    consents.stream().map(risk -> new TopicConsent("t", risk)).collect(Collectors.toSet()));
        }

        Map<String, String> after(TopicChanges changes) {
            Map<String, String> after = new TreeMap<>(overrides);
            for (TopicStep step : changes.steps()) {
                TopicStep.AlterConfigs alteration = (TopicStep.AlterConfigs) step;
                after.keySet().removeAll(alteration.removed());
                after.putAll(alteration.set());
            }
            return after;
        }

        Set<Risk> effects(Map<String, String> after) {
            Set<Risk> effects = EnumSet.noneOf(Risk.class);
            for (Map<String, String> broker : Set.copyOf(brokers)) {
                LogConfig from = KafkaLog.of(broker, overrides);
                LogConfig to = KafkaLog.of(broker, after);
                effects.addAll(KafkaLog.effects(from, to));
                if (overrides.keySet().stream()
                        .filter(key -> !after.containsKey(key))
                        .filter(key -> KafkaLog.uses(from, key) || KafkaLog.uses(to, key))
                        .anyMatch(key -> !KafkaLog.value(from, key).equals(KafkaLog.value(to, key)))) {
                    effects.add(Risk.UNKNOWN_OWNER);
                }
            }
            return effects;
        }

        @Override
        public String toString() {
            return "brokers " + brokers + ", overrides " + overrides + ", declared " + declared + ", exact " + exact;
        }
    }
}
