// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each row of docs/topic-risks.md has a change with its risks, and a harmless neighbour that passes without consent. */
class RiskTableTest {
    /** The start of the row | its risks | what the topic has > what is declared | the same for the neighbour. */
    private static final String TABLE = """
            the topic is missing | SAFE | name=other > partitions=1 | name=other > partitions=1 cleanup.policy=compact
            it is unreadable | IMPOSSIBLE | name=other denied=a.b > | deniedConfigs=a.b > partitions=2
            it is unreadable | IMPOSSIBLE | name=a_b > partitions=1 | name=a-b > partitions=1
            it has another id | IDENTITY | > id=2 | > id=1
            it is owned | DATA_LOSS | name=a.c > partitions=1 owned=a. | name=b.c > partitions=1 owned=a.
            too few partitions | ORDERING | > partitions=3 | > upTo=3
            the same, if keyed | DATA_LOSS | cleanup.policy=compact > partitions=3 | cleanup.policy=compact > upTo=3
            the same, if its configs | DATA_LOSS ORDERING | deniedConfigs=a.b > partitions=3 | deniedConfigs=a.b > upTo=3
            too many partitions | IMPOSSIBLE | > partitions=1 | > upTo=2
            replication factor too low | HEAVY | replicas=2 isr=2 > replicas=3 | isr=2 > replicas=3
            replication factor too high | DURABILITY | > replicas=2 | replicas=2 isr=2 > replicas=2
            lower retention.* | DATA_LOSS | > retention.ms=1000 | cleanup.policy=compact > retention.ms=1000
            lower retention.* | DATA_LOSS | remote.storage.enable=true > retention.ms=1000 | remote.storage.enable=true > local.retention.ms=1000
            lower retention.* | DATA_LOSS | cleanup.policy=compact > delete.retention.ms=1 | > delete.retention.ms=1
            lower retention.* | DATA_LOSS | cleanup.policy=compact min.compaction.lag.ms=9 > min.compaction.lag.ms=1 | cleanup.policy=compact > max.compaction.lag.ms=1
            lower segment.bytes | DATA_LOSS | retention.bytes=1073741823 > segment.bytes=2097152 | retention.bytes=1073741824 > segment.bytes=2097152
            lower segment.bytes | DATA_LOSS | retention.bytes=9000000 > segment.ms=60000 | retention.bytes=9000000 segment.bytes=2097152 > segment.ms=60000
            on a compacted topic | DATA_LOSS | cleanup.policy=compact,delete retention.bytes=9000000 > max.compaction.lag.ms=604799999 | cleanup.policy=compact,delete retention.bytes=9000000 > max.compaction.lag.ms=604800000
            on a compacted topic | DATA_LOSS | cleanup.policy=compact,delete retention.bytes=1073741823 > max.compaction.lag.ms=1 | cleanup.policy=compact,delete retention.bytes=1073741824 > max.compaction.lag.ms=1
            on a compacted topic | DATA_LOSS | cleanup.policy=compact,delete retention.bytes=9000000 max.compaction.lag.ms=5 > max.compaction.lag.ms=4 | cleanup.policy=compact,delete retention.bytes=9000000 max.compaction.lag.ms=5 > max.compaction.lag.ms=6
            on a compacted topic | DATA_LOSS | cleanup.policy=compact,delete retention.bytes=9000000 > max.compaction.lag.ms=1 segment.ms=999999999 | retention.bytes=9000000 > max.compaction.lag.ms=1
            on a compacted topic | DATA_LOSS | cleanup.policy=compact,delete retention.bytes=0 > max.compaction.lag.ms=1 | cleanup.policy=compact retention.bytes=0 > max.compaction.lag.ms=1
            cleanup.policy from | DATA_LOSS | cleanup.policy=compact,delete retention.bytes=9000000 > cleanup.policy=delete retention.bytes=9000001 | cleanup.policy=compact,delete retention.bytes=9000000 > cleanup.policy=compact,delete retention.bytes=-1
            cleanup.policy from | DATA_LOSS | cleanup.policy=compact,delete retention.bytes=9000000 > cleanup.policy=delete | cleanup.policy=compact,delete > cleanup.policy=delete
            cleanup.policy gains delete | DATA_LOSS | cleanup.policy=compact > cleanup.policy=delete | cleanup.policy=compact retention.ms=-1 > cleanup.policy=delete
            cleanup.policy gains compact | DATA_LOSS PRODUCER_BREAK | > cleanup.policy=compact | cleanup.policy=compact,delete > cleanup.policy=compact
            remote.storage.enable off | DATA_LOSS | remote.storage.enable=true > remote.storage.enable=false remote.log.delete.on.disable=true | remote.storage.enable=true > remote.log.delete.on.disable=true
            a config that | DATA_LOSS | vendor.key=1 > vendor.key=2 | vendor.key=1 > vendor.key=1 flush.ms=1000
            higher min.insync.replicas | AVAILABILITY | > min.insync.replicas=3 | > min.insync.replicas=2
            lower min.insync.replicas | DURABILITY | min.insync.replicas=2 > min.insync.replicas=1 | > min.insync.replicas=2
            unclean election on while | DATA_LOSS DURABILITY | isr=0 > unclean.leader.election.enable=true | isr=0 unclean.leader.election.enable=true > unclean.leader.election.enable=false
            lower max.message.bytes | PRODUCER_BREAK | > max.message.bytes=1000 | > max.message.bytes=2000000
            lower max.message.bytes | PRODUCER_BREAK | message.timestamp.type=LogAppendTime > message.timestamp.type=CreateTime | message.timestamp.type=LogAppendTime > message.timestamp.after.max.ms=1
            segment.bytes below | PRODUCER_BREAK | max.message.bytes=3000000 > segment.bytes=2097152 | > segment.bytes=2097152
            segment.bytes below | PRODUCER_BREAK | > segment.index.bytes=1023 | > segment.index.bytes=1024
            compression.type to | PRODUCER_BREAK | > compression.type=zstd | compression.type=zstd > compression.type=producer
            max.compaction.lag.ms | SAFE | cleanup.policy=compact > min.cleanable.dirty.ratio=0.01 | remote.storage.enable=true > local.retention.bytes=1000
            message.timestamp.before.max.ms | SAFE | message.timestamp.before.max.ms=1 > message.timestamp.before.max.ms=999999999 | remote.storage.enable=true > remote.log.copy.disable=true
            other changes | SAFE | cleanup.policy=compact > segment.ms=60000 | cleanup.policy=compact > segment.bytes=2097152
            removing an undeclared | UNKNOWN_OWNER | retention.ms=1000 > exact=true | retention.ms=604800000 > exact=true
            removing an undeclared | DATA_LOSS UNKNOWN_OWNER | retention.ms=-1 > exact=true | cleanup.policy=compact retention.ms=-1 > cleanup.policy=compact exact=true
            """;

