// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version;

import io.quorate.Quorate;
import io.quorate.architecture.ImmutableValues;
import io.quorate.cluster.ClusterState;
import io.quorate.topology.ClusterTopology;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.UpgradePlanBuilder;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

class ImmutableValuesTest extends ImmutableValues {
    @Override
    protected List<Object> samples() {
        ClusterTopology one =
                ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ").combined(1).build();
        return List.of(
                one.toBuilder().property("num.io.threads", "9").build().changeFrom(one),
                Quorate.using(standIn(Admin.class)),
                new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
                        new AccessControlEntry("User:a", "10.0.0.0/8", AclOperation.READ, AclPermissionType.DENY)),
                ClusterState.builder("a", Instant.EPOCH).build());
    }

    @Override
    protected Map<Class<?>, Supplier<Object>> recipes() {
        return Map.of(
                UpgradePlanBuilder.class,
                () -> new UpgradePlanBuilder(
                        "a", Era.KRAFT, UpgradeRequest.restart().build()),
                UpgradeSurveyBuilder.class,
                () -> new UpgradeSurveyBuilder(
                        ClusterState.builder("a", Instant.EPOCH).build(), Era.KRAFT));
    }
}
