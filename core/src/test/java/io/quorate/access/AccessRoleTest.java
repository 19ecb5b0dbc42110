// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.AccessBackup;
import io.quorate.cluster.Observed;
import io.quorate.internal.acl.AclText;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclBinding;
import org.junit.jupiter.api.Test;

/**
 * What roles must contain. With these rights alone, and those to read and write the data, there ran on Kafka 4.4 with SCRAM and an
 * authorizer: an application of Kafka Streams that counts by another key, with the classic and the streams protocol, at least once and exactly
 * once; and a worker of Kafka Connect with a source (exactly once) and a sink for files.
 */
class AccessRoleTest {
    @Test
    void streamsHaveTheirGroupInternalTopicsAndTransactions() {
        assertThat(AccessRole.STREAMS.acls("User:a", "*", "sums"))
                .extracting(AclText::of)
                .containsExactlyInAnyOrder(
                        "allow User:a from * READ on literal group sums",
                        "allow User:a from * CREATE on prefixed topic sums-",
                        "allow User:a from * READ on prefixed topic sums-",
                        "allow User:a from * WRITE on prefixed topic sums-",
                        // What was repartitioned is deleted once it is read.
                        "allow User:a from * DELETE on prefixed topic sums-",
                        "allow User:a from * DESCRIBE_CONFIGS on prefixed topic sums-",
                        "allow User:a from * WRITE on prefixed transactional_id sums-");
    }

    @Test
    void connectHasTheGroupOfWorkersThoseOfSinksAndTheTransactionsOfBoth() {
        assertThat(AccessRole.CONNECT.acls("User:a", "*", "lines"))
                .extracting(AclText::of)
                .containsExactlyInAnyOrder(
                        "allow User:a from * READ on literal group lines",
                        "allow User:a from * READ on prefixed group connect-",
                        // The leader of the workers writes their configs in transactions, each source task its records.
                        "allow User:a from * WRITE on literal transactional_id connect-cluster-lines",
                        "allow User:a from * WRITE on prefixed transactional_id lines-");
    }

    @Test
    void monitorAndOperateGrantWhatTheyWereReleasedWith() {
        assertThat(AccessRole.MONITOR.acls("User:a", "*", "*"))
                .extracting(AccessRoleTest::operation)
                .containsExactlyInAnyOrder(
                        "DESCRIBE CLUSTER",
                        "DESCRIBE_CONFIGS CLUSTER",
                        "DESCRIBE TOPIC",
                        "DESCRIBE_CONFIGS TOPIC",
                        "DESCRIBE GROUP");
        assertThat(AccessRole.OPERATE.acls("User:a", "*", "*"))
                .extracting(AccessRoleTest::operation)
                .containsExactlyInAnyOrder("CREATE CLUSTER", "ALTER CLUSTER", "ALTER_CONFIGS CLUSTER");
    }

    @Test
    void aClusterWideRoleIsExportedAsItself() {
        for (AccessRole role :
                List.of(AccessRole.MONITOR, AccessRole.OPERATE, AccessRole.INSPECT, AccessRole.REASSIGN)) {
            AccessBackup access = new AccessBackup(
                    Observed.present(role.acls("User:a", "*", "*")),
                    Observed.present(List.of()),
                    Observed.present(Map.of()));
            assertThat(ExistingAccess.of(access).policy().grants())
                    .containsExactly(AccessGrant.toUser("a").role(role, "*").build());
        }
    }

    private static String operation(AclBinding acl) {
        return acl.entry().operation() + " " + acl.pattern().resourceType();
    }
}
