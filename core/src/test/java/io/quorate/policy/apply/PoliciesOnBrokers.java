// SPDX-License-Identifier: Apache-2.0
package io.quorate.policy.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.access.Caller;
import io.quorate.access.ExistingAccess;
import io.quorate.access.apply.AccessReconciler;
import io.quorate.backup.QuotaBackup;
import io.quorate.observe.Live;
import io.quorate.policy.ClusterPolicy;
import io.quorate.policy.PolicyChanges;
import io.quorate.policy.PolicyConsents;
import io.quorate.policy.PolicyReport;
import io.quorate.policy.RandomCluster;
import io.quorate.result.Consent;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.topic.ExistingTopics;
import io.quorate.topic.Mode;
import io.quorate.topic.PlanReport;
import io.quorate.topic.yaml.ClusterPolicyFile;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Checks of plans that join another class's cluster: one broker with an authorizer and Kafka's defaults. */
public final class PoliciesOnBrokers {
    private final TestCluster cluster;
    private final Admin admin;
    private final PolicyReconciler policy;

    public PoliciesOnBrokers(TestCluster cluster) {
        this.cluster = cluster;
        this.admin = cluster.admin();
        this.policy = Quorate.using(admin).policy().as(Caller.superUser());
    }

    public void aPlanLeavesOutWhatBrokersWouldReject() {
        create(List.of(new NewTopic("checked.old", 1, (short) 1)));
        ClusterPolicy invalid = file("""
                checked.a: {configs: {cleanup.policy: archive}}, checked.b: {configs: {retention.mss: 1}},
                checked.c: {configs: {segment.bytes: 1000}}, checked.d: {replicationFactor: 3},
                checked.old: {configs: {segment.bytes: 1000}}""");
        ClusterPolicy onlyBrokersKnow = file("checked.tiered: {configs: {remote.storage.enable: true}}");

        try (Admin reader = readerOf("checked.")) {
            PolicyReconciler readOnly = Quorate.using(reader).policy();
            for (PolicyReconciler planner : List.of(policy, readOnly)) {
                PlanReport plan = check(planner, invalid);
                assertThat(plan.count(PlanReport.Status.FAILED))
                        .as(plan.describe())
                        .isEqualTo(5);
                assertThat(plan.exitCode()).isEqualTo(1);
                assertThat(planner.plan(invalid, Mode.RECONCILE_SAFE, PolicyConsents.none())
                                .isEmpty())
                        .isTrue();
            }
            assertThat(check(readOnly, onlyBrokersKnow).describe())
                    .contains("will create topic checked.tiered", "not validated by brokers", "CREATE");
        }
        assertThat(check(policy, onlyBrokersKnow).describe()).contains("would reject", "Tiered Storage");
        assertThat(check(policy, file("checked.fine: {}, checked.old: {retention: 30d}"))
                        .describe())
                .contains("2 to change.")
                .doesNotContain("validated");
        assertThat(Live.get(admin.listTopics().names())).doesNotContain("checked.fine");
        assertThat(overrides("checked.old")).isEmpty();
    }

    public void brokersValidateQuotas() {
        // Only brokers see that this is no IPv6 address.
        ClusterPolicy file = ClusterPolicyFile.parse("""
                verbatim: ["1:2:3"]
                quotas:
                  - {ip: "1:2:3", connectionCreationRate: 5}
                  - {user: validated, producerByteRate: 1 MB}
                  - {user: zero, producerByteRate: 0}
                """, "test");
        PolicyReport report = policy.observe(file);
        Set<Consent> consents = report.access().violations().stream()
                .map(drift -> drift.subject() + "=AVAILABILITY")
                .map(Consent::parse)
                .collect(Collectors.toSet());

        PlanReport plan = policy.check(report, Mode.RECONCILE, consents);

        assertThat(plan.count(PlanReport.Status.FAILED)).as(plan.describe()).isEqualTo(2);
        assertThat(plan.count(PlanReport.Status.PLANNED)).isOne();
        assertThat(plan.describe()).doesNotContain("not validated");
        assertThat(Live.get(admin.describeClientQuotas(ClientQuotaFilter.all()).entities())
                        .toString())
                .doesNotContain("validated");
        try (Admin reader = readerOf("quota.")) {
            assertThat(Quorate.using(reader)
                            .policy()
                            .check(report, Mode.RECONCILE, consents)
                            .describe())
                    .contains("not validated by brokers", "ALTER_CONFIGS");
        }
    }

