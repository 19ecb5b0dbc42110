// SPDX-License-Identifier: Apache-2.0
package io.quorate.policy;

import io.quorate.backup.QuotaBackup;
import io.quorate.result.Consent;
import io.quorate.topic.Risk;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Topics, ACLs and quotas that a single broker accepts. Every topic, principal and quota entity has the prefix in its name. */
public record RandomCluster(List<NewTopic> topics, List<AclBinding> acls, List<QuotaBackup> quotas) {
    private static final Map<String, List<String>> CONFIGS = new TreeMap<>(Map.of(
            "cleanup.policy", List.of("delete", "compact", "delete,compact"),
            "compression.type", List.of("producer", "zstd"),
            "max.message.bytes", List.of("1000", "1048588", "2097152"),
            "message.timestamp.type", List.of("LogAppendTime"),
            "min.cleanable.dirty.ratio", List.of("0.5", "1.0E-4"),
            "min.insync.replicas", List.of("1"),
            "retention.bytes", List.of("-1", "-1073741824", "0", "1000000", "1073741824"),
            "retention.ms", List.of("-1", "0", "1001", "604800000", "9223372036854775807"),
            "unclean.leader.election.enable", List.of("true", "false")));

    public static RandomCluster of(Random random, String prefix, int size) {
        List<NewTopic> topics = new ArrayList<>();
        Set<AclBinding> acls = new LinkedHashSet<>();
        Map<Map<String, Optional<String>>, QuotaBackup> quotas = new LinkedHashMap<>();
        for (int index = 0; index < size; index++) {
            topics.add(new NewTopic(
                            prefix + pick(random, List.of(".", "-", "_")) + index, 1 + random.nextInt(3), (short) 1)
                    .configs(some(random, CONFIGS)));
            for (int more = random.nextInt(5); more > 0; more--) {
                acls.add(acl(random, prefix));
            }
            QuotaBackup quota = quota(random, prefix);
            if (!quota.limits().isEmpty()) {
                quotas.put(quota.entity(), quota);
            }
        }
        return new RandomCluster(topics, List.copyOf(acls), List.copyOf(quotas.values()));
    }

    private static AclBinding acl(Random random, String prefix) {
        ResourceType type = pick(
                random,
                List.of(ResourceType.TOPIC, ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID));
        String name = pick(random, List.of("*", prefix, prefix + ".", prefix + ".1"));
        PatternType pattern = name.equals("*") || random.nextBoolean() ? PatternType.LITERAL : PatternType.PREFIXED;
        List<AclOperation> operations = List.of(
                AclOperation.ALL,
                AclOperation.DESCRIBE,
                type == ResourceType.TRANSACTIONAL_ID ? AclOperation.WRITE : AclOperation.READ,
                type == ResourceType.GROUP ? AclOperation.DELETE : AclOperation.WRITE);
        return new AclBinding(
                new ResourcePattern(type, name, pattern),
                new AccessControlEntry(
                        "User:" + pick(random, List.of(prefix + "-a", prefix + "-b", "CN=" + prefix + ", O=Shop")),
                        random.nextInt(5) == 0 ? "127.0.0.2" : "*",
                        pick(random, operations),
                        random.nextInt(4) == 0 ? AclPermissionType.DENY : AclPermissionType.ALLOW));
    }

    private static QuotaBackup quota(Random random, String prefix) {
        Optional<String> name = Optional.of(prefix + pick(random, List.of("-a", "-b")));
        return new QuotaBackup(
                pick(
                        random,
                        List.of(
                                Map.of("user", name),
                                Map.of("client-id", name),
                                Map.of("user", name, "client-id", name),
                                Map.of("user", name, "client-id", Optional.<String>empty()))),
                some(
                        random,
                        new TreeMap<>(Map.of(
                                "producer_byte_rate", List.of(1.0, 1024.0, 1e7, 1234567.0),
                                "consumer_byte_rate", List.of(1000.0, 1e12),
                                "request_percentage", List.of(0.5, 200.0)))));
    }

    private static <V> Map<String, V> some(Random random, Map<String, List<V>> choices) {
        Map<String, V> chosen = new TreeMap<>();
        choices.forEach((key, values) -> {
            if (random.nextInt(3) == 0) {
                chosen.put(key, pick(random, values));
            }
        });
        return chosen;
    }

    private static <V> V pick(Random random, List<V> values) {
        return values.get(random.nextInt(values.size()));
    }

    /** Consent to every risk, for every subject of the report. */
    public static Set<Consent> allConsents(PolicyReport report) {
        List<String> consents = new ArrayList<>();
        report.topics()
                .drifts()
                .forEach(drift -> Stream.of(Risk.values())
                        .filter(Risk::canBeConsentedTo)
                        .forEach(risk -> consents.add(drift.topic() + "=" + risk)));
        report.access()
                .drifts()
                .forEach(drift -> Stream.of(Risk.AVAILABILITY, Risk.UNKNOWN_OWNER)
                        .forEach(risk -> consents.add(drift.subject() + "=" + risk)));
        return consents.stream().map(Consent::parse).collect(Collectors.toSet());
    }
}
