// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import static io.quorate.architecture.Golden.assertGolden;
import static io.quorate.config.Scene.entry;
import static org.apache.kafka.clients.admin.ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG;
import static org.apache.kafka.clients.admin.ConfigEntry.ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG;
import static org.apache.kafka.clients.admin.ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG;
import static org.apache.kafka.clients.admin.ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
import static org.apache.kafka.clients.admin.ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Gap;
import io.quorate.cluster.TopicVisibility;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class ConfigPlannerTest {
    private static final ConfigUpdate CLUSTER = ConfigUpdate.of(Configs.cluster());
    private static final ConfigUpdate BROKER = ConfigUpdate.of(Configs.broker(1));
    private static final ConfigUpdate ONE_DAY = CLUSTER.set("log.retention.ms", "86400000");
    private static final ConfigUpdate FOREVER = CLUSTER.set("log.retention.ms", "-1");

    private final Scene scene = new Scene().withBroker(1);

    private static List<String> atRisk(ConfigPlan plan) {
        return plan.effects().stream()
                .filter(effect -> !effect.risks().isEmpty())
                .map(ConfigPlan.Effect::subjectText)
                .toList();
    }

    @Test
    void plansAndRefusalsAreThoseOfTheGoldenFile() {
        scene.withTopic("orders", Map.of(), 1);
        ConfigPlan risky = scene.plan(ONE_DAY);

        assertGolden(
                "config-plan",
                String.join(
                        "\n\n",
                        risky.describe(),
                        scene.objection(risky),
                        scene.plan(BROKER.set("log.retention.hours", "1").set("log.retension.ms", "1"))
                                .describe()));
    }

    @Test
    void onlyTopicsThatInheritALowerValueOnOneOfTheirBrokersAreAtRisk() {
        scene.withBroker(2, entry("log.retention.hours", "1", STATIC_BROKER_CONFIG))
                .withTopic("both", Map.of(), 1, 2)
                .withTopic("second", Map.of(), 2)
                .withTopic("own", Map.of("retention.ms", "5"), 1)
                .withTopic("compacted", Map.of("cleanup.policy", "compact"), 1);

        ConfigPlan plan = scene.plan(ONE_DAY);

        assertThat(atRisk(plan)).containsExactly("topic both");
        assertThat(plan.describe())
                .contains("broker 2: log.retention.ms 3600000 (1h) (STATIC_BROKER) -> 86400000 (1d)")
                .doesNotContain("topic own");
        assertThat(plan.toJson()).contains("\"DATA_LOSS\"", "\"value\": \"604800000\"", "\"clusterId\": \"here\"");
        assertThat(scene.plan(FOREVER).risks()).isEmpty();
    }

    @Test
    void whatWasNotSeenCountsAsTheWorstCase() {
        scene.withTopic("down", Map.of(), 3).withTopic("denied", Map.of(), 1);
        scene.topicConfigs.remove("denied");
        scene.visibility = TopicVisibility.partial(Set.of("secret"));

        assertThat(atRisk(scene.plan(ONE_DAY)))
                .containsExactly(
                        "topic denied (its configs could not be read)", "topic down", "hidden or unreadable topics");
        assertThat(scene.plan(FOREVER).risks()).isEmpty();
    }

    @Test
    void noConsentReachesAHiddenInternalTopic() {
        ConfigUpdate limit = CLUSTER.set("log.retention.bytes", "1000");
        scene.visibility = TopicVisibility.partial(Set.of("secret", "__share_group_state"));
        assertThat(scene.objection(scene.plan(limit), Risk.DATA_LOSS)).contains("the hidden topic __share_group_state");
        assertThat(scene.objection(scene.plan(FOREVER))).isEmpty();

        scene.visibility = TopicVisibility.partial(Set.of("secret", "__consumer_offsets"));
        assertThat(scene.objection(scene.plan(limit), Risk.DATA_LOSS)).isEmpty();

        scene.visibility = TopicVisibility.complete();
        scene.withTopic("__share_group_state", Map.of("retention.bytes", "-1"), 1);
        assertThat(scene.objection(scene.plan(limit), Risk.DATA_LOSS)).isEmpty();
    }

    @Test
    void aHiddenInternalTopicKeepsNoDefaultFromChangingThatKafkaOverridesOnIt() {
        scene.visibility = TopicVisibility.partial(
                Set.of("__consumer_offsets", "__transaction_state", "__share_group_state", "__remote_log_metadata"));

        for (ConfigUpdate update : List.of(
                ONE_DAY,
                CLUSTER.set("log.cleanup.policy", "compact"),
                CLUSTER.set("log.cleanup.policy", "compact,delete"))) {
            assertThat(scene.objection(scene.plan(update), Risk.values())).isEmpty();
            assertThat(scene.objection(scene.plan(update))).isNotEmpty();
        }
    }

    @Test
    void aSizeLimitIsRefusedIfInternalTopicsAreLikelyToBeHidden() {
        ConfigUpdate limit = CLUSTER.set("log.retention.bytes", "1000");
        TopicVisibility unknown = TopicVisibility.unknown(new Gap("ACLs", Gap.Category.DENIED, "no ACL"));
        scene.visibility = unknown;
        assertThat(scene.objection(scene.plan(limit), Risk.DATA_LOSS)).contains("assumeAllTopicsVisible()");
        assertThat(scene.objection(scene.plan(ONE_DAY), Risk.DATA_LOSS)).isEmpty();

        scene.visibility = unknown.acknowledged();
        assertThat(scene.objection(scene.plan(limit), Risk.DATA_LOSS)).isEmpty();

        scene.visibility = unknown;
        scene.withTopic("__consumer_offsets", Map.of("cleanup.policy", "compact"), 1);
        assertThat(scene.objection(scene.plan(limit), Risk.DATA_LOSS)).isEmpty();
    }

    @Test
    void aShadowedDefaultIsRefusedUnlessThatIsAccepted() {
        scene.withBroker(2, entry("log.retention.ms", "5", DYNAMIC_BROKER_CONFIG))
                .withTopic("second", Map.of(), 2);

        assertThat(scene.plan(ONE_DAY).problems())
                .singleElement()
                .asString()
                .contains("broker 2 has its own log.retention.ms=5");
        assertThat(scene.plan(ONE_DAY.keepBrokerOverrides()).problems()).isEmpty();
        assertThat(scene.plan(ONE_DAY.keepBrokerOverrides()).describe()).doesNotContain("topic second");
        assertThat(scene.plan(CLUSTER.set("log.retention.ms", "5")).problems()).isEmpty();
    }

    @Test
    void wrongKeysAreAllNamedWithoutTheirValues() {
        ConfigPlan plan = scene.plan(BROKER.set("retention.ms", "1")
                .set("listener.name.outside.ssl.key.pasword", "hunter2")
                .set("listener.name.OUTSIDE.ssl.key.password", "hunter2")
                .remove("log.retention.hours"));

        assertThat(plan.problems()).hasSize(4);
        assertThat(plan + plan.toJson())
                .contains(
                        "did you mean log.retention.ms?",
                        "did you mean listener.name.outside.ssl.key.password?",
                        "expected one of [outside]",
                        "is static")
                .doesNotContain("hunter2");
        assertThat(scene.plan(BROKER.setUnchecked("plugin.key", "hunter2")).describe())
                .startsWith("Will change")
                .doesNotContain("hunter2");
        assertThatThrownBy(() -> BROKER.set("password=hunter2", "")).hasMessageNotContaining("hunter2");
        assertThatThrownBy(() -> BROKER.set("a", "1").remove("a")).hasMessageContaining("twice");
        assertThatThrownBy(() -> Configs.broker(-1)).hasMessageContaining("broker id");
        assertThatThrownBy(() -> Configs.topic(" ")).hasMessageContaining("a name");
    }

    @Test
    void noPartOfASecretIsQuoted() {
        ConfigUpdate update = BROKER.setUnchecked(
                        "listener.name.outside.plain.sasl.jaas.config", "Module required user_a=\"hunter2\" stray;")
                .set("listener.name.outside.ssl.key.password", "xyz")
                .setUnchecked("listener.name.outside.ssl.keystore.password", "xyz-and-more");
        var error = new InvalidRequestException(
                "hunter2, xyz, xyz-and-more: Value not specified for key 'stray' in JAAS config");

        ConfigPlan rejected = ConfigPlanner.plan(scene.seen(update.resource()), update, writes -> Optional.of(error));

        assertThat(rejected.problems())
                .singleElement()
                .asString()
                .endsWith("[hidden], [hidden], [hidden]: Value not specified for key [hidden] in JAAS config");
    }

    @Test
    void aSecretIsNeverQuotedAndCannotBeRestored() {
        String key = "listener.name.outside.ssl.key.password";
        ConfigUpdate update = BROKER.set(key, "hunter2");
        ObservedConfigs seen =
                scene.withBroker(1, entry(key, null, DYNAMIC_BROKER_CONFIG)).seen(update.resource());

        ConfigPlan rejected =
                ConfigPlanner.plan(seen, update, writes -> Optional.of(new InvalidRequestException("bad hunter2")));
        ConfigPlan unvalidated = ConfigPlanner.plan(seen, update, writes -> Optional.of(new TimeoutException("late")));

        assertThat(rejected.problems())
                .singleElement()
                .returns(Problem.Kind.INVALID, Reason::kind)
                .asString()
                .endsWith("bad [hidden]");
        assertThat(unvalidated.problems()).isEmpty();
        assertThat(unvalidated.unverified())
                .singleElement()
                .asString()
                .startsWith("not validated by brokers")
                .doesNotContain("hunter2");
        assertThat(List.of(update, rejected, unvalidated))
                .allSatisfy(value ->
                        assertThat(value.toString()).contains("broker 1").doesNotContain("hunter2"));
        assertThat(unvalidated.describe())
                .contains("not validated", "cannot be rolled back", "consent to [AVAILABILITY]");
        assertThat(unvalidated.basis().objectionsToUndo(seen))
                .singleElement()
                .asString()
                .contains("sensitive");
    }

    @Test
    void anEqualValueIsNotWrittenExceptForThePathOfAStore() {
        String path = "listener.name.outside.ssl.keystore.location";
        scene.withBroker(
                1, entry(path, "/key", DYNAMIC_BROKER_CONFIG), entry("max.connections", "50", DYNAMIC_BROKER_CONFIG));

        ConfigPlan plan = scene.plan(BROKER.set(path, "/key").set("max.connections", " 50"));

        assertThat(plan.basis().writes()).containsOnlyKeys(path);
        assertThat(plan.risks()).isEmpty();
        assertThat(scene.plan(BROKER.set("max.connections", "60")).risks()).isEmpty();
        assertThat(scene.plan(BROKER.set("max.connections", "6")).risks()).containsExactly(Risk.AVAILABILITY);
        assertThat(scene.plan(BROKER).describe()).startsWith("Nothing to change");
    }

    @Test
    void eligibleLeaderReplicasAndInternalTopicsAreProtected() {
        scene.elr = 1;
        scene.withTopic("__share_group_state", Map.of(), 1, 2)
                .withTopic("__consumer_offsets", Map.of("cleanup.policy", "compact"), 1);

        assertThat(scene.plan(CLUSTER.set("min.insync.replicas", "2")).describe())
                .contains("clear eligible leader replicas", "Needs consent to");
        assertThat(scene.plan(CLUSTER.set("log.retention.bytes", "9"))
                        .problems()
                        .toString())
                .contains("__share_group_state inherits");
        scene.described = new Config(List.of(entry("cleanup.policy", "compact", DYNAMIC_TOPIC_CONFIG)));
        assertThat(scene.plan(ConfigUpdate.of(Configs.topic("__consumer_offsets"))
                                .remove("cleanup.policy"))
                        .problems()
                        .toString())
                .contains("internal topics");
    }

    @Test
    void noConsentEndangersAnInternalTopicWhoseConfigsAreUnreadable() {
        scene.withTopic("__share_group_state", Map.of(), 1)
                .withTopic("__consumer_offsets", Map.of(), 1)
                .withTopic("orders", Map.of(), 1)
                .topicConfigs
                .clear();

        assertThat(scene.objection(scene.plan(ONE_DAY), Risk.DATA_LOSS))
                .isEqualTo(
                        "topic __share_group_state (its configs could not be read) may inherit retention.ms: it is one of"
                                + " Kafka's internal topics, and loses state unless it has retention.ms=-1; plan again with"
                                + " DESCRIBE_CONFIGS on the topic");
        assertThat(scene.plan(CLUSTER.set("log.retention.ms", "-1")).problems()).isEmpty();
        scene.withTopic("__share_group_state", Map.of("retention.ms", "-1"), 1);
        assertThat(scene.objection(scene.plan(ONE_DAY), Risk.DATA_LOSS)).isEmpty();
    }

    @Test
    void aRemovalFromATopicIsJudgedByTheDefaultsOfItsBrokers() {
        scene.withTopic("orders", Map.of(), 1).described =
                new Config(List.of(entry("retention.ms", "999999999", DYNAMIC_TOPIC_CONFIG)));
        ConfigUpdate removal = ConfigUpdate.of(Configs.topic("orders")).remove("retention.ms");
        ConfigPlan plan = scene.plan(removal);

        assertThat(plan.describe()).contains("-> 604800000 (7d) (DEFAULT); DATA_LOSS");
        assertThat(scene.withBroker(1, entry("log.retention.hours", "1", STATIC_BROKER_CONFIG))
                        .objection(plan, Risk.DATA_LOSS))
                .contains("stale");
        scene.brokers.clear();
        assertThat(scene.plan(removal).describe()).contains("-> none or unknown; DATA_LOSS");
    }

    @Test
    void aPlanIsStaleOnlyIfWhatItShowedNoLongerHolds() {
        ConfigPlan plan = scene.withTopic("orders", Map.of(), 1).plan(ONE_DAY);

        assertThat(scene.objection(plan)).contains("no consent to [DATA_LOSS]");
        assertThat(scene.withTopic("harmless", Map.of("cleanup.policy", "compact"), 1)
                        .objection(plan, Risk.DATA_LOSS))
                .isEmpty();
        assertThat(scene.withTopic("new", Map.of(), 1).objection(plan, Risk.DATA_LOSS))
                .contains("stale", "topic new");
        scene.described = new Config(List.of(entry("log.retention.ms", "7", DYNAMIC_DEFAULT_BROKER_CONFIG)));
        assertThat(scene.objection(plan, Risk.DATA_LOSS)).contains("stale", "is 7");
        scene.clusterId = "there";
        assertThat(scene.objection(plan, Risk.DATA_LOSS)).contains("this is cluster there");
    }

    @Test
    void aDefaultIsConfirmedOnlyOnceEveryBrokerHasIt() {
        ConfigEntry written = entry("log.retention.ms", "86400000", DYNAMIC_DEFAULT_BROKER_CONFIG);
        scene.withBroker(2, written).described = new Config(List.of(written));

        assertThat(ConfigRun.differences(ONE_DAY.edits(), scene.seen(Configs.cluster())))
                .singleElement()
                .asString()
                .startsWith("broker 1");
        assertThat(ConfigRun.differences(
                        ONE_DAY.edits(), scene.withBroker(1, written).seen(Configs.cluster())))
                .isEmpty();
    }

    @Test
    void anUndoLeavesAColleaguesLevelAlone() {
        scene.described = new Config(List.of(entry("root", "INFO", DYNAMIC_BROKER_LOGGER_CONFIG)));
        ConfigPlan plan = scene.plan(ConfigUpdate.of(Configs.loggers(1)).set("root", "DEBUG"));
        scene.described = new Config(List.of(entry("root", "TRACE", DYNAMIC_BROKER_LOGGER_CONFIG)));

        assertThat(plan.basis().undo().edits()).containsExactly(Map.entry("root", Optional.of("INFO")));
        assertThat(plan.basis().objectionsToUndo(scene.seen(plan.resource())))
                .singleElement()
                .asString()
                .contains("TRACE");
    }

    @Test
    void aDescriptionShowsNoSensitiveValueEvenIfABrokerSendsOne() {
        ConfigDescription description = new ConfigDescription(
                Configs.broker(1), Scene.broker(entry("ssl.key.password", "hunter2", STATIC_BROKER_CONFIG)));

        assertThat(description + description.toJson())
                .contains("log.retention.ms is not set", "\"sensitive\": true")
                .doesNotContain("hunter2");
        assertThat(description.value("ssl.key.password")).isEmpty();
    }

    @Test
    void theFileOfAReloadIsValidatedUnderAnotherSpellingOfItsPath() {
        String path = "listener.name.outside.ssl.keystore.location";

        assertThat(scene.plan(BROKER.set(path, "/key")).basis().toValidate())
                .containsEntry(path, Optional.of("/./key"));
        assertThat(scene.plan(BROKER.set(path, "/key")).basis().writes()).containsEntry(path, Optional.of("/key"));
        assertThat(scene.plan(BROKER.set(path, "/new")).basis().toValidate()).containsEntry(path, Optional.of("/new"));
    }

    @Test
    void aListenerPrefixOnAConfigOfTheWholeBrokerIsRefused() {
        assertThat(scene.plan(BROKER.set("listener.name.outside.log.retention.ms", "1"))
                        .describe())
                .contains("Refused", "log.retention.ms cannot be set for one listener");
        assertThat(scene.plan(BROKER.set("listener.name.outside.max.connections", "200"))
                        .problems())
                .isEmpty();
    }

    @Test
    void aRateOrAnExpiryInTheWrongUnitNeedsConsent() {
        String rate = "leader.replication.throttled.rate";
        String expiry = "producer.id.expiration.ms";
        scene.withBroker(1, entry(expiry, "86400000", STATIC_BROKER_CONFIG));

        assertThat(scene.plan(BROKER.set(rate, "50")).risks()).containsExactly(Risk.AVAILABILITY);
        assertThat(scene.plan(BROKER.set(expiry, "3600")).risks()).containsExactly(Risk.PRODUCER_BREAK);
        assertThat(scene.plan(BROKER.set(rate, "50000000").set(expiry, "3600000"))
                        .risks())
                .isEmpty();
    }

    @Test
    void setUncheckedIsConsentOnlyToAKeyThatQuorateDoesNotKnow() {
        scene.withTopic("orders", Map.of(), 1).described =
                new Config(List.of(entry("vendor.key", "1", DYNAMIC_TOPIC_CONFIG)));
        ConfigUpdate topic = ConfigUpdate.of(Configs.topic("orders"));
        ConfigPlan checked = scene.plan(topic.set("vendor.key", "2"));
        ConfigPlan unchecked = scene.plan(topic.setUnchecked("vendor.key", "2"));

        assertThat(checked.risks()).containsExactly(Risk.DATA_LOSS);
        assertThat(scene.objection(unchecked)).isEmpty();
        assertThat(scene.objection(unchecked, Risk.DATA_LOSS)).isEmpty();
        assertThat(scene.objection(scene.plan(BROKER.setUnchecked("plugin.key", "1"))))
                .isEmpty();
        assertThat(scene.plan(BROKER.setUnchecked("log.retention.ms", "1")).risks())
                .containsExactly(Risk.DATA_LOSS);

        scene.described = new Config(List.of(entry("vendor.key", "2", DYNAMIC_TOPIC_CONFIG)));
        assertThat(scene.plan(checked.basis().undo()).risks()).containsExactly(Risk.DATA_LOSS);
        assertThat(scene.plan(unchecked.basis().undo()).risks()).isEmpty();
    }

    @Test
    void aBrokerChangeWithoutALikelyVictimIsANote() {
        scene.visibility = TopicVisibility.partial(Set.of("secret"));
        for (String key : List.of("max.connections", "vendor.key", "log.roll.ms")) {
            ConfigPlan plan = scene.withBroker(1, entry(key, "604800000", STATIC_BROKER_CONFIG))
                    .plan(BROKER.set(key, "60000"));

            assertThat(scene.objection(plan)).isEmpty();
            assertThat(plan.notes()).as(key).hasSize(1);
        }
    }

    @Test
    void offeringMoreTlsChoicesNeedsNoConsent() {
        String protocols = "listener.name.outside.ssl.enabled.protocols";
        scene.withBroker(
                1,
                entry("ssl.enabled.protocols", "TLSv1.2", STATIC_BROKER_CONFIG),
                entry("ssl.cipher.suites", "", STATIC_BROKER_CONFIG));

        assertThat(scene.objection(scene.plan(BROKER.set(protocols, "TLSv1.3, TLSv1.2"))))
                .isEmpty();
        assertThat(scene.plan(BROKER.set(protocols, "TLSv1.3")).risks()).containsExactly(Risk.AVAILABILITY);
        assertThat(scene.plan(BROKER.set("listener.name.outside.ssl.cipher.suites", "TLS_AES_128_GCM_SHA256"))
                        .risks())
                .containsExactly(Risk.AVAILABILITY);
    }

    @Test
    void aValueIsConfirmedInTheFormThatBrokersReport() {
        scene.withBroker(
                1,
                entry("log.cleaner.min.cleanable.ratio", "0.5", DYNAMIC_BROKER_CONFIG),
                entry("log.cleanup.policy", "delete", DYNAMIC_BROKER_CONFIG));
        ConfigUpdate update =
                BROKER.set("log.cleaner.min.cleanable.ratio", ".50").set("log.cleanup.policy", "delete, delete");

        assertThat(ConfigRun.differences(update.edits(), scene.seen(update.resource())))
                .isEmpty();
    }

    @Test
    void aNewRiskVoidsATicketButAnotherTopicWithAnApprovedOneDoesNot() {
        ConfigPlan harmless = scene.withTopic("accounts", Map.of("cleanup.policy", "compact"), 1)
                .plan(ONE_DAY);
        String risky = scene.withTopic("logs", Map.of(), 1).plan(ONE_DAY).toJson();

        harmless.requireSameAs(risky);
        scene.withTopic("later", Map.of(), 1).plan(ONE_DAY).requireSameAs(risky);
        assertThatThrownBy(() -> scene.plan(ONE_DAY).requireSameAs(harmless.toJson()))
                .hasMessageContaining("risk DATA_LOSS of retention.ms of topic logs");
        assertThatThrownBy(() ->
                        scene.withTopic("accounts", Map.of(), 1).plan(ONE_DAY).requireSameAs(risky))
                .hasMessageContaining("risk DATA_LOSS of retention.ms of topic accounts");
    }

    @Test
    void aBrokerWithoutLog4jIsNotMistakenForAMisspeltLogger() {
        assertThat(scene.plan(ConfigUpdate.of(Configs.loggers(1)).set("root", "DEBUG"))
                        .describe())
                .contains("reports no loggers");
    }
}
