// SPDX-License-Identifier: Apache-2.0
package startup;

import java.util.Set;
import io.quorate.health.monitor.HealthMonitor;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.NewPartitions;
import org.junit.jupiter.api.Test;
import org.apache.kafka.common.acl.AclOperation;
import static org.assertj.core.api.Assertions.assertThat;
import static startup.Kafka.topic;

/** Topics that are declared in properties. */
abstract class DeclarationCases {
    private final Kafka kafka = StartUpTest.kafka;

    @Test
    void moreThanDeclaredIsAWarningUnlessTheUserAsksForStrictness() throws Exception {
        kafka.create(topic("grown", 6, 3).configs(Map.of("retention.ms", "1209600000")));

        for (String less : List.of("partitions=3", "replication-factor=1", "retention=7d")) {
            App app = kafka.app("quorate.topics.grown." + less);
            assertThat(app.starts()).contains("WARN", "grown");
            assertThat(app.with("quorate.startup.on-drift=fail").fails()).contains("grown");
            assertThat(app.with("quorate.topics.grown.exact=true").fails()).contains("grown");
        }
        assertThat(kafka.app("quorate.topics.grown.partitions=3..", "quorate.startup.on-drift=fail").starts()).doesNotContain("WARN Kafka topics");
        for (String more : List.of("partitions=7..", "retention=30d", "min-in-sync-replicas=2")) {
            assertThat(kafka.app("quorate.topics.grown." + more).fails()).contains("grown");
        }
    }

    @Test
    void spellingOutTheFactorDoesNotWeakenATopicAndChosenValuesAreNotValidated() throws Exception {
        App app = kafka.app(
                "quorate.startup.mode=create-missing", "quorate.startup.on-drift=fail",
                "quorate.topics.implicit.partitions=1",
                "quorate.topics.explicit.partitions=1", "quorate.topics.explicit.replication-factor=3",
                "quorate.topics.exact.partitions=1", "quorate.topics.exact.exact=true",
                "quorate.topics.left.partitions=1", "quorate.topics.left.replication-factor=default");

        app.starts();
        app.starts();

        for (String name : List.of("implicit", "explicit", "exact")) {
            assertThat(kafka.shape(name)).as(name).isEqualTo("1/3/2");
        }
        assertThat(kafka.shape("left")).isEqualTo("1/1/1");
    }

    @Test
    void aProducersAclsAreEnough() throws Exception {
        App app = App.of(kafka.principal("shop", AclOperation.WRITE, AclOperation.DESCRIBE, AclOperation.CREATE)).with(topic("shop-orders", 1, 3));

        assertThat(app.starts()).doesNotContain("WARN Kafka topics");
        assertThat(kafka.topics()).contains("shop-orders");
        App withConfig = app.with("quorate.topics.shop-orders.retention=7d");
        assertThat(withConfig.starts()).contains("WARN", "not verified", "DESCRIBE_CONFIGS");
        assertThat(withConfig.with("quorate.startup.on-drift=fail").fails()).contains("DESCRIBE_CONFIGS");
        assertThat(app.with("quorate.topics.foreign.partitions=1").fails()).contains("foreign", "DESCRIBE");
    }

    @Test
    void variablesAndPlaceholdersInventNoTopic() throws Exception {
        App app = kafka.app("quorate.startup.mode=create-missing", "quorate.topics.order-events.partitions=1");

        app.withVariable("QUORATE_TOPICS_ORDEREVENTS_PARTITIONS", "2").starts();
        App typo = app.withVariable("QUORATE_TOPICS_ORDEREVNTS_PARTITIONS", "2");
        assertThat(typo.fails()).contains("did you mean order-events?", "QUORATE_TOPICS_ORDEREVNTS_NAME");
        assertThat(app.with("stage=dev", "quorate.topics.${stage}-clicks.partitions=1").fails()).contains("name=${stage}-clicks");

        assertThat(kafka.shape("order-events")).startsWith("2/");
        assertThat(kafka.topics()).doesNotContain("orderevents", "orderevnts", "stage-clicks");
    }

    @Test
    void coPartitionedTopicsAreCreatedAlikeAndMustStaySo() throws Exception {
        kafka.create(topic("customers", 5, 1));
        App app = kafka.app("quorate.startup.mode=create-missing", "quorate.topics.visits.co-partitioned-with=customers");

        app.starts();
        assertThat(kafka.shape("visits")).startsWith("5/");

        kafka.cluster().admin().createPartitions(Map.of("customers", NewPartitions.increaseTo(6))).all().get();
        kafka.settle();
        assertThat(app.fails()).contains("expected 6 partitions as in co-partitioned topic customers, found 5");
    }

    @Test
    void healthIsDownOnceADeclaredTopicIsGone() throws Exception {
        kafka.create(topic("gone", 1, 1));

        kafka.app("quorate.topics.gone.partitions=1").withHealth().starts(context -> {
            App.eventually(() -> assertThat(App.health(context)).startsWith("UP"));
            kafka.cluster().admin().deleteTopics(List.of("gone")).all().get();
            App.eventually(() -> assertThat(App.health(context)).startsWith("DOWN").contains("gone"));
        });
    }

    @Test
    void aMonitorOfOtherTopicsDoesNotHideADeclaredOne() throws Exception {
        kafka.create(topic("watched", 1, 3), topic("unwatched", 1, 3));
        HealthMonitor own = HealthMonitor.builder(kafka.cluster().clientConfig()).topics(Set.of("watched")).withoutGroups().start();

        kafka.app("quorate.topics.unwatched.partitions=1").bean("own", HealthMonitor.class, own).withHealth().starts(context -> {
            App.eventually(() -> assertThat(App.health(context)).startsWith("UP"));
            kafka.cluster().admin().deleteTopics(List.of("unwatched")).all().get();
            App.eventually(() -> assertThat(App.health(context)).startsWith("DOWN").contains("unwatched"));
        });
    }

    @Test
    void aStartCostsAboutAsMuchAsKafkaAdminWhateverElseTheClusterHas() throws Exception {
        NewTopic mine = topic("mine", 3, 3).configs(Map.of("retention.ms", "604800000"));
        kafka.create(mine, topic("mine-too", 1, 3));
        App app = kafka.app("quorate.topics.mine-too.partitions=1").with(mine);

        // A client picks its brokers at random, and each new connection costs a handshake.
        double plain = 0;
        double ours = 0;
        for (int start = 0; start < 3; start++) {
            plain += Traffic.of(app.with("quorate.enabled=false"), "request-total");
            ours += Traffic.of(app, "request-total");
        }
        System.out.println("Requests of three starts: " + ours + ", without the starter " + plain);
        assertThat(ours).isBetween(1.0, 1.5 * plain);

        double bytes = Traffic.of(app, "incoming-byte-total");
        kafka.create(topic("theirs", 200, 1));
        assertThat(Traffic.of(app, "incoming-byte-total") - bytes).isLessThan(2500);
        kafka.cluster().admin().deleteTopics(List.of("theirs")).all().get();
    }
}
