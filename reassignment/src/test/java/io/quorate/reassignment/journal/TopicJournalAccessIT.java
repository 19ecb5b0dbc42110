// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.Await;
import io.quorate.error.JournalException;
import io.quorate.error.JournalInUseException;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Journals of principals with few rights. Each test has a principal, a topic and a cluster id of the same name. */
@Timeout(120)
@Tag("full")
class TopicJournalAccessIT {
    private static TestCluster cluster;

    @BeforeAll
    static void startCluster() {
        cluster = TestCluster.builder()
                .node(NodeSpec.combined(1))
                .security(Security.saslScram().withAuthorizer())
                .start();
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @Test
    void anAclForExactlyTheSharedIdIsStillEnoughAndItsOwnerIsFenced() throws Exception {
        TopicJournal limited = journalWithSharedIdOnly("exact").build();
        TopicJournal unlimited =
                TopicJournal.builder(cluster.clientConfig()).topic("exact").build();
        try (JournalSession first = limited.open("exact", "plan")) {
            first.append(Records.begun(1));
            TopicJournalCases.endLease(cluster, "exact", "exact");
            try (JournalSession second = unlimited.open("exact", "plan")) {
                assertThatThrownBy(() -> first.append(Records.begun(2))).isInstanceOf(JournalInUseException.class);
                second.append(Records.begun(3));
            }
        }

        assertThatThrownBy(() -> limited.open("exact", "plan"))
                .as("it could not fence the last writer")
                .isInstanceOf(JournalException.class)
                .hasMessageContaining("prefix quorate-reassignment-");
        allow(
                "exact",
                new ResourcePattern(ResourceType.TRANSACTIONAL_ID, "quorate-reassignment-", PatternType.PREFIXED));
        try (JournalSession third = limited.open("exact", "plan")) {
            assertThat(Records.read(third)).containsExactly(Records.begun(1), Records.begun(3));
        }
    }

    @Test
    void anOwnerThatCannotRenewItsLeaseMayPollButChangeNothing() throws Exception {
        TopicJournal journal =
                journalWithSharedIdOnly("cut-off").lease(Duration.ofSeconds(6)).build();
        try (JournalSession session = journal.open("cut-off", "plan")) {
            session.requireOwnership();

            cluster.admin()
                    .deleteAcls(List.of(binding("cut-off", topic("cut-off")).toFilter()))
                    .all()
                    .get();

            Await.until(() -> assertThatThrownBy(session::requireOwnership).isInstanceOf(JournalException.class));
            session.requireNoKnownTakeover();
        }
    }

    private static TopicJournal.Builder journalWithSharedIdOnly(String name) throws Exception {
        Map<String, Object> config = cluster.principal(name);
        allow(name, topic(name));
        allow(
                name,
                new ResourcePattern(
                        ResourceType.TRANSACTIONAL_ID, "quorate-reassignment-" + name, PatternType.LITERAL));
        return TopicJournal.builder(config).topic(name);
    }

    private static ResourcePattern topic(String name) {
        return new ResourcePattern(ResourceType.TOPIC, name, PatternType.LITERAL);
    }

    private static AclBinding binding(String user, ResourcePattern resource) {
        return new AclBinding(
                resource, new AccessControlEntry("User:" + user, "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }

    private static void allow(String user, ResourcePattern resource) throws Exception {
        AclBinding acl = binding(user, resource);
        cluster.admin().createAcls(List.of(acl)).all().get();
        Await.until(() -> assertThat(cluster.admin()
                        .describeAcls(acl.toFilter())
                        .values()
                        .toCompletionStage()
                        .toCompletableFuture()
                        .join())
                .isNotEmpty());
    }
}
