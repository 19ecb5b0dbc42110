// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.Await;
import io.quorate.error.JournalInUseException;
import io.quorate.internal.claim.ClaimLog;
import io.quorate.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The journal in a compacted topic of a real broker. Each test has a cluster id of its own in it. */
public abstract class TopicJournalCases {
    protected abstract TestCluster cluster();

    @Test
    void whatIsWrittenIsReadByWhoComesNext() {
        List<JournalRecord> records = Records.ofEveryKind();
        TopicJournal journal = journal();
        try (JournalSession session = journal.open("written", "plan")) {
            assertThat(Records.read(session)).isEmpty();
            session.append(records.subList(0, 5));
            records.subList(5, records.size()).forEach(session::append);
        }
        try (JournalSession other = journal.open("written", "other")) {
            assertThat(Records.read(other)).isEmpty();
        }
        try (JournalSession session = journal.open("written", "plan")) {
            assertThat(Records.read(session)).isEqualTo(records);
        }
        assertThat(journal.unfinished("written")).isEmpty();
    }

    @Test
    void aLiveOwnerIsNotFencedButOneWhoseLeaseHasEndedIs() throws Exception {
        TopicJournal journal = journal();
        try (JournalSession first = journal.open("fenced", "plan")) {
            first.append(Records.begun(1));
            assertThatThrownBy(() -> journal.open("fenced", "other"))
                    .isInstanceOf(JournalInUseException.class)
                    .hasMessageContaining("is running plan plan");
            first.requireOwnership();
            endLease(cluster(), "__quorate_reassignment", "fenced");
            try (JournalSession second = journal.open("fenced", "plan")) {
                Await.until(
                        () -> assertThatThrownBy(first::requireOwnership).isInstanceOf(JournalInUseException.class));
                assertThatThrownBy(() -> first.append(Records.begun(2))).isInstanceOf(JournalInUseException.class);
                second.append(Records.begun(3));
                assertThat(Records.read(second)).containsExactly(Records.begun(1), Records.begun(3));
            }
        }
        assertThat(journal.unfinished("fenced")).containsExactly("plan");
    }

    @Test
    void aPlanThatIsForgottenIsGoneAtOnceAndCanBeginAnew() {
        TopicJournal journal = journal();
        try (JournalSession session = journal.open("forgotten", "plan")) {
            session.append(Records.ofEveryKind());
            session.forget();
        }
        try (JournalSession again = journal.open("forgotten", "plan")) {
            assertThat(Records.read(again)).isEmpty();
            again.append(Records.begun(1));
            assertThat(Records.read(again)).containsExactly(Records.begun(1));
        }
        assertThat(journal.unfinished("forgotten")).containsExactly("plan");
    }

    private TopicJournal journal() {
        return TopicJournal.builder(cluster().clientConfig())
                .lease(Duration.ofSeconds(12))
                .build();
    }

    /** What a pause of the owner leads to, without the wait. */
    public static void endLease(TestCluster cluster, String topic, String clusterId) {
        try (ClaimLog log = new ClaimLog(cluster.clientConfig(), topic, clusterId, Duration.ofSeconds(30))) {
            assertThat(log.breakClaim(log.readLiveClaims().getFirst().id())).isTrue();
        }
    }
}
