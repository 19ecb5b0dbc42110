// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.execute;

import io.quorate.backup.plan.Placement;
import io.quorate.backup.plan.RestoreStep;
import io.quorate.backup.plan.RestoreStep.AddPartitions;
import io.quorate.backup.plan.RestoreStep.CommitOffsets;
import io.quorate.backup.plan.RestoreStep.CreateAcl;
import io.quorate.backup.plan.RestoreStep.CreateTopic;
import io.quorate.backup.plan.RestoreStep.SetConfigs;
import io.quorate.backup.plan.RestoreStep.SetQuota;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.ShareOffsets;
import io.quorate.internal.admin.WriteMode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** Sends the Admin requests for the steps of a restore, for {@link ClusterRestore}. */
final class RestoreWrites {
    private final AdminCalls calls;

    RestoreWrites(AdminCalls calls) {
        this.calls = calls;
    }

    /** Writes or validates the steps, and returns the failures. A validation leaves out ACLs and offsets, which brokers cannot validate. */
    Map<RestoreStep, KafkaException> write(List<RestoreStep> steps, WriteMode mode) {
        List<CreateTopic> creations = new ArrayList<>();
        List<AddPartitions> growths = new ArrayList<>();
        List<SetConfigs> configs = new ArrayList<>();
        List<SetQuota> quotas = new ArrayList<>();
        List<CreateAcl> acls = new ArrayList<>();
        List<CommitOffsets> commits = new ArrayList<>();
        for (RestoreStep step : steps) {
            switch (step) {
                case CreateTopic creation -> creations.add(creation);
                case AddPartitions growth -> growths.add(growth);
                case SetConfigs config -> configs.add(config);
                case SetQuota quota -> quotas.add(quota);
                case CreateAcl acl -> acls.add(acl);
                case CommitOffsets commit -> commits.add(commit);
                // LogStartWrites sends these, after all other steps.
                case RestoreStep.CommitLogStarts _ -> {}
                case RestoreStep.Same _, RestoreStep.Refused _, RestoreStep.NotPossible _ -> {}
            }
        }
        Map<RestoreStep, KafkaException> failures = new LinkedHashMap<>();
        failures.putAll(createTopics(creations, mode));
        failures.putAll(addPartitions(growths, mode));
        failures.putAll(alterConfigs(configs, mode));
        failures.putAll(alterQuotas(quotas, mode));
        if (mode == WriteMode.APPLY) {
            failures.putAll(createAcls(acls));
            failures.putAll(commitOffsets(commits));
        }
        return failures;
    }

    private Map<CreateTopic, KafkaException> createTopics(List<CreateTopic> steps, WriteMode mode) {
        return AdminCalls.failuresByStep(
                steps,
                CreateTopic::topic,
                calls.topics()
                        .create(steps.stream().map(RestoreWrites::newTopic).toList(), mode));
    }

    private static NewTopic newTopic(CreateTopic step) {
        if (step.placement() == Placement.AS_IN_BACKUP) {
            Map<Integer, List<Integer>> assignment = new HashMap<>();
            step.replicas().forEach(replicas -> assignment.put(assignment.size(), replicas));
            return new NewTopic(step.topic(), assignment).configs(step.configs());
        }
        return new NewTopic(step.topic(), step.replicas().size(), (short) step.replicationFactor())
                .configs(step.configs());
    }

    private Map<AddPartitions, KafkaException> addPartitions(List<AddPartitions> steps, WriteMode mode) {
        Map<String, NewPartitions> wanted = new HashMap<>();
        steps.forEach(step -> wanted.put(step.topic(), NewPartitions.increaseTo(step.to())));
        return AdminCalls.failuresByStep(
                steps, AddPartitions::topic, calls.topics().addPartitions(wanted, mode));
    }

    private Map<SetConfigs, KafkaException> alterConfigs(List<SetConfigs> steps, WriteMode mode) {
        Map<ConfigResource, Collection<AlterConfigOp>> wanted = new HashMap<>();
        for (SetConfigs step : steps) {
            List<AlterConfigOp> sets = step.values().entrySet().stream()
                    .map(entry -> new AlterConfigOp(
                            new ConfigEntry(entry.getKey(), entry.getValue()), AlterConfigOp.OpType.SET))
                    .toList();
            wanted.put(resource(step), sets);
        }
        return AdminCalls.failuresByStep(
                steps, RestoreWrites::resource, calls.configs().alter(wanted, mode));
    }

    private static ConfigResource resource(SetConfigs step) {
        return step.scope().resource(step.name());
    }

    private Map<SetQuota, KafkaException> alterQuotas(List<SetQuota> steps, WriteMode mode) {
        Map<ClientQuotaEntity, List<ClientQuotaAlteration.Op>> wanted = new LinkedHashMap<>();
        steps.forEach(step -> wanted.put(
                entity(step),
                step.quota().limits().entrySet().stream()
                        .map(limit -> new ClientQuotaAlteration.Op(limit.getKey(), limit.getValue()))
                        .toList()));
        return AdminCalls.failuresByStep(
                steps, RestoreWrites::entity, calls.access().alterQuotas(wanted, mode));
    }

    private static ClientQuotaEntity entity(SetQuota step) {
        return step.quota().kafkaEntity();
    }

    private Map<CreateAcl, KafkaException> createAcls(List<CreateAcl> steps) {
        List<AclBinding> wanted = steps.stream().map(CreateAcl::acl).toList();
        return AdminCalls.failuresByStep(steps, CreateAcl::acl, calls.access().createAcls(wanted));
    }

    /** Kafka accepts or rejects each partition separately, so a step succeeds only if all its partitions do. */
    private Map<CommitOffsets, KafkaException> commitOffsets(List<CommitOffsets> steps) {
        Map<String, KafkaException> failures = new HashMap<>();
        Map<String, Map<TopicPartition, OffsetAndMetadata>> commits = new LinkedHashMap<>();
        for (CommitOffsets step : steps) {
            if (step.typeName().equals("Share")) {
                Map<TopicPartition, Long> starts = new HashMap<>();
                step.commits().forEach((partition, commit) -> starts.put(partition, commit.offset()));
                ShareOffsets.write(calls, step.group(), starts)
                        .values()
                        .forEach(error -> failures.putIfAbsent(step.group(), error));
            } else {
                Map<TopicPartition, OffsetAndMetadata> wanted =
                        commits.computeIfAbsent(step.group(), group -> new HashMap<>());
                step.commits()
                        .forEach((partition, commit) -> wanted.put(
                                partition,
                                new OffsetAndMetadata(commit.offset(), commit.leaderEpoch(), commit.metadata())));
            }
        }
        failures.putAll(calls.groups().commit(commits));
        return AdminCalls.failuresByStep(steps, CommitOffsets::group, failures);
    }
}