    private static final String NAME = "a.b";

    record Row(String start, List<Risk> risks, String change, String neighbour) {}

    static Stream<Row> rows() {
        return TABLE.lines()
                .map(line -> line.split(" \\| ", -1))
                .map(cells -> new Row(
                        cells[0],
                        Stream.of(cells[1].split(" ", -1)).map(Risk::valueOf).toList(),
                        cells[2],
                        cells[3]));
    }

    @Test
    void theGuideAndThisTableHaveTheSameRows() throws IOException {
        List<String> documented = Files.readAllLines(Path.of("../docs/topic-risks.md")).stream()
                .filter(line -> line.startsWith("| "))
                .skip(1)
                .map(line -> line.substring(2).replace("`", ""))
                .toList();

        assertThat(documented)
                .allMatch(line -> rows().anyMatch(row -> line.startsWith(row.start())), "has a neighbour");
        assertThat(rows())
                .allSatisfy(row -> assertThat(documented)
                        .filteredOn(line -> line.startsWith(row.start()))
                        .singleElement()
                        .asString()
                        .matches(line -> line.endsWith("| both |")
                                || row.risks().stream().map(Risk::name).anyMatch(line::contains)));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void theChangeHasTheRisksOfItsRow(Row row) {
        TopicReport report = report(row.change());
        DriftRisks risks = new DriftRisks(report);

        assertThat(DriftRisks.gravestFirst(report.violations().stream()
                        .flatMap(drift -> risks.of(drift).stream())
                        .toList()))
                .isEqualTo(row.risks());
        assertThat(report.plan(Mode.RECONCILE, Set.of()).leftOut().isEmpty())
                .isEqualTo(row.risks().contains(Risk.SAFE));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void theNeighbourPassesWithoutConsentAndWithNeedlessOnes(Row row) {
        TopicReport report = report(row.neighbour());
        Set<TopicConsent> needless = Stream.of(Risk.NONE, Risk.SAFE, Risk.DATA_LOSS, Risk.PRODUCER_BREAK)
                .map(risk -> new TopicConsent(NAME, risk))
                .collect(Collectors.toSet());

        TopicChanges changes = report.plan(Mode.RECONCILE_SAFE, Set.of());

        assertThat(changes.leftOut()).isEmpty();
        assertThat(changes.steps()).hasSameSizeAs(report.violations());
        assertThat(report.plan(Mode.RECONCILE, needless).fingerprint()).isEqualTo(changes.fingerprint());
    }

    @ParameterizedTest
    @MethodSource("rows")
    void consentMayFollowTheTicket(Row row) {
        allowed(row.change()).requireSameAs(ticket(row.change()));
    }

    @Test
    void consentCoversNoOtherChangeAndNoNewRisk() {
        assertThatThrownBy(() -> allowed("> partitions=9").requireSameAs(ticket("> partitions=4")))
                .hasMessageContaining("approved 2 -> 4, now 2 -> 9");
        assertThatThrownBy(
                        () -> allowed("cleanup.policy=compact > partitions=4").requireSameAs(ticket("> partitions=4")))
                .hasMessageContaining("risk DATA_LOSS of partitions");
        assertThatThrownBy(() -> allowed("> retention.ms=60000")
                        .requireSameAs(ticket("cleanup.policy=compact > retention.ms=60000")))
                .hasMessageContaining("risk DATA_LOSS of retention.ms");

        allowed("cleanup.policy=compact > retention.ms=60000").requireSameAs(ticket("> retention.ms=60000"));
        String both = "> partitions=4 retention.ms=60000";
        report(both)
                .plan(Mode.RECONCILE, Set.of(new TopicConsent(NAME, Risk.ORDERING)))
                .requireSameAs(ticket(both));
    }

    private static String ticket(String change) {
        return report(change).plan(Mode.REASSIGN, Set.of()).toJson();
    }

    private static TopicChanges allowed(String change) {
        return report(change)
                .plan(
                        Mode.REASSIGN,
                        Stream.of(Risk.values())
                                .filter(Risk::canBeConsentedTo)
                                .map(risk -> new TopicConsent(NAME, risk))
                                .collect(Collectors.toSet()));
    }

    private static TopicReport report(String change) {
        String[] sides = change.split(">", -1);
        TopicPolicies.Builder all = TopicPolicies.builder();
        TopicPolicy.Builder policy = TopicPolicy.named(NAME);
        pairs(sides[1]).forEach((key, value) -> {
            switch (key) {
                case "partitions" -> policy.partitions(Integer.parseInt(value));
                case "upTo" -> policy.partitionsBetween(1, Integer.parseInt(value));
                case "replicas" -> policy.replicationFactor(Integer.parseInt(value));
                case "id" -> policy.id(new Uuid(7, Long.parseLong(value)));
                case "exact" -> policy.exact();
                case "owned" -> all.owned(Ownership.of(value + "*")).exact();
                default -> policy.config(key, value);
            }
        });
        return all.topic(policy.build()).build().validate(seen(pairs(sides[0])).state());
    }

    /** A topic of two partitions with Kafka's defaults. A key with a dot is a config. */
    private static Seen seen(Map<String, String> has) {
        LogConfig defaults = new LogConfig(Map.of());
        Map<String, ConfigValue> configs = new HashMap<>();
        defaults.values().keySet().forEach(key -> configs.put(key, Seen.inherited(KafkaLog.value(defaults, key))));
        has.forEach((key, value) -> configs.put(key, Seen.set(value)));
        configs.keySet().removeIf(key -> !key.contains("."));
        List<Integer> replicas = Seen.ALL.subList(0, Integer.parseInt(has.getOrDefault("replicas", "3")));
        List<Integer> isr = Seen.ALL.subList(0, Integer.parseInt(has.getOrDefault("isr", "3")));
        Topic topic = Topic.builder(has.getOrDefault("name", NAME))
                .id(new Uuid(7, 1))
                .partition(Clusters.partition(0, replicas, isr))
                .partition(Clusters.partition(1, replicas, isr))
                .build();
        Seen seen = new Seen().topic(topic, configs).brokerConfigs(KafkaLog.described(Map.of()), Seen.ALL);
        if (has.containsKey("denied")) {
            seen.unreadable(has.get("denied"), Gap.Category.DENIED);
        }
        if (has.containsKey("deniedConfigs")) {
            seen.unreadableConfigs(has.get("deniedConfigs"), Gap.Category.DENIED);
        }
        return seen;
    }

    private static Map<String, String> pairs(String text) {
        return Stream.of(text.split(" ", -1))
                .filter(pair -> !pair.isEmpty())
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }
}
