// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.throttle;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.VisibleConfigWrites;
import io.quorate.internal.context.FeatureContext;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.reassignment.internal.text.ConfigTexts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;

/** Reads and writes throttle configs through the Admin API. */
public final class AdminThrottleGateway implements ThrottleGateway {
    private static final Set<String> KEYS =
            Set.of(LEADER_REPLICAS, FOLLOWER_REPLICAS, LEADER_RATE, FOLLOWER_RATE, LOG_DIR_RATE);

    private final AdminCalls calls;
    private final ConfigCalls configs;
    private final Consumer<String> warnings;
    private volatile boolean isKRaft;

    /**
     * Creates a gateway to a cluster.
     *
     * @param context the connection; a call to a broker that is down takes as long as its timeout
     */
    public AdminThrottleGateway(FeatureContext context) {
        this(context.calls(), logged -> {});
    }

    private AdminThrottleGateway(AdminCalls calls, Consumer<String> warnings) {
        this.calls = calls;
        this.configs = calls.configs();
        this.warnings = warnings;
    }

    @Override
    public ThrottleGateway reportingTo(Consumer<String> warnings) {
        return new AdminThrottleGateway(calls, warnings);
    }

    @Override
    public Reading read(Collection<ConfigResource> resources) {
        var replies = configs.describe(resources, resource -> resource, AdminThrottleGateway::ownThrottleConfigs);
        Map<ConfigResource, Map<String, String>> found = new HashMap<>();
        replies.forEachValueCollectingGaps(ConfigTexts::subject, found::put);
        return new Reading(found, replies.failures());
    }

    /** Returns the throttle configs that are set dynamically on the resource itself, without inherited or static values. */
    private static Map<String, String> ownThrottleConfigs(ConfigResource resource, Config config) {
        Map<String, String> values = new HashMap<>();
        for (ConfigEntry entry : config.entries()) {
            if (KEYS.contains(entry.name()) && entry.value() != null && entry.source() == source(resource)) {
                values.put(entry.name(), entry.value());
            }
        }
        return values;
    }

    private static ConfigEntry.ConfigSource source(ConfigResource resource) {
        if (resource.type() == ConfigResource.Type.TOPIC) {
            return ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
        }
        return resource.name().isEmpty()
                ? ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG
                : ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG;
    }

    /**
     * With ZooKeeper, lists are read and set whole. Before Kafka 3.3.2, appending to an empty list leaves a leading comma, with which
     * brokers ignore the throttle and cannot start. The read is current, because brokers take a topic's configs from ZooKeeper.
     */
    @Override
    public Map<ConfigResource, KafkaException> alter(Map<ConfigResource, Map<String, ConfigChange>> changes) {
        List<ConfigResource> lists = changes.entrySet().stream()
                .filter(entry -> entry.getValue().values().stream().anyMatch(AdminThrottleGateway::editsList))
                .map(Map.Entry::getKey)
                .toList();
        if (lists.isEmpty() || isKRaft()) {
            return write(changes);
        }
        Reading current = read(lists);
        Map<ConfigResource, Map<String, ConfigChange>> whole = new LinkedHashMap<>(changes);
        whole.keySet().removeAll(current.failed().keySet());
        current.found().forEach((topic, values) -> {
            Map<String, ConfigChange> sets = new HashMap<>(changes.getOrDefault(topic, Map.of()));
            sets.replaceAll((key, change) -> ConfigChange.to(change.appliedTo(Optional.ofNullable(values.get(key)))));
            whole.put(topic, sets);
        });
        Map<ConfigResource, KafkaException> failed = new HashMap<>(current.failed());
        failed.putAll(write(whole));
        return failed;
    }

    private static boolean editsList(ConfigChange change) {
        return change.kind() == ConfigChange.Kind.APPEND || change.kind() == ConfigChange.Kind.SUBTRACT;
    }

    /** False without an answer, because every release accepts a whole list. */
    private boolean isKRaft() {
        if (!isKRaft) {
            isKRaft = calls.cluster()
                    .describeFeatures()
                    .observed("features")
                    .value()
                    .filter(features -> features.finalizedFeatures().containsKey("metadata.version"))
                    .isPresent();
        }
        return isKRaft;
    }

    private Map<ConfigResource, KafkaException> write(Map<ConfigResource, Map<String, ConfigChange>> changes) {
        changes.forEach(AdminThrottleGateway::refuseLongValues);
        // Brokers come last, so that one that is down holds up no batch of topics.
        Map<ConfigResource, Collection<AlterConfigOp>> request = new LinkedHashMap<>();
        changes.entrySet().stream()
                .sorted(Comparator.comparing(entry -> entry.getKey().type() == ConfigResource.Type.BROKER))
                .forEachOrdered(entry -> request.put(entry.getKey(), ops(entry.getValue())));
        Map<ConfigResource, KafkaException> failed = VisibleConfigWrites.alterAndAwait(configs, request, warnings);
        if (!failed.isEmpty()
                && failed.size() == changes.size()
                && failed.values().stream()
                        .allMatch(error -> AdminErrors.classify(error) == AdminErrors.Kind.UNSUPPORTED)) {
            throw unsupported(failed.values().iterator().next());
        }
        return failed;
    }

    private static Collection<AlterConfigOp> ops(Map<String, ConfigChange> values) {
        List<AlterConfigOp> ops = new ArrayList<>();
        values.forEach((key, change) -> ops.add(new AlterConfigOp(
                new ConfigEntry(key, change.value()),
                AlterConfigOp.OpType.valueOf(change.kind().name()))));
        return ops;
    }

    private static void refuseLongValues(ConfigResource resource, Map<String, ConfigChange> values) {
        values.forEach((key, value) -> {
            int length = value.length();
            if (length > LONGEST_VALUE) {
                throw new IllegalArgumentException("No config was changed: " + key + " of " + ConfigTexts.name(resource)
                        + " would be " + length + " bytes long, but a request allows at most " + LONGEST_VALUE
                        + ". List fewer replicas, or all of them as *.");
            }
        });
    }

    /** Returns the refusal of brokers that are older than Kafka 2.3. */
    static KafkaOperationException unsupported(KafkaException cause) {
        String message =
                "Cannot set a replication throttle: the brokers do not support incremental config changes (KIP-339,"
                        + " Kafka 2.3), and a full replacement could overwrite changes by other clients. Upgrade the brokers,"
                        + " or run without a throttle.";
        return new KafkaOperationException(
                message,
                List.of(Reason.causedBy(cause, new Subject.Cluster(), message).withKind(Problem.Kind.UNSUPPORTED)),
                cause);
    }
}
