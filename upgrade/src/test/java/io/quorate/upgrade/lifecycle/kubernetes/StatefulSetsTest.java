// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.internal.WriteRefusedException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatefulSetsTest {
    @ParameterizedTest
    @CsvSource({"403, true", "422, true", "500, false", "504, false"})
    void onlyARejectionByTheApiServerProvesThatAWriteHasEnded(int code, boolean isRefused) {
        LifecycleException failure =
                new LifecycleException(13, "Failed.", new KubernetesClientException("", code, null));

        StatefulSets.markIfRejected(failure);

        assertThat(WriteRefusedException.isMarked(failure)).isEqualTo(isRefused);
    }
}
