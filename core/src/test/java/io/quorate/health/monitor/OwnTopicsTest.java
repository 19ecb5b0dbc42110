// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import static io.quorate.cluster.Clusters.partition;
import static io.quorate.cluster.Clusters.topic;
import static io.quorate.health.TopicReadiness.Status.DOWN;
import static io.quorate.health.TopicReadiness.Status.UNKNOWN;
import static io.quorate.health.TopicReadiness.Status.UP;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.health.ClusterHealth;
import io.quorate.health.HealthPolicy;
import io.quorate.health.TopicReadiness;
import io.quorate.problem.Subject;
import io.quorate.time.internal.ManualTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.junit.jupiter.api.Test;

class OwnTopicsTest {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final List<Integer> ALL = List.of(1, 2, 3);

    private final ManualTime time = ManualTime.startingAt(Clusters.NOW);
    private final FakeSource source = new FakeSource(time);
    private final HealthMonitor monitor;

    OwnTopicsTest() {
        source.ownTopics = Optional.of(Set.of("orders"));
        source.topics = List.of(topic("orders", partition(0, ALL, ALL)));
        monitor = monitor();
    }

    @Test
    void aMonitorOfTheWholeClusterHasNoneAndAsksForNoPermissions() {
        source.ownTopics = Optional.empty();
        HealthMonitor whole = monitor();
        assertThat(whole.topicReadiness()).isEmpty();

        whole.pollOnce();

        assertThat(whole.topicReadiness()).isEmpty();
        assertThat(source.calls).doesNotContain("authorized operations");
    }

    @Test
    void aSnapshotThatIsMissingStaleOrUnansweredIsNotUp() {
        expect(UNKNOWN, "not been read yet");
        poll(UP, "permissions were not checked");
        time.advance(INTERVAL.multipliedBy(4));
        expect(DOWN, "40 s old");
        source.silent = true;
        poll(DOWN, "the cluster is unreachable");
        monitor.close();
        expect(DOWN, "closed");
    }

    @Test
    void aMissingTopicMakesTheMonitorNotReady() {
        source.topics = List.of();
        poll(DOWN, "topic orders was not found");

        assertThat(monitor.readiness()).isEqualTo(ProbeAnswer.no("topic orders was not found"));
    }

    @Test
    void minIsrIsCurrentWhileAReplicaIsOutOfSync() {
        source.topics = List.of(topic("orders", partition(0, ALL, List.of(1, 2))));
        poll(UP, "min.insync.replicas is met");
        source.minIsr = 3;
        poll(DOWN, "below min.insync.replicas=3");
    }

    @Test
    void sparingZooKeeperReadsConfigsOnlyAfterAChange() {
        source.sparing = true;
        poll(UP, "all replicas are in sync");
        source.topics = List.of(topic("orders", partition(0, ALL, List.of(1, 2))));
        poll(UP, "min.insync.replicas is met");
        assertThat(configReads()).isEqualTo(2);

        time.advance(Duration.ofMinutes(25));
        poll(UP, "min.insync.replicas is met");
        source.fault = state -> state.topics(Observed.of(Map.of(), List.of(late(Gap.topicSubject("orders")))));
        poll(UNKNOWN, "could not be described");
        source.fault = state -> state;
        poll(UP, "min.insync.replicas is met");
        assertThat(configReads()).isEqualTo(2);
    }

    @Test
    void sparingZooKeeperNoticesARaisedMinIsrWithinAnHourWhileAReplicaIsOutOfSync() {
        source.sparing = true;
        source.topics = List.of(topic("orders", partition(0, ALL, List.of(1, 2))));
        poll(UP, "min.insync.replicas is met");
        source.minIsr = 3;
        time.advance(Duration.ofHours(1));
        poll(DOWN, "below min.insync.replicas=3");
    }

    @Test
    void sparingZooKeeperNoticesARaisedMinIsrBesideATopicWhoseConfigsAreDenied() {
        raiseMinIsrBesideAnUnreadableTopic(Gap.Category.DENIED);

        poll(DOWN, "below min.insync.replicas=3");
    }

    @Test
    void sparingZooKeeperAddsNoReadToOneThatGotNoResponse() {
        raiseMinIsrBesideAnUnreadableTopic(Gap.Category.UNREACHABLE);
        long before = configReads();

        monitor.pollOnce();

        assertThat(configReads()).isEqualTo(before + 1);
    }

