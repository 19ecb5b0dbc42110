// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.access.AccessPolicy;
import io.quorate.access.ExistingAccess;
import io.quorate.backup.AccessBackup;
import io.quorate.backup.QuotaBackup;
import io.quorate.cluster.Observed;
import io.quorate.policy.ClusterPolicy;
import io.quorate.topic.TopicPolicies;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.security.authorizer.AclEntry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class SlipsTest {
    /** What the writer of release 2319528 printed for a cluster that really has these. */
    private static final String EARLIER_EXPORT = """
            topics: []
            access:
              - user: User:shop
                hosts:
                  - localhost
                write:
                  - '*.orders'
                  - orders, payments
                acls:
                  - deny: READ
                    group: a*b
            quotas:
              - clientId: '*'
                user: User:shop
                requestPercentage: 3
                producerByteRate: 1
            users:
                a,b:
                  - SCRAM-SHA-256
            """;

    private static final List<String> ODD = List.of(
            "a",
            "*",
            "a*",
            "*.a",
            ".*",
            "a, b",
            "User:a",
            "CN=a,OU=b",
            "CN=a, OU=b",
            " a",
            " ",
            "true",
            "null",
            "~",
            "007",
            "1e3",
            "Zürich",
            "a\tb",
            "a\u0001",
            "#a",
            "a: b",
            "x-a",
            "<<",
            "'",
            "::1",
            "0.0.0.0",
            "${A}",
            "{{ a }}",
            "a\u200B",
            "default",
            "localhost",
            "10.0.0.1");

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            access: [{user: a, write: b, hosts: []}]                  | would mean every host
            access: [{user: a, write: b, hosts: localhost}]           | write 127.0.0.1
            access: [{user: a, write: b, hosts: [10.0.0.*]}]          | brokers compare IP addresses
            access: [{user: a, write: b, hosts: [10.0.0.256]}]        | brokers compare IP addresses
            access: [{user: a, write: b, hosts: ''}]                  | brokers compare IP addresses
            access: [{user: a, write: b, hosts: '1.1.1.1, 2.2.2.2'}]  | hosts: [1.1.1.1, 2.2.2.2]
            access: [{user: a, write: b, hosts: '::1'}]               | write '0:0:0:0:0:0:0:1'
            access: [{user: a, write: b, hosts: '2001:DB8::07'}]      | write '2001:db8:0:0:0:0:0:7'
            access: [{user: a, acls: {deny: ALL, topic: b, host: c}}] | host 'c' matches no client
            access: [{user: a, acls: {deny: [], topic: b}}]           | no operation
            access: [{user: a, acls: {deny: 'READ, WRITE', topic: b}}] | [READ, WRITE]
            access: [{user: a, acls: {allow: ALL, cluster: }}]        | names no resource
            access: [{user: a, acls: {allow: ALL, cluster: 0}}]       | names no resource
            access: [{user: a, acls: {deny: ALL, topic: '*.b'}}]      | not a wildcard
            access: [{user: a, acls: {deny: ALL, topic: b*, pattern: prefixed}}] | remove 'pattern'
            access: [{user: 'User:a', write: b}]                      | write 'a'
            access: {'user:a': {write: b}}                            | write 'a'
            access: [{principal: 'user:a', write: b}]                 | write 'User:a'
            access: [{principal: 'User: a', write: b}]                | begins or ends with a space
            access: [{principal: 'User:CN=a, O=b', write: b}]         | without spaces
            access: [{user: 'a, b', write: b}]                        | an entry for each user
            access: [{user: a-*, write: b}]                           | name each user
            access: [{user: ~, write: b}]                             | name the user
            access: [{user: a, write: 'b, c'}]                        | write [b, c]
            access: [{user: a, groups: 'b,c'}]                        | write [b,c]
            access: [{user: a, write: b c}]                           | matches no topic
            access: [{user: a, write: '*.b'}]                         | not a wildcard
            access: [{user: a, write: .*}]                            | write '*'
            access: [{user: a, write: false}]                         | remove the key
            quotas: [{user: 'User:a', requestPercentage: 1}]          | write 'a'
            quotas: [{user: '*', requestPercentage: 1}]               | <default>
            quotas: [{clientId: a-*, requestPercentage: 1}]           | no wildcards
            quotas: [{clientId: , requestPercentage: 1}]              | is empty
            access: [{user: '${USER}', write: b}]                     | render the template
            access: [{user: a, groups: '{{ g }}-*'}]                  | render the template
            access: [{user: a, acls: {deny: ALL, topic: $TOPIC}}]     | render the template
            quotas: [{clientId: '${ID}', requestPercentage: 1}]       | render the template
            access: [{user: <default>, write: b}]                     | only quotas have a default
            access: [{principal: 'Users:a', write: b}]                | write 'User:a'
            access: [{user: a, write: b, hosts: [0.0.0.0]}]           | write '*'
            access: [{user: a\u200Bb, write: b}]                      | U+200B at position 2
            quotas: [{user: default, requestPercentage: 1}]           | write <default>
            quotas: [{user: a, producerByteRate: fast}]               | must be a number
            access: [{user: a, acls: {deny: WRITE, group: g}}]        | 'WRITE on group' denies nothing
            access: [{user: a, acls: {deny: READ, cluster: true}}]    | topic: '*'
            users: a, b                                               | an entry for each user
            owns: a.*, b.*                                            | write [a.*, b.*]
            owns: '*.a'                                               | not a wildcard
            topics: {a: {retention: 6M}}                              | write 180d or 6m
            topics: {a: {retention: P6M}}                             | write 180d or 6m
            topics: {a: {retention: -P1D}}                            | must be a duration
            defaults: {configs: {delete.retention.ms: 1 M}}           | write 30d or 1m
            topics: [{matching: a-*}]                                 | write 'a-.*'
            topics: [{matching: '/a.*/'}]                             | without slashes
            topics: [{matching: 'a, b'}]                              | separate alternatives
            rules: {namePattern: a*}                                  | write 'a.*'
            """)
    void aSlipIsRefusedWithItsLineAndTheLikelyIntent(String yaml, String intent) {
        assertThatThrownBy(() -> ClusterPolicyFile.parse("\n" + yaml, "f"))
                .isInstanceOfSatisfying(
                        TopicPolicyFileException.class,
                        e -> assertThat(e.problems())
                                .singleElement()
                                .asString()
                                .startsWith("f:2: ")
                                .contains(intent));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "access: [{user: '*', read: '*', groups: 'my group', hosts: ['*', 10.0.0.0/8, '0:0:0:0:0:0:0:1', 'fd00::/8']}]",
                "access: [{user: 'CN=*.shop.example,OU=b', read: a.*}, {principal: 'Group:devs', read: []}]",
                "access: [{user: 'arn:aws:iam::1:role/a', acls: {allow: READ, group: a*, pattern: literal}}]",
                "quotas: [{user: 'CN=a,OU=b', requestPercentage: 1}, {ip: <default>, connectionCreationRate: 1}]",
                "topics: [{matching: 'a.*', retention: 6m}, {matching: '[a-z]{1,3}', retention: PT6M}, {name: b, retention: 6MS}]",
                "quotas: [{user: <default>, producerByteRate: 10 MB/s}]",
                "access: [{user: $ConnectionString, groups: $Default}]",
                "access: [{user: a, write: '*.b', hosts: c}]\n---\nverbatim: ['*.b', c]"
            })
    void whatCanBeMeantIsRead(String yaml) {
        assertThat(ClusterPolicyFile.parse(yaml, "f")).isNotNull();
    }

    @Test
    void whatKafkaChecksCanBeDenied() {
        Map.of(
                        ResourceType.TOPIC, "topic: a",
                        ResourceType.GROUP, "group: a",
                        ResourceType.TRANSACTIONAL_ID, "transactionalId: a",
                        ResourceType.CLUSTER, "cluster: true",
                        ResourceType.DELEGATION_TOKEN, "delegationToken: a",
                        ResourceType.USER, "userName: a")
                .forEach((type, resource) -> {
                    Set<AclOperation> checked = AclEntry.supportedOperations(type);
                    String yaml = "access: [{user: a, acls: {deny: " + checked + ", " + resource + "}}]";

                    assertThat(acls(ClusterPolicyFile.parse(yaml, "f").access()))
                            .hasSameSizeAs(checked);
                });
    }

    @Test
    void theSettingsOfAnApplicationAreCheckedToo() {
        Map<String, ?> settings =
                Map.of("topics", Map.of("a", Map.of("retention", "6M"), "b", Map.of("matching", "b*")));

        assertThatThrownBy(() -> TopicPolicySettings.read(settings, keys -> String.join(".", keys)))
                .hasMessageContainingAll("topics.a.retention: retention '6M'", "topics.b.matching: matching 'b*'")
                .hasMessageNotContaining("verbatim");
    }

    @Test
    void anEarlierExportOpensWithEveryOddValue() {
        for (String text : List.of(EARLIER_EXPORT, EARLIER_EXPORT.replace("\n", "\r\n"))) {
            AccessPolicy access = ClusterPolicyFile.parse(text, "f").access();

            assertThat(acls(access))
                    .extracting(
                            acl -> acl.entry().principal(),
                            acl -> acl.entry().host(),
                            acl -> acl.pattern().name())
                    .containsExactlyInAnyOrder(
                            tuple("User:User:shop", "localhost", "*.orders"),
                            tuple("User:User:shop", "localhost", "orders, payments"),
                            tuple("User:User:shop", "localhost", "a*b"));
            assertThat(access.quotas().getFirst().entity()).containsEntry("user", Optional.of("User:shop"));
            assertThat(access.users()).containsOnlyKeys("a,b");
        }
    }

    @Test
    void aSlipThatIsAddedToAnExportIsRefused() {
        String export = ClusterPolicyFile.format(ClusterPolicyFile.parse("access: [{user: a, write: b}]", "f"));

        assertThat(export).doesNotContain("verbatim");
        assertThatThrownBy(() -> ClusterPolicyFile.parse(export.replace("- b", "- b, c"), "f"))
                .hasMessageContaining("write [b, c]");
    }

    @Test
    @Tag("sweep")
    void whateverAClusterHoldsIsExportedAndReadBack() {
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            List<AclBinding> acls = Stream.generate(() -> acl(random)).limit(4).toList();
            QuotaBackup quota = new QuotaBackup(
                    Map.of("user", Optional.of(odd(random)), "client-id", Optional.of(odd(random))),
                    Map.of("request_percentage", round % 2 == 0 ? 1e-7 : Double.POSITIVE_INFINITY));
            String user = odd(random);
            ExistingAccess existing = existing(acls, List.of(quota), Map.of(user, Map.of("SCRAM-SHA-256", 4096)));
            String text = format(existing);

            ClusterPolicy read = ClusterPolicyFile.parse(text, text);

            assertThat(existing.leftOut()).isEmpty();
            assertThat(acls(read.access())).as(text).isEqualTo(Set.copyOf(acls));
            assertThat(read.access().quotas()).containsExactly(quota);
            assertThat(read.access().users()).containsOnlyKeys(user);
            assertThat(ClusterPolicyFile.format(read)).isEqualTo(text);
            String earlier = asEarlierExport(text);
            assertThat(ClusterPolicyFile.parse(earlier, earlier).access().grants())
                    .isEqualTo(read.access().grants());
        }
    }

    /** Earlier releases wrote no header and no {@code verbatim}, and left the quoting to the engine. */
    private static String asEarlierExport(String text) {
        Map<String, Object> root = new LinkedHashMap<>();
        ((Map<?, ?>) new Load(LoadSettings.builder().build()).loadFromString(text))
                .forEach((key, value) -> root.put(key.toString(), value));
        root.remove("verbatim");
        return YamlPolicyText.ofEarlierReleases(root);
    }

    @Test
    void whatAFileCannotSayIsLeftOutAndNamed() {
        ExistingAccess existing = existing(
                List.of(),
                List.of(
                        new QuotaBackup(Map.of("user", Optional.of("<default>")), Map.of("request_percentage", 1.0)),
                        new QuotaBackup(Map.of("tenant", Optional.of("a")), Map.of("request_percentage", 1.0)),
                        new QuotaBackup(Map.of("user", Optional.of("a")), Map.of("vendor_rate", 1.0))),
                Map.of("a", Map.of("UNKNOWN", 1)));

        AccessPolicy read = ClusterPolicyFile.parse(format(existing), "f").access();

        assertThat(existing.leftOut()).hasSize(4);
        assertThat(read.quotas()).isEmpty();
        assertThat(read.users()).containsOnlyKeys("a");
    }

    private static ExistingAccess existing(
            List<AclBinding> acls, List<QuotaBackup> quotas, Map<String, Map<String, Integer>> users) {
        return ExistingAccess.of(
                new AccessBackup(Observed.present(acls), Observed.present(quotas), Observed.present(users)));
    }

    private static String format(ExistingAccess existing) {
        return ClusterPolicyFile.format(
                new ClusterPolicy(TopicPolicies.builder().build(), existing.policy()));
    }

    private static Set<AclBinding> acls(AccessPolicy access) {
        return access.grants().stream().flatMap(grant -> grant.acls().stream()).collect(Collectors.toSet());
    }

    private static AclBinding acl(Random random) {
        ResourceType type = List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.CLUSTER)
                .get(random.nextInt(3));
        return new AclBinding(
                new ResourcePattern(
                        type,
                        type == ResourceType.CLUSTER ? "kafka-cluster" : odd(random),
                        random.nextBoolean() ? PatternType.LITERAL : PatternType.PREFIXED),
                new AccessControlEntry(
                        (random.nextBoolean() ? "User:" : "user:") + odd(random),
                        odd(random),
                        AclOperation.READ,
                        random.nextBoolean() ? AclPermissionType.ALLOW : AclPermissionType.DENY));
    }

    private static String odd(Random random) {
        return ODD.get(random.nextInt(ODD.size()));
    }
}
