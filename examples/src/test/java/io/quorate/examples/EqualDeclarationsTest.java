// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.quorate.access.AccessGrant;
import io.quorate.access.AccessPolicy;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestoreSection;
import io.quorate.cluster.Endpoint;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.group.ResetRequest;
import io.quorate.group.ResetTarget;
import io.quorate.health.HealthPolicy;
import io.quorate.health.HealthSection;
import io.quorate.policy.ClusterPolicy;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.records.RecordQuery;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicRules;
import io.quorate.topic.apply.TopicUsage;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.TopologyNode;
import io.quorate.topology.TopologySecurity;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.plan.UpgradeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("sweep")
class EqualDeclarationsTest {
    /** Fields that are computed from other fields. */
    private static final Set<String> DERIVED = Set.of(
            "TopicPolicies.byName", "TopicPolicies.coPartitioned", "TopicPolicies.foldedNames", "AccessGrant.all");

    private final Predicate<String> filter = String::isEmpty;
    private final Predicate<Object> recordFilter = Objects::nonNull;
    private final StringDeserializer text = new StringDeserializer();

    /** Each value depends on the number. */
    private List<Object> samples(int number) {
        String name = "orders" + number;
        TopicRules rules = TopicRules.builder().namePattern(name + ".*").build();
        TopicPolicies topics = TopicPolicies.builder()
                .topic(TopicPolicy.matching(name + ".*").build())
                .rules(rules)
                .build();
        AccessPolicy access =
                AccessPolicy.builder().grant(AccessGrant.toUser(name).build()).build();
        return List.of(
                TopicPolicy.named(name).build(),
                TopicPolicy.matching(name).build(),
                rules,
                topics,
                access,
                new ClusterPolicy(topics, access),
                TopicUsage.builder().consumes(name).build(),
                ConfigUpdate.of(Configs.topic("orders")).set("retention.ms", "100" + number),
                ResetRequest.builder(name, new ResetTarget.Latest()).build(),
                RestoreOptions.builder()
                        .sections(Set.of(number == 1 ? RestoreSection.TOPICS : RestoreSection.CONFIGS))
                        .build(),
                HealthPolicy.builder()
                        .ignoring(number == 1 ? HealthSection.LOG_DIRS : HealthSection.QUORUM)
                        .build(),
                RecordQuery.bytes(name),
                RecordQuery.text(name),
                RecordQuery.text(name).filter(recordFilter),
                RecordQuery.text("orders").fromOffset(number),
                RecordQuery.of("orders", text, text).untilOffsets(Map.of(number, 7L)),
                ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ")
                        .combined(number)
                        .build(),
                TopologyNode.broker(number).build(),
                TopologySecurity.builder("/" + name).build(),
                ReassignmentRequest.of(ReassignmentGoal.addBrokers(number)),
                ReassignmentRequest.builder(ReassignmentGoal.addBrokers(number))
                        .topics(filter)
                        .build(),
                ReassignmentRequest.of(new ReassignmentGoal.MoveTopics(Set.of(name), Set.of(1))),
                DurabilityPolicy.builder().minInSyncReplicas(number).build(),
                DurabilityPolicy.builder()
                        .minInSyncReplicas(number)
                        .topics(filter)
                        .build(),
                UpgradeRequest.restart().onlyNodes(Set.of(number)).build(),
                MigrationRequest.to(Map.of(number, new Endpoint("localhost", 1)))
                        .build());
    }

    @Test
    void theSameContentIsEqualAndOtherContentIsNot() {
        assertThat(samples(1))
                .containsExactlyElementsOf(samples(1))
                .hasSameHashCodeAs(samples(1))
                .doesNotHaveDuplicates()
                .doesNotContainAnyElementsOf(samples(2));
    }

    @Test
    void equalsReadsEveryField() throws ClassNotFoundException {
        Set<Class<?>> types = new HashSet<>(Set.of(AccessGrant.class, Class.forName("io.quorate.records.Selection")));
        samples(1).stream()
                .map(Object::getClass)
                .filter(type -> !type.isRecord())
                .forEach(types::add);
        Set<String> unread = new HashSet<>();
        var classes = new ClassFileImporter().importClasses(types);
        classes.forEach(type -> type.getFields().stream()
                .filter(field -> !field.getModifiers().contains(JavaModifier.STATIC))
                .forEach(field -> unread.add(type.getSimpleName() + "." + field.getName())));

        classes.forEach(type ->
                type.tryGetMethod("equals", Object.class).ifPresent(equals -> removeFieldsReadBy(equals, unread)));

        assertThat(unread).containsExactlyInAnyOrderElementsOf(DERIVED);
    }

    private static void removeFieldsReadBy(JavaMethod method, Set<String> fields) {
        method.getFieldAccesses()
                .forEach(read -> fields.remove(read.getTargetOwner().getSimpleName() + "." + read.getName()));
        method.getMethodCallsFromSelf().stream()
                .filter(call -> call.getTargetOwner().getName().startsWith("io.quorate."))
                .forEach(call -> call.getTarget().resolveMember().ifPresent(next -> removeFieldsReadBy(next, fields)));
    }

    @Test
    void everyClassThatIsNamedLikeARequestHasASample() throws IOException {
        List<String> sampled = samples(1).stream()
                .map(sample -> sample.getClass().getSimpleName())
                .toList();
        for (String module : List.of("core", "core/spring", "reassignment", "upgrade", "testkit")) {
            try (var files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (Path file : files.filter(one -> !one.toString().contains("internal"))
                        .toList()) {
                    String type = file.getFileName().toString().replace(".java", "");
                    if (type.matches(".*(Request|Policy|Policies|Options|Update|Query)")
                            && Files.readString(file).contains("\npublic final class ")) {
                        assertThat(sampled).contains(type);
                    }
                }
            }
        }
    }
}
