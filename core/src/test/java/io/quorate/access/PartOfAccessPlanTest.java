// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.access.AccessState.WithoutAcls;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Observed;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.junit.jupiter.api.Test;

class PartOfAccessPlanTest {
    private static final AclBinding ORDERS = Seen.allow("User:shop", AclOperation.READ, "orders");
    private static final AclBinding REFUNDS = Seen.allow("User:shop", AclOperation.READ, "refunds");

    @Test
    void theTicketOfAPartDoesNotCoverARiskThatOnlyAnotherStepHad() {
        List<AclBinding> closed = List.of(Seen.allow("User:other", AclOperation.READ, "orders"));
        String ticket = planOnlyOrders(closed).toJson();

        planOnlyOrders(closed).requireSameAs(ticket);
        // The step would now create the first ACL of its topic.
        assertThatThrownBy(() -> planOnlyOrders(List.of()).requireSameAs(ticket))
                .hasMessageContaining("risk AVAILABILITY for User:shop: not in the approved plan");
    }

    private static AccessChanges planOnlyOrders(List<AclBinding> existing) {
        return Seen.state(existing, List.of(), WithoutAcls.PERHAPS_ALLOWED)
                .compareAcls(List.of(ORDERS, REFUNDS), List.of(), Observed.present(new ClusterFeatures(Map.of())))
                .plan(Mode.RECONCILE, Set.of(new AccessConsent("User:shop", Risk.AVAILABILITY)), Caller.superUser())
                .only(new AccessStep.CreateAcl(ORDERS)::equals);
    }
}
