// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.access.AccessGrant;
import io.quorate.access.AccessPolicy;
import io.quorate.access.AccessRole;
import io.quorate.backup.QuotaBackup;
import io.quorate.policy.ClusterPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AclPermissionType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterPolicyFileTest {
    private static final String WHOLE = """
            owns: [shop.*]
            topics:
              - name: shop.orders
                partitions: 12
            access:
              - user: shop
                hosts: 10.0.0.7
                read: [shop.*, payments]
                write: shop.orders
                groups: [shop]
                streams: sums
                acls:
                  - {deny: [WRITE, delete], topic: shop.audit}
                  - {allow: ALL, group: "odd*", pattern: literal, host: "*"}
              - principal: User:CN=root,O=Shops
                operate: true
                monitor: false
            quotas:
              - {user: shop, clientId: <default>, producerByteRate: 1 MiB, requestPercentage: 12.5}
            users:
              shop: SCRAM-SHA-512
              old:
            """;

    @TempDir
    private Path directory;

    @Test
    void aFileHasTheSameModelAsTheCode() {
        ClusterPolicy policy = ClusterPolicyFile.parse(WHOLE, "shop.yaml");

        AccessPolicy access = policy.access();
        AccessGrant shop = access.grants().get(0);
        assertThat(policy.topics().topics()).containsExactly("shop.orders");
        assertThat(access.owned().names()).containsExactly("shop.*");
        assertThat(shop.principal()).isEqualTo("User:shop");
        assertThat(shop.hosts()).containsExactly("10.0.0.7");
        assertThat(shop.roles())
                .isEqualTo(Map.of(
                        AccessRole.READ_TOPICS, Set.of("shop.*", "payments"),
                        AccessRole.WRITE_TOPICS, Set.of("shop.orders"),
                        AccessRole.GROUPS, Set.of("shop"),
                        AccessRole.STREAMS, Set.of("sums")));
        assertThat(shop.rawAcls()).hasSize(3);
        assertThat(shop.rawAcls().stream().filter(acl -> acl.entry().permissionType() == AclPermissionType.DENY))
                .hasSize(2)
                .allMatch(acl -> acl.entry().host().equals("10.0.0.7"));
        assertThat(access.grants().get(1).roles()).containsOnlyKeys(AccessRole.OPERATE);
        assertThat(access.quotas())
                .containsExactly(new QuotaBackup(
                        Map.of("user", Optional.of("shop"), "client-id", Optional.empty()),
                        Map.of("producer_byte_rate", 1048576.0, "request_percentage", 12.5)));
        assertThat(access.users()).isEqualTo(Map.of("shop", Set.of("SCRAM-SHA-512"), "old", Set.of()));
    }

    @Test
    void whatIsWrittenIsReadAsTheSame() {
        ClusterPolicy policy = ClusterPolicyFile.parse(WHOLE, "shop.yaml");

        ClusterPolicy again = ClusterPolicyFile.parse(ClusterPolicyFile.format(policy), "again.yaml");

        assertThat(again.access().grants()).isEqualTo(policy.access().grants());
        assertThat(again.access().quotas()).isEqualTo(policy.access().quotas());
        assertThat(again.access().users()).isEqualTo(policy.access().users());
        assertThat(again.access().owned()).isEqualTo(policy.access().owned());
        assertThat(TopicPolicyFile.parse(WHOLE, "shop.yaml").topics()).containsExactly("shop.orders");
    }

    @Test
    void theKeysOfAQuotaAreWrittenInOneOrder() {
        String text = ClusterPolicyFile.format(ClusterPolicyFile.parse(
                "quotas: [{requestPercentage: 3, clientId: b, producerByteRate: 1, user: a, consumerByteRate: 2}]",
                "f"));

        assertThat(text)
                .containsSubsequence(
                        "user: a", "clientId: b", "consumerByteRate", "producerByteRate", "requestPercentage");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'access: [{user: shop, reads: [a]}]'|f:1: an entry of access has unknown key 'reads'",
                "'access: [{read: [a]}]'|f:1: an entry of access needs either 'user' or 'principal'",
                "'access: [{principal: shop, read: [a]}]'|f:1: expected a principal with a type and a name",
                "'access: [{user: shop, streams: a*}]'|f:1: streams needs one id",
                "'access: [{user: shop, acls: [{allow: JUMP, topic: a}]}]'|f:1: expected an ACL operation",
                "'access: [{user: shop, acls: [{allow: READ}]}]'|f:1: an ACL needs either 'allow' or 'deny'",
                "'access: [{user: shop, acls: [{allow: ALL, cluster: false}]}]'|names no resource",
                "'access: shop'|f:1: access must be a list",
                "'quotas: [{user: shop}]'|f:1: an entry of quotas needs one of",
                "'quotas: [{user: shop, producerByteRate: fast}]'|f:1: producerByteRate must be a number",
                "'users: {shop: PLAIN}'|f:1: user shop: the mechanism must be SCRAM-SHA-256",
                "'acess: []'|f:1: the file has unknown key 'acess'",
            })
    void errorsNameTheLine(String yaml, String message) {
        assertThatThrownBy(() -> ClusterPolicyFile.parse(yaml, "f"))
                .isInstanceOf(TopicPolicyFileException.class)
                .hasMessageContaining(message);
    }

    @Test
    void severalFilesAreOneDeclarationUnlessTwoAnswerForTheSame() throws IOException {
        Path shop = file("shop.yaml", "owns: shop.*\ntopics: [{name: shop.orders, partitions: 1}]\n");
        Path bank = file("bank.yaml", "owns: [bank.*]\naccess: {shop: {read: bank.rates}}\nrules: highly-available\n");

        ClusterPolicy both = ClusterPolicyFile.read(List.of(shop, bank));
        assertThat(both.topics().topics()).containsExactly("shop.orders");
        assertThat(both.topics().concerns("bank.rates")).isTrue();
        assertThat(both.access().owned().names()).containsExactly("bank.*", "shop.*");

        Path thief = file(
                "thief.yaml",
                "owns:\n- shop.o*\ntopics:\n- name: bank.safe\naccess:\n- user: thief\n  read:\n  - bank.rates\n");
        assertThatThrownBy(() -> ClusterPolicyFile.read(List.of(shop, bank, thief)))
                .isInstanceOf(TopicPolicyFileException.class)
                .hasMessageContainingAll(
                        "shop.yaml:1: owns [shop.*], and " + thief + ":2 owns [shop.o*]",
                        "thief.yaml:4: topic bank.safe belongs to [bank.*], which " + bank + ":1 owns",
                        "thief.yaml:8: 'read bank.rates' of User:thief belongs to [bank.*], which " + bank + ":1 owns");
        assertThatThrownBy(() -> ClusterPolicyFile.read(
                        List.of(file("a.yaml", "topics: [{name: a}]"), file("b.yaml", "\ntopics: [{name: a}]"))))
                .hasMessageContaining(
                        "a.yaml:1: topic a is also declared at " + directory.resolve("b.yaml") + ":2; keep one");
    }

    private Path file(String name, String yaml) throws IOException {
        return Files.writeString(directory.resolve(name), yaml);
    }
}
