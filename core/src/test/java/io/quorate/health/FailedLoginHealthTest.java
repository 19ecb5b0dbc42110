// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.internal.admin.AdminErrors;
import java.util.List;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.Test;

class FailedLoginHealthTest {
    @Test
    void aFailedLoginIsCalledByItsName() {
        Gap gap = AdminErrors.gap("quorum", new SaslAuthenticationException("expired"));

        assertThat(remedies(gap)).allMatch(text -> text.contains("login failed") && !text.contains("DESCRIBE"));
        assertThat(new SightFinding.Unreachable(gap).message()).startsWith("The login failed");
    }

    @Test
    void aMissingAclIsNotMistakenForOneByItsText() {
        Gap gap = AdminErrors.gap("quorum", new ClusterAuthorizationException("SaslAuthenticationException: no"));

        assertThat(remedies(gap)).allMatch(text -> text.contains("DESCRIBE"));
    }

    private static List<String> remedies(Gap gap) {
        return List.of(
                new QuorumFinding.Unreadable(gap).remedy(),
                new SightFinding.NotObserved(List.of(gap), HealthStatus.UNKNOWN).remedy());
    }
}
