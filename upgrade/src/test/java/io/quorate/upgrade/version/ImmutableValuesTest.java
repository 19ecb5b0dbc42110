// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version;

import io.quorate.Quorate;
import io.quorate.architecture.ImmutableValues;
import io.quorate.cluster.ClusterState;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;

class ImmutableValuesTest extends ImmutableValues {
    @Override
    protected List<Object> samples() {
        return List.of(
                Quorate.using(standIn(Admin.class)),
                ClusterState.builder("a", Instant.EPOCH).build());
    }
}
