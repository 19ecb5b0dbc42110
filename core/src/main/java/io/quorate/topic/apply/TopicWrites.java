// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.WriteMode;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.topic.TopicStep;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;

/** Turns the steps of a topic plan into writes, for {@link TopicChangeRun} and {@link ValidatedPlan}. */
final class TopicWrites {
    private TopicWrites() {}

    /** Returns the failures. Nothing is validated first: brokers accept or reject each topic separately, and validation spends mutation quota. */
    static Map<TopicStep, KafkaException> write(AdminCalls calls, TopicCreation creation, List<TopicStep> steps) {
        List<TopicStep.AlterConfigs> alterations = new ArrayList<>();
        List<TopicStep.GrowPartitions> growths = new ArrayList<>();
        List<TopicStep.Create> creations = new ArrayList<>();
        for (TopicStep step : steps) {
            switch (step) {
                case TopicStep.AlterConfigs alteration -> alterations.add(alteration);
                case TopicStep.GrowPartitions growth -> growths.add(growth);
                case TopicStep.Create create -> creations.add(create);
                case TopicStep.ChangeReplicationFactor _ -> throw notAWrite(step);
            }
        }
        Map<TopicStep, KafkaException> failures = new HashMap<>();
        // Configs first: the others may wait for a quota, and the checks before a config change must be recent.
        failures.putAll(alter(calls, alterations, WriteMode.APPLY));

        Map<String, NewPartitions> partitions = new LinkedHashMap<>();
        growths.forEach(step -> partitions.put(step.topic(), NewPartitions.increaseTo(step.to())));
        failures.putAll(AdminCalls.failuresByStep(
                growths, TopicStep::topic, calls.topics().addPartitions(partitions, WriteMode.APPLY)));

        failures.putAll(creation.create(creations));
        return failures;
    }

    /** For a change of the replication factor, which {@link TopicChangeRun} hands to a reassignment instead of writing it. */
    static IllegalArgumentException notAWrite(TopicStep step) {
        return new IllegalArgumentException("Expected a step that one request carries out, found: " + step.describe());
    }

    static Map<TopicStep.AlterConfigs, KafkaException> alter(
            AdminCalls calls, List<TopicStep.AlterConfigs> steps, WriteMode mode) {
        Map<ConfigResource, List<AlterConfigOp>> ops = new LinkedHashMap<>();
        steps.forEach(step -> ops.put(ConfigCalls.topicResource(step.topic()), operations(step)));
        return AdminCalls.failuresByStep(
                steps,
                step -> ConfigCalls.topicResource(step.topic()),
                calls.configs().alter(ops, mode));
    }

    /** Whether a topic's own configs are as these operations leave them. */
    static boolean isApplied(List<AlterConfigOp> operations, ConfigSet configs) {
        return operations.stream().allMatch(operation -> {
            Optional<String> own = Optional.ofNullable(
                            configs.values().get(operation.configEntry().name()))
                    .filter(value -> value.source() == ConfigValue.Source.DYNAMIC_TOPIC)
                    .map(ConfigValue::value);
            return operation.opType() == AlterConfigOp.OpType.DELETE
                    ? own.isEmpty()
                    : own.filter(value -> ConfigRisk.isSame(
                                    operation.configEntry().name(),
                                    value,
                                    operation.configEntry().value()))
                            .isPresent();
        });
    }

    static List<AlterConfigOp> operations(TopicStep.AlterConfigs step) {
        List<AlterConfigOp> operations = new ArrayList<>();
        step.set()
                .forEach((key, value) ->
                        operations.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
        step.removed()
                .forEach(key ->
                        operations.add(new AlterConfigOp(new ConfigEntry(key, ""), AlterConfigOp.OpType.DELETE)));
        return operations;
    }

    static <S extends TopicStep> List<S> stepsOfType(Class<S> kind, List<TopicStep> steps) {
        return steps.stream().filter(kind::isInstance).map(kind::cast).toList();
    }
}
