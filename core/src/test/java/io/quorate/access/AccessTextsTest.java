// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import static io.quorate.architecture.Golden.assertGolden;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.access.AccessState.WithoutAcls;
import io.quorate.problem.Finding.Level;
import io.quorate.topic.Mode;
import io.quorate.topic.Ownership;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.junit.jupiter.api.Test;

/** The texts about ACLs, quotas and users, as users see them. */
class AccessTextsTest {
    private final AccessReport report = AccessPolicy.builder()
            .owned(Ownership.of("shop*"))
            .grant(AccessGrant.toUser("shop")
                    .role(AccessRole.WRITE_TOPICS, "shop.orders")
                    .role(AccessRole.READ_TOPICS, "payments")
                    .build())
            .quota(Seen.quota("shop", 1000))
            .user("shop")
            .build()
            .validate(Seen.state(
                    List.of(
                            Seen.allow("User:old", AclOperation.READ, "shop.prices"),
                            Seen.deny("User:shop", AclOperation.READ, "payments"),
                            Seen.allow("User:shop", AclOperation.READ, "audit")),
                    List.of(Seen.quota("shop", 2000), Seen.quota("shop-old", 500)),
                    WithoutAcls.PERHAPS_ALLOWED));

    @Test
    void report() {
        assertGolden("access-report", report.describe());
    }

    @Test
    void plan() {
        assertGolden(
                "access-changes",
                report.plan(Mode.RECONCILE, Set.of(), Caller.superUser()).describe());
    }

    @Test
    void exactlyTheDriftsThatFailAReportAreErrors() {
        for (AccessDrift.Kind kind : AccessDrift.Kind.values()) {
            AccessDrift drift = new AccessDrift(kind, "User:shop", "found", "fix", List.of());

            assertThat(drift.level() == Level.ERROR)
                    .isEqualTo(!new AccessReport(report.state(), List.of(drift)).isAsDeclared());
            assertThat(drift.message()).isEqualTo("User:shop: found");
        }
    }
}