    private void raiseMinIsrBesideAnUnreadableTopic(Gap.Category category) {
        source.sparing = true;
        source.topics =
                List.of(topic("orders", partition(0, ALL, List.of(1, 2))), topic("opaque", partition(0, ALL, ALL)));
        source.fault = state -> {
            Map<String, ConfigSet> configs =
                    new HashMap<>(state.build().topicConfigs().orElse(Map.of()));
            return configs.remove("opaque") == null
                    ? state
                    : state.topicConfigs(Observed.of(
                            configs, List.of(new Gap(Gap.topicConfigsSubject("opaque"), category, "not read"))));
        };
        poll(UP, "min.insync.replicas is met");
        source.minIsr = 3;
        time.advance(Duration.ofHours(1));
    }

    @Test
    void sparingZooKeeperReadsOnceADayAndStaysReadyIfThatFails() {
        source.sparing = true;
        poll(UP, "all replicas are in sync");
        time.advance(Duration.ofHours(11));
        poll(UP, "all replicas are in sync");
        assertThat(configReads()).isEqualTo(1);

        source.fault = state -> state.topicConfigs(Observed.unavailable(late(Gap.topicConfigsSubject("orders"))));
        time.advance(Duration.ofHours(13));
        poll(UP, "all replicas are in sync");
        poll(UP, "all replicas are in sync");
        assertThat(monitor.latest()
                        .orElseThrow()
                        .state()
                        .orElseThrow()
                        .topicConfigs()
                        .isComplete())
                .isTrue();
        assertThat(configReads()).isEqualTo(2);
    }

    @Test
    void aQuorumThatStaysSilentMakesTheTopicsUnknownButAnElectionDoesNot() {
        for (QuorumWatch.Answer third : List.of(QuorumWatch.Answer.RESPONDS, QuorumWatch.Answer.NOT_ASKED)) {
            source.quorum = QuorumWatch.Answer.SILENT;
            pollWhileUp(QuorumWatch.POLLS_BETWEEN_QUESTIONS + 1);
            source.quorum = third;
            pollWhileUp(1);
        }
        source.quorum = QuorumWatch.Answer.SILENT;
        pollWhileUp(QuorumWatch.POLLS_BETWEEN_QUESTIONS + 1);
        poll(UNKNOWN, "the controller quorum does not respond");
        assertThat(monitor.readiness().ok()).as("the leaders still work").isTrue();

        source.quorum = QuorumWatch.Answer.RESPONDS;
        pollWhileUp(1);
    }

    @Test
    void theQuorumIsSeldomAskedAndNeverAgainAfterADenial() {
        pollWhileUp(2 * QuorumWatch.POLLS_BETWEEN_QUESTIONS);
        source.quorum = QuorumWatch.Answer.REFUSED;
        pollWhileUp(100);

        assertThat(source.calls).filteredOn(call -> call.startsWith("quorum")).hasSize(3);
    }

    @Test
    void aSlowPollLeavesLittleTimeForTheQuorum() {
        QuorumWatch watch = new QuorumWatch(source, INTERVAL);
        source.quorum = QuorumWatch.Answer.SILENT;
        for (int poll = 0; poll < 20; poll++) {
            assertThat(watch.askIfDueAndCheckIfLost(time.now(), INTERVAL)).isFalse();
        }
        assertThat(watch.askIfDueAndCheckIfLost(time.now(), Duration.ZERO)).isFalse();
        assertThat(watch.askIfDueAndCheckIfLost(time.now().plusSeconds(20), INTERVAL))
                .isTrue();

        assertThat(source.calls).containsExactly("quorum within PT5S", "quorum within PT1S");
    }

    private void pollWhileUp(int polls) {
        for (int poll = 0; poll < polls; poll++) {
            poll(UP, "in sync");
        }
    }

    @Test
    void sparingZooKeeperRepeatsAFailedReadAndNoticesALoweredMinIsr() {
        source.sparing = true;
        source.topics = List.of(topic("orders", partition(0, ALL, List.of(1))));
        source.fault =
                state -> state.topicConfigs(Observed.of(Map.of(), List.of(late(Gap.topicConfigsSubject("orders")))));
        poll(UNKNOWN, "min.insync.replicas is unknown");
        source.fault = state -> state;
        poll(DOWN, "below min.insync.replicas=2");
        source.minIsr = 1;
        poll(UP, "min.insync.replicas is met");
        poll(UP, "min.insync.replicas is met");
        assertThat(configReads()).isEqualTo(3);
    }

