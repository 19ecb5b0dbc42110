// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.access.AccessConsent;
import io.quorate.problem.Subject;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConsentTest {
    @Test
    void aConsentFromTextEqualsTheOneThatAProgramCreates() {
        List<Consent> parsed = Stream.of(
                        "orders=ordering",
                        "topic orders=DATA_LOSS",
                        "User:shop=UNKNOWN_OWNER",
                        "User:CN=shop,O=Shops=AVAILABILITY",
                        "quota of user shop=AVAILABILITY")
                .map(Consent::parse)
                .toList();
        List<Consent> created = List.of(
                new TopicConsent("orders", Risk.ORDERING),
                new TopicConsent("orders", Risk.DATA_LOSS),
                new AccessConsent("User:shop", Risk.UNKNOWN_OWNER),
                new AccessConsent("User:CN=shop,O=Shops", Risk.AVAILABILITY),
                new AccessConsent("quota of user shop", Risk.AVAILABILITY));

        assertThat(parsed).isEqualTo(created).hasSameHashCodeAs(created);
        assertThat(created).isEqualTo(parsed).doesNotHaveDuplicates();
    }

    @Test
    void anAccessConsentIsNeverOneForATopic() {
        assertThat((Consent) new AccessConsent("orders", Risk.UNKNOWN_OWNER))
                .isNotEqualTo(new TopicConsent("orders", Risk.UNKNOWN_OWNER));
        assertThatThrownBy(() -> new AccessConsent("topic orders", Risk.UNKNOWN_OWNER))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("literal topic orders");
    }

    static Stream<Subject> subjects() {
        return Stream.of(
                new Subject.Cluster(),
                new Subject.Broker(3),
                new Subject.Topic("orders"),
                new Subject.Topic("topic"),
                new Subject.Group("billing"),
                new Subject.Group("a=b: \"c\"\nd "),
                new Subject.GroupOffset("a in b-0", new TopicPartition("orders-1", 12)),
                new Subject.Config(new Subject.Topic("orders"), "retention.ms"),
                new Subject.Config(new Subject.Broker(1), "log.retention.ms"),
                new Subject.Config(new Subject.Group("two words"), "share.auto.offset.reset"),
                new Subject.Config(new Subject.Cluster(), "min.insync.replicas"),
                new Subject.Principal("User:CN=shop, O=Shops"),
                new Subject.Quota("client-id a:b, user <default>"),
                new Subject.Acl("deny User:shop from * READ on literal topic orders"),
                new Subject.AclResource("prefixed transactional id shop:"),
                new Subject.Other("the loggers of broker 1"));
    }

    @ParameterizedTest
    @MethodSource("subjects")
    void everySubjectSurvivesTheTripAsText(Subject subject) {
        Consent consent = Consent.of(subject, Risk.AVAILABILITY);

        assertThat(Consent.parse(consent.text()).subject()).isEqualTo(subject);
        assertThat(Consent.parse(consent.text())).isEqualTo(consent);
    }

    @ParameterizedTest
    @ValueSource(strings = {"billing in orders-0", "billing in orders-007", "billing in orders-99999999999", ""})
    void aGroupWhoseIdLooksLikeAnotherSubjectKeepsItsConsent(String groupId) {
        Consent consent = Consent.of(new Subject.Group(groupId), Risk.DATA_LOSS);

        assertThat(Consent.parse(consent.text())).isEqualTo(consent);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "orders",
                "=ORDERING",
                " =ORDERING",
                "orders=",
                "orders=SAFE",
                "orders=luck",
                "User:shop=ORDERING"
            })
    void whatIsNoConsentIsRefused(String text) {
        assertThatThrownBy(() -> Consent.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }
}
