// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.result.OperationResult.Changed;
import java.lang.reflect.Proxy;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.junit.jupiter.api.Test;

class RunEffectsTest {
    @Test
    void aDeniedWriteHasChangedNothing() {
        assertThat(changedAfter(new ClusterAuthorizationException("denied"))).isEqualTo(Changed.NOTHING);
    }

    @Test
    void aWriteMayBeAppliedAfterATimeoutOrAnUnknownServerError() {
        assertThat(changedAfter(new TimeoutException("no answer"))).isEqualTo(Changed.UNKNOWN);
        assertThat(changedAfter(new UnknownServerException("unexpected"))).isEqualTo(Changed.UNKNOWN);
    }

    private Changed changedAfter(RuntimeException error) {
        RunEffects effects = new RunEffects();
        ClusterGateway failing = (ClusterGateway) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ClusterGateway.class}, (_, _, _) -> {
                    throw error;
                });
        assertThatThrownBy(() -> effects.watch(failing).setClusterMinIsr(2)).isSameAs(error);
        return effects.changed(false, false);
    }
}