    @Test
    void aSilentBrokerCountsOnceItHasOutlastedASessionInTheIsr() {
        source.fault = state -> state.quorum(ClusterSource.notAsked("quorum"));
        source.brokers = 4;
        for (int pause = 0; pause < 2; pause++) {
            source.dead = Set.of(4);
            poll(UP, "in sync");
            source.dead = Set.of(3, 4);
            poll(UP, "in sync");
            poll(UP, "in sync");
        }
        poll(UNKNOWN, "broker 3: UNREACHABLE");
        source.dead = Set.of(4);
        poll(UP, "in sync");
    }

    private long configReads() {
        return source.calls.stream()
                .filter(call -> call.contains("TOPIC_CONFIGS"))
                .count();
    }

    private static Gap late(Subject subject) {
        return new Gap(subject, Gap.Category.UNREACHABLE, "timed out");
    }

    @Test
    void anApplicationStaysReadyWithoutARackOfTwoBrokersWhileItsTopicsWork() {
        HealthMonitorBuilder builder = HealthMonitor.builder(Map.of("bootstrap.servers", "127.0.0.1:1"));
        ClusterHealth spread = withoutBrokers8And9(List.of(1, 2, 9), List.of(1, 2));
        assertThat(builder.defaultReadiness()).rejects(spread);

        assertThat(builder.topics(Set.of("orders")).defaultReadiness())
                .accepts(spread)
                .rejects(withoutBrokers8And9(List.of(1, 8, 9), List.of(1)));
        assertThat(builder.policy(HealthPolicy.defaults()).defaultReadiness()).rejects(spread);
    }

    private ClusterHealth withoutBrokers8And9(List<Integer> replicas, List<Integer> isr) {
        source.topics =
                List.of(topic("orders", partition(0, replicas, isr), partition(1, List.of(2, 3, 8), List.of(2, 3))));
        monitor.pollOnce();
        return monitor.latest().orElseThrow().health();
    }

    @Test
    void permissionsAreComparedWithEarlierPolls() {
        grant();
        poll(UP, "permissions were not checked");
        grant(DESCRIBE);
        poll(UNKNOWN, "neither READ nor WRITE on topic orders");
        grant(DESCRIBE, WRITE);
        poll(UP, "the principal has WRITE on every topic");
        grant(DESCRIBE);
        poll(DOWN, "lost WRITE on topic orders");
        grant(DESCRIBE, READ, WRITE);
        poll(UP, "has READ and WRITE");
        grant(DESCRIBE, WRITE);
        poll(UNKNOWN, "lost READ on topic orders");
        assertThat(monitor.readiness().ok()).isTrue();
        grant(DESCRIBE);
        poll(DOWN, "lost READ and WRITE");
        source.authorized = Map.of();
        poll(DOWN, "lost READ and WRITE");
    }

    @Test
    void pausesAreShortUntilTheTopicsAreThereButNotForever() {
        OwnTopics found = new OwnTopics(Set.of("orders"), source, INTERVAL);
        OwnTopics missing = new OwnTopics(Set.of("typo"), source, INTERVAL);
        monitor.pollOnce();
        HealthSnapshot snapshot = monitor.latest().orElseThrow();

        found.updateReadiness(snapshot);
        assertThat(found.takeNextPause(INTERVAL)).isEqualTo(INTERVAL);
        for (int poll = 0; poll < OwnTopics.EARLY_POLLS; poll++) {
            missing.updateReadiness(snapshot);
            assertThat(missing.takeNextPause(INTERVAL)).isEqualTo(Duration.ofSeconds(1));
        }
        assertThat(missing.takeNextPause(INTERVAL)).isEqualTo(INTERVAL);
    }

    private HealthMonitor monitor() {
        Duration hour = Duration.ofHours(1);
        return new HealthMonitor(
                source,
                new MonitorSettings(INTERVAL, INTERVAL, hour, hour, HealthPolicy.defaults(), false, 1, time),
                new Listeners(),
                health -> true);
    }

    private void grant(AclOperation... operations) {
        source.authorized = Map.of("orders", Set.of(operations));
    }

    private void poll(TopicReadiness.Status status, String reason) {
        time.advance(INTERVAL);
        monitor.pollOnce();
        expect(status, reason);
    }

    private void expect(TopicReadiness.Status status, String reason) {
        TopicReadiness readiness = monitor.topicReadiness().orElseThrow();
        assertThat(readiness.reason()).contains(reason);
        assertThat(readiness.status()).as(readiness.reason()).isEqualTo(status);
    }
}