    public void anOverrideIsJudgedByTheDefaultThatFollowsIt() {
        create(List.of(
                new NewTopic("kept.ledger", 1, (short) 1).configs(Map.of("retention.ms", "-1")),
                new NewTopic("kept.hour", 1, (short) 1).configs(Map.of("retention.ms", "3600000"))));
        ClusterPolicy exact = file("kept.ledger: {exact: true}, kept.hour: {exact: true}");
        Set<Consent> consents =
                Set.of(Consent.parse("kept.ledger=UNKNOWN_OWNER"), Consent.parse("kept.hour=UNKNOWN_OWNER"));

        PolicyChanges changes = policy.plan(exact, Mode.RECONCILE, consents);

        assertThat(changes.topics().steps())
                .singleElement()
                .satisfies(step -> assertThat(step.describe())
                        .isEqualTo("alter topic kept.hour: remove retention.ms (3600000 -> 604800000)"));
        assertThat(changes.describe()).contains("consent to DATA_LOSS is required", "default 604800000 applies");
        try (Admin reader = readerOf("kept.")) {
            assertThat(Quorate.using(reader)
                            .policy()
                            .plan(exact, Mode.RECONCILE, consents)
                            .describe())
                    .contains("is unknown")
                    .doesNotContain("will alter topic");
        }

        defaultRetention(AlterConfigOp.OpType.SET, "1800000");
        assertThat(policy.applyPlan(changes).describe()).contains("REFUSED_STALE");
        assertThat(overrides("kept.hour")).containsKey("retention.ms");

        defaultRetention(AlterConfigOp.OpType.DELETE, "604800000");
        assertThat(policy.applyPlan(changes).describe())
                .contains("DONE: alter topic kept.hour", "Not done: kept.ledger");
        assertThat(overrides("kept.hour")).isEmpty();
    }

    /** With other names, the export stands for another, empty cluster. */
    public void exportApplyAndPlanEndWithAnEmptyPlan(long seed) {
        RandomCluster random = RandomCluster.of(new Random(seed), "original", 8);
        create(random.topics());
        Live.get(admin.createAcls(random.acls()).all());
        Live.get(admin.alterClientQuotas(random.quotas().stream()
                        .map(PoliciesOnBrokers::alteration)
                        .toList())
                .all());
        Live.until(
                () -> Live.get(admin.describeAcls(AclBindingFilter.ANY).values()),
                acls -> acls.containsAll(random.acls()));
        Live.until(
                () -> Live.get(
                        admin.describeClientQuotas(ClientQuotaFilter.all()).entities()),
                quotas -> random.quotas().stream()
                        .allMatch(quota -> quota.limits().equals(quotas.get(quota.kafkaEntity()))));
        String exported = ClusterPolicyFile.format(new ClusterPolicy(
                ExistingTopics.of(Quorate.using(admin).observe()).policies(),
                ExistingAccess.of(AccessReconciler.using(admin).observe().access())
                        .policy()));

        for (String text : List.of(exported, exported.replace("original", "copy"))) {
            ClusterPolicy declared = ClusterPolicyFile.parse(text, "cluster.yaml");
            PolicyResult result =
                    policy.apply(declared, Mode.RECONCILE, RandomCluster.allConsents(policy.observe(declared)));

            assertThat(result.topics().results()).hasSize(text.equals(exported) ? 0 : 8);
            Live.until(() -> check(policy, declared).describe(), plan -> plan.endsWith("everything is as declared."));
        }
        for (NewTopic topic : random.topics()) {
            assertThat(overrides(topic.name().replace("original", "copy"))).isEqualTo(overrides(topic.name()));
        }
    }

    private static ClientQuotaAlteration alteration(QuotaBackup quota) {
        return new ClientQuotaAlteration(
                quota.kafkaEntity(),
                quota.limits().entrySet().stream()
                        .map(limit -> new ClientQuotaAlteration.Op(limit.getKey(), limit.getValue()))
                        .toList());
    }

    private void defaultRetention(AlterConfigOp.OpType operation, String expected) {
        ConfigResource everyBroker = new ConfigResource(ConfigResource.Type.BROKER, "");
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry("log.retention.ms", expected), operation);
        Live.get(admin.incrementalAlterConfigs(Map.of(everyBroker, List.of(change)))
                .all());
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        Live.until(
                () -> describe(broker).get("log.retention.ms"),
                entry ->
                        operation == AlterConfigOp.OpType.SET ? expected.equals(entry.value()) : entry.value() == null);
    }

    private Admin readerOf(String prefix) {
        List<AclBinding> acls = Set.of(AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS).stream()
                .map(operation -> new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, prefix, PatternType.PREFIXED),
                        new AccessControlEntry("User:reviewer", "*", operation, AclPermissionType.ALLOW)))
                .toList();
        Map<String, Object> login = cluster.principal("reviewer");
        Live.get(admin.createAcls(acls).all());
        Live.until(() -> Live.get(admin.describeAcls(AclBindingFilter.ANY).values()), seen -> seen.containsAll(acls));
        return Admin.create(login);
    }

    private void create(List<NewTopic> topics) {
        Live.get(admin.createTopics(topics).all());
        List<String> names = topics.stream().map(NewTopic::name).toList();
        Live.until(() -> Live.get(admin.listTopics().names()), seen -> seen.containsAll(names));
    }

    private Map<String, String> overrides(String topic) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return describe(resource).entries().stream()
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .collect(Collectors.toMap(
                        ConfigEntry::name, entry -> entry.value().replace("delete,compact", "compact,delete")));
    }

    private Config describe(ConfigResource resource) {
        return Live.get(admin.describeConfigs(List.of(resource)).all())
                .values()
                .iterator()
                .next();
    }

    private static PlanReport check(PolicyReconciler planner, ClusterPolicy declared) {
        return planner.check(planner.observe(declared), Mode.RECONCILE_SAFE, PolicyConsents.none());
    }

    private static ClusterPolicy file(String topics) {
        return ClusterPolicyFile.parse(
                "defaults: {partitions: 1}\ntopics: {" + topics.replace('\n', ' ') + "}", "topics.yaml");
    }
}
