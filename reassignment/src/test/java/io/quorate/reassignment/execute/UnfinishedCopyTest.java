// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.error.OperationInterruptedException;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.internal.run.RunControl.Stop;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.throttle.DataRate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

/** What becomes of a copy, its throttle and a requested cancellation when a run does not end in the ordinary way. */
class UnfinishedCopyTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition EVENTS = new TopicPartition("events", 0);

    private final ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2, 3, 4)
            .topic("orders", 2, List.of(List.of(1, 2)))
            .topic("events", 1, List.of(List.of(1, 2)));
    private final Rig rig = new Rig();
    private final ReassignmentPlan plan = Plans.of(cluster, Map.of(ORDERS, List.of(1, 3)));

    UnfinishedCopyTest() {
        cluster.copying(1);
    }

    @Test
    void aCancellationOutlastsAFailedPoll() {
        rig.atFirstFlight(() -> cluster.failing(3, CallFault.before(() -> {
            rig.cancel();
            throw new IllegalStateException("a poll fails");
        })));
        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.FAILED);

        assertThat(rig.resume(cluster).orElseThrow().outcome()).isEqualTo(Outcome.CANCELLED);
        assertThat(cluster.replicas()).containsEntry(ORDERS, List.of(1, 2));
    }

    @Test
    void aRunThatIsClosedWhileItFailsKeepsItsThrottle() {
        rig.atFirstFlight(() -> cluster.failing(1, CallFault.before(() -> {
            rig.detach();
            CallFault.denial().run();
        })));
        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.FAILED);

        assertThat(isThrottled()).isTrue();
        assertThat(rig.resume(cluster).orElseThrow().isSuccess()).isTrue();
        assertThat(cluster.throttles.set()).isEmpty();
    }

    @Test
    void anInterruptedTakeoverLeavesTheEarlierRunResumable() {
        rig.atFirstFlight(rig::detach);
        rig.run(cluster, plan);
        ReassignmentPlan other = Plans.of(cluster, Map.of(EVENTS, List.of(2, 1)));
        cluster.failing(4, CallFault.before(() -> {
            throw new OperationInterruptedException("a call");
        }));

        assertThatThrownBy(() -> rig.run(cluster, other)).isInstanceOf(OperationInterruptedException.class);

        assertThat(isThrottled()).isTrue();
        assertThat(rig.resume(cluster).orElseThrow().isSuccess()).isTrue();
    }

    @Test
    void aRollbackThrottlesACopyThatItCannotCancel() {
        List<Boolean> throttled = new ArrayList<>();
        rig.atFirstFlight(() -> {
            cluster.kill(2);
            rig.cancel();
            cluster.under(() -> {
                if (cluster.partition("orders", 0).adding.contains(3)) {
                    throttled.add(isThrottled());
                }
                return CallFault.none();
            });
        });
        rig.run(cluster, plan);

        assertThat(throttled).containsOnly(true);
    }

    @Test
    void aCopyThatOutlastsItsRunIsThrottledUntilItEnds() {
        rig.atFirstFlight(() -> {
            cluster.kill(2);
            // The model's brokers show the smaller ISR one read late.
            cluster.observe(Set.of(), name -> false);
            rig.stop(Stop.ABANDON);
        });
        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.pendingCleanup()).singleElement().asString().contains("orders-0");
        assertThat(rig.resume(cluster)).isEmpty();
        assertThat(isThrottled()).isTrue();

        cluster.start(2);
        cluster.meddleByCancelling("orders", 0);
        assertThat(rig.resume(cluster)).isEmpty();
        assertThat(cluster.throttles.set()).isEmpty();
    }

    @Test
    void aDrainWaitsForACopyWhoseReplyWasLost() {
        CallFault lostReply = new CallFault() {
            @Override
            @SuppressWarnings("unchecked")
            public <T> T apply(Effect<T> effect, Map<TopicPartition, KafkaException> refusals) {
                var _ = effect.run();
                rig.drain();
                return (T) Map.of(ORDERS, new TimeoutException("no answer"));
            }
        };
        rig.on(event -> {
            if (event instanceof ReassignmentEvent.MovesStarted) {
                cluster.failing(1, lostReply);
            }
        });
        rig.run(cluster, plan);

        assertThat(cluster.ongoing()).isEmpty();
        assertThat(cluster.replicas()).containsEntry(ORDERS, List.of(1, 3));
    }

    @Test
    void startingThePlanWithoutAThrottleRemovesItFromTheRunningCopy() {
        rig.atFirstFlight(rig::detach);
        rig.run(cluster, plan);
        rig.throttle = Optional.empty();
        rig.atFirstFlight(rig::detach);
        rig.run(cluster, plan);

        assertThat(cluster.ongoing()).hasSize(1);
        assertThat(cluster.throttles.set()).isEmpty();
    }

    @Test
    void anEarlierRunsRateIsNotRestoredAsTheOperators() {
        var broker = new ConfigResource(ConfigResource.Type.BROKER, "2");
        cluster.throttles.set(broker, ThrottleGateway.LEADER_RATE, "77000000");
        rig.atFirstFlight(() -> cluster.kill(2));
        rig.run(cluster, Plans.of(cluster, Map.of(EVENTS, List.of(1, 3))));
        rig.throttle = Optional.of(DataRate.ofMegabytesPerSecond(20));
        cluster.minIsr.put("orders", 1);
        rig.atFirstFlight(() -> cluster.start(2));
        cluster.under(() -> {
            if (cluster.throttles.set().getOrDefault(broker, Map.of()).containsValue("20000000")) {
                rig.detach();
            }
            return CallFault.none();
        });
        assertThat(rig.run(cluster, Plans.of(cluster, Map.of(ORDERS, List.of(1, 4))))
                        .outcome())
                .isEqualTo(Outcome.DETACHED);
        cluster.unharmed();

        assertThat(rig.resume(cluster).orElseThrow().isSuccess()).isTrue();
        assertThat(cluster.throttles.set()).isEqualTo(Map.of(broker, Map.of(ThrottleGateway.LEADER_RATE, "77000000")));
    }

    private boolean isThrottled() {
        return cluster.throttles
                .set()
                .getOrDefault(new ConfigResource(ConfigResource.Type.TOPIC, "orders"), Map.of())
                .getOrDefault(ThrottleGateway.FOLLOWER_REPLICAS, "")
                .contains("0:3");
    }
}
