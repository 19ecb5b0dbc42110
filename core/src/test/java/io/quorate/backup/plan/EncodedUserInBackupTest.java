// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** A stored backup can have the percent-encoded names by which older brokers list SCRAM users. */
class EncodedUserInBackupTest {
    private final SimulatedCluster source = new SimulatedCluster("one", 3);
    private final SimulatedCluster target = new SimulatedCluster("one", 3);

    @Test
    void aRestoreFindsTheUserByItsPlainName() {
        source.users.put("ops%40corp", Map.of("SCRAM-SHA-256", 4096));
        assertThat(target.plan(source.backup(), RestoreOptions.defaults()).toJson())
                .contains("backups contain no credentials");

        target.users.put("ops@corp", Map.of("SCRAM-SHA-256", 4096));
        assertThat(target.plan(source.backup(), RestoreOptions.defaults()).toJson())
                .doesNotContain("backups contain no credentials");
    }
}
