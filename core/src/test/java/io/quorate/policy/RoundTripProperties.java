// SPDX-License-Identifier: Apache-2.0
package io.quorate.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.access.AccessState;
import io.quorate.access.AccessStep;
import io.quorate.access.Caller;
import io.quorate.access.ExistingAccess;
import io.quorate.architecture.EqualValues;
import io.quorate.backup.AccessBackup;
import io.quorate.backup.QuotaBackup;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.result.Consent;
import io.quorate.topic.ExistingTopics;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicStep;
import io.quorate.topic.yaml.ClusterPolicyFile;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.statistics.Statistics;
import org.apache.kafka.common.acl.AclBinding;

/** Export, apply and plan end with an empty plan, on a model of a cluster. */
class RoundTripProperties {
    @Property(tries = 150)
    void anExportChangesNothingInItsClusterAndRebuildsItInAnEmptyOne(@ForAll Random random) {
        Model source = new Model();
        source.add(RandomCluster.of(random, "shop", random.nextInt(7)));
        String file = source.export();
        ClusterPolicy policy = ClusterPolicyFile.parse(file, "cluster.yaml");
        Model copy = new Model();

        copy.apply(copy.plan(policy));

        for (Model model : List.of(source, copy)) {
            assertThat(model.plan(policy).describe()).as(file).isEqualTo("Nothing to change.");
        }
        assertThat(copy.partitions).isEqualTo(source.partitions);
        assertThat(copy.quotas).isEqualTo(source.quotas);
        // The export writes a cleanup policy in its own order.
        assertThat(copy.configs.toString().replace("delete,compact", "compact,delete"))
                .isEqualTo(source.configs.toString().replace("delete,compact", "compact,delete"));
    }

    @Property(tries = 300)
    void theListedConsentsAllowAllThatAnyConsentCanAndEachIsNeeded(@ForAll Random random) {
        Model source = new Model();
        source.add(RandomCluster.of(random, "shop", random.nextInt(7)));
        ClusterPolicy policy = ClusterPolicyFile.parse(source.export(), "cluster.yaml");
        Model other = new Model();
        other.add(RandomCluster.of(random, "shop", random.nextInt(7)));
        other.withoutAcls =
                random.nextBoolean() ? AccessState.WithoutAcls.PERHAPS_ALLOWED : AccessState.WithoutAcls.DENIED;
        PolicyChanges filed = other.plan(policy, Set.of());
        Set<Consent> answer = filed.requiredConsents().stream()
                .map(Consent::text)
                .map(Consent::parse)
                .collect(Collectors.toSet());

        PolicyChanges consented = other.plan(policy, answer);

        consented.requireSameAs(filed.toJson());
        assertThat(consented.requiredConsents()).isEmpty();
        assertThat(consented.describe()).doesNotContain("is required for");
        assertThat(consented.facts()).isEqualTo(other.plan(policy).facts());
        for (Consent withheld : answer) {
            Set<Consent> fewer = new HashSet<>(answer);
            fewer.remove(withheld);
            assertThat(other.plan(policy, fewer).requiredConsents()).containsExactly(withheld);
        }
        EqualValues.assertCopyBehavesAlike(other.compare(policy));
        Statistics.label("needs consents")
                .collect(!answer.isEmpty())
                .coverage(cases -> cases.check(true).percentage(share -> share > 20));
    }

    private static final class Model {
        private final Map<String, Integer> partitions = new HashMap<>();
        private final Map<String, Map<String, String>> configs = new TreeMap<>();
        private final Set<AclBinding> acls = new HashSet<>();
        private final Map<Map<String, Optional<String>>, Map<String, Double>> quotas = new HashMap<>();

        private AccessState.WithoutAcls withoutAcls = AccessState.WithoutAcls.DENIED;

        void add(RandomCluster cluster) {
            cluster.topics().forEach(topic -> create(topic.name(), topic.numPartitions(), topic.configs()));
            acls.addAll(cluster.acls());
            cluster.quotas().forEach(quota -> quotas.put(quota.entity(), quota.limits()));
        }

        private void create(String name, int count, Map<String, String> overrides) {
            partitions.put(name, count);
            configs.put(name, new TreeMap<>(overrides));
        }

        String export() {
            return ClusterPolicyFile.format(new ClusterPolicy(
                    ExistingTopics.of(state()).policies(),
                    ExistingAccess.of(access().access()).policy()));
        }

        PolicyReport compare(ClusterPolicy policy) {
            return new PolicyReport(
                    policy.topics().validate(state()), policy.access().validate(access()));
        }

        PolicyChanges plan(ClusterPolicy policy) {
            return plan(policy, RandomCluster.allConsents(compare(policy)));
        }

        PolicyChanges plan(ClusterPolicy policy, Set<Consent> consents) {
            PolicyReport report = compare(policy);
            return PolicyChanges.of(
                    report.topics().plan(Mode.RECONCILE, consents),
                    report.access().plan(Mode.RECONCILE, consents, Caller.superUser()));
        }

        void apply(PolicyChanges changes) {
            for (TopicStep step : changes.topics().steps()) {
                TopicStep.Create creation = (TopicStep.Create) step;
                create(creation.topic(), creation.partitions(), creation.configs());
            }
            for (AccessStep step : changes.access().steps()) {
                if (step instanceof AccessStep.ChangeLimit limit) {
                    quotas.computeIfAbsent(limit.entity(), entity -> new HashMap<>())
                            .put(limit.key(), limit.to().orElseThrow());
                } else {
                    acls.add(((AccessStep.CreateAcl) step).acl());
                }
            }
        }

        private ClusterState state() {
            Map<String, ConfigSet> effective = new HashMap<>();
            configs.forEach((name, overrides) -> {
                Map<String, ConfigValue> values = new HashMap<>(Map.of(
                        "min.insync.replicas", new ConfigValue("1", ConfigValue.Source.DEFAULT),
                        "unclean.leader.election.enable", new ConfigValue("false", ConfigValue.Source.DEFAULT)));
                overrides.forEach(
                        (key, value) -> values.put(key, new ConfigValue(value, ConfigValue.Source.DYNAMIC_TOPIC)));
                effective.put(name, new ConfigSet(values));
            });
            Topic[] topics = partitions.entrySet().stream()
                    .map(topic -> Clusters.topic(
                            topic.getKey(),
                            IntStream.range(0, topic.getValue())
                                    .mapToObj(index -> Clusters.partition(index, List.of(1), List.of(1)))
                                    .toArray(Partition[]::new)))
                    .toArray(Topic[]::new);
            return Clusters.healthy(3, 1, topics).toBuilder()
                    .topicConfigs(Observed.present(effective))
                    .build();
        }

        private AccessState access() {
            List<QuotaBackup> limits = quotas.entrySet().stream()
                    .map(quota -> new QuotaBackup(quota.getKey(), quota.getValue()))
                    .toList();
            return new AccessState(
                    state().clusterId(),
                    new AccessBackup(
                            Observed.present(List.copyOf(acls)), Observed.present(limits), Observed.present(Map.of())),
                    withoutAcls);
        }
    }
}
