// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.throttle;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;

class ReplicaListTest {
    @Test
    void trimsEntriesAsKafkaDoes() {
        String list = " 0:1 , 1:2,2:3" + (char) 1;

        assertThat(ReplicaList.entries(Optional.of(list)).stream().toList())
                .containsExactly("0:1", "1:2", "2:3")
                .isEqualTo(ConfigDef.parseType("replicas", list, ConfigDef.Type.LIST));
    }
}
