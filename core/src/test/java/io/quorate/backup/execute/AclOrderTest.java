// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.plan.RestoreStep;
import io.quorate.cluster.Gap;
import io.quorate.internal.acl.AclText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class AclOrderTest {
    private static final RestoreStep WIDE = step(AclPermissionType.ALLOW, ResourceType.TOPIC, "shop.*");
    private static final RestoreStep EXCEPTION = step(AclPermissionType.DENY, ResourceType.TOPIC, "shop.audit");
    private static final RestoreStep OTHER = step(AclPermissionType.ALLOW, ResourceType.TOPIC, "orders");

    private final List<List<RestoreStep>> requests = new ArrayList<>();

    @Test
    void anAllowFollowsItsDenyAndTheClusterComesLast() {
        RestoreStep cluster = step(AclPermissionType.ALLOW, ResourceType.CLUSTER, "kafka-cluster");
        List<RestoreStep> steps = List.of(cluster, WIDE, EXCEPTION, OTHER);

        assertThat(order(steps, Map.of()).write(steps)).isEmpty();
        assertThat(requests).containsExactly(List.of(EXCEPTION, OTHER), List.of(WIDE), List.of(cluster));
    }

    @Test
    void aFailedDenyHoldsBackOnlyWhatItRestricts() {
        List<RestoreStep> steps = List.of(WIDE, EXCEPTION, OTHER);

        assertThat(order(steps, Map.of(EXCEPTION, new Gap("acl", Gap.Category.UNREACHABLE, "timed out")))
                        .write(steps))
                .containsOnlyKeys(WIDE, EXCEPTION);
        assertThat(requests).containsExactly(List.of(EXCEPTION, OTHER));
    }

    @Test
    void aDenyThatWasDeletedSinceThePlanHoldsBackItsAllow() {
        assertThat(order(List.of(WIDE, EXCEPTION), Map.of()).write(List.of(WIDE)))
                .hasEntrySatisfying(WIDE, gap -> assertThat(gap.cause()).contains("it waits for the DENY ACL"));
        assertThat(requests).isEmpty();
    }

    private AclOrder order(List<RestoreStep> missing, Map<RestoreStep, Gap> failures) {
        return new AclOrder(missing, steps -> {
            requests.add(steps);
            return failures;
        });
    }

    private static RestoreStep step(AclPermissionType permission, ResourceType type, String name) {
        return new RestoreStep.CreateAcl(new AclBinding(
                AclText.pattern(type, name), new AccessControlEntry("User:shop", "*", AclOperation.ALL, permission)));
    }
}
