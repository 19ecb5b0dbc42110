// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Gap;
import io.quorate.error.OperationInterruptedException;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.ClusterObserver;
import io.quorate.problem.Subject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripted calls: the client never gets a response. */
class AdminCallsTest {
    private final List<List<String>> sent = new ArrayList<>();

    @RegisterExtension
    final SilentBroker silent = new SilentBroker();

    private final AdminCalls calls = silent.calls();

    /** Key "b" fails with these errors in turn. */
    private Call<String, String> failing(Throwable... errors) {
        Iterator<Throwable> left = List.of(errors).iterator();
        return new Call<>("Test", (batch, timeoutMs) -> {
            sent.add(batch);
            return key -> {
                KafkaFutureImpl<String> future = new KafkaFutureImpl<>();
                if (key.equals("b") && left.hasNext()) {
                    future.completeExceptionally(left.next());
                } else {
                    future.complete(key);
                }
                return future;
            };
        });
    }

    @Test
    void onlyWhatOverflowsAQueueIsRepeatedInSmallBatches() {
        List<String> keys = List.of("a", "b", "c", "d", "e", "f");
        assertThat(calls.read(keys, queueOf(6)).all()).hasSize(6);
        assertThat(sent).containsExactly(keys);

        sent.clear();
        assertThat(calls.read(keys, queueOf(3)).all()).hasSize(6);
        assertThat(sent).containsExactly(keys, List.of("d", "e"), List.of("f"));

        sent.clear();
        assertThat(calls.read(keys, queueOf(0)).failures()).hasSize(6);
        assertThat(sent).containsExactly(keys, List.of("a", "b"));
    }

    private Call<String, String> queueOf(int capacity) {
        return new Call<String, String>("Test", (batch, timeoutMs) -> {
                    sent.add(batch);
                    return key -> {
                        KafkaFutureImpl<String> future = new KafkaFutureImpl<>();
                        if (batch.indexOf(key) < capacity) {
                            future.complete(key);
                        } else {
                            future.completeExceptionally(new UnknownServerException());
                        }
                        return future;
                    };
                })
                .mayOverflowAbove(2);
    }

    @Test
    void aReadRepeatsOnlyTheKeysThatTimedOut() {
        assertThat(calls.read(List.of("a", "b"), failing(new TimeoutException()))
                        .all())
                .containsOnlyKeys("a", "b");
        assertThat(sent).containsExactly(List.of("a", "b"), List.of("b"));
    }

    @Test
    void aReadIsRepeatedOnceAndKeepsTheOtherValues() {
        var read = calls.read(List.of("a", "b"), failing(new TimeoutException(), new TimeoutException("second")))
                .observed(Subject.Other::new);

        assertThat(read.orElse(Map.of())).containsOnlyKeys("a");
        assertThat(read.gaps()).containsExactly(new Gap("b", Gap.Category.UNREACHABLE, "TimeoutException: second"));
    }

    @Test
    void aDenialIsNotRepeatedAndNamesTheAclWithoutQuotingTheRequest() {
        var call = failing(new ClusterAuthorizationException("Request Request(password=secret) needs ALTER"))
                .needsClusterAcl(AclOperation.ALTER);

        assertThatThrownBy(calls.read(List.of("b"), call)::all)
                .isInstanceOf(ClusterAuthorizationException.class)
                .hasMessage(
                        "Authorization failed. No ALLOW ACL matches, or a DENY ACL does. Missing ACL: ALTER on the cluster");
        assertThat(sent).hasSize(1);
    }

    @Test
    void anErrorThatIsNotKafkasIsWrapped() {
        assertThatThrownBy(calls.read(List.of("b"), failing(new IllegalStateException()))::all)
                .isInstanceOf(KafkaException.class)
                .hasRootCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void aWriteThatTimesOutIsNotRepeatedAndHoldsBackLaterBatches() {
        assertThat(calls.write(
                        List.of("a", "b", "c"), failing(new TimeoutException()).maxKeysPerBatch(1)))
                .containsOnlyKeys("b", "c");
        assertThat(sent).containsExactly(List.of("a"), List.of("b"));
    }

    @ParameterizedTest
    @CsvSource({"APPLIED,1,0", "NOT_APPLIED,2,0", "UNKNOWN,1,1"})
    void aNewReadDecidesWhetherAWriteIsRepeated(Recheck found, int writes, int failures) {
        var call = failing(new TimeoutException());

        assertThat(AdminCalls.writeAndRecheck(List.of("a", "b"), keys -> calls.write(keys, call), keys -> key -> found))
                .hasSize(failures);
        assertThat(sent).hasSize(writes);
    }

    @Test
    void anUnansweredWriteKeepsItsUnknownOutcomeIfItCannotBeRepeated() {
        var unanswered = new TimeoutException();
        var rejection = new ClusterAuthorizationException("Denied.");

        assertThat(errorOfRepeatedWrite(unanswered, AdminErrors.errorForClosedConnection()))
                .isSameAs(unanswered);
        assertThat(errorOfRepeatedWrite(unanswered, new SaslAuthenticationException("Wrong password.")))
                .isSameAs(unanswered);
        assertThat(errorOfRepeatedWrite(unanswered, rejection)).isInstanceOf(ClusterAuthorizationException.class);
        assertThat(errorOfRepeatedWrite(new NotControllerException("Moved."), new SaslAuthenticationException("No.")))
                .isInstanceOf(SaslAuthenticationException.class);
    }

    private KafkaException errorOfRepeatedWrite(KafkaException first, KafkaException second) {
        var call = failing(first, second);
        return AdminCalls.writeAndRecheck(List.of("b"), keys -> calls.write(keys, call), _ -> _ -> Recheck.NOT_APPLIED)
                .values()
                .iterator()
                .next();
    }

    @Test
    void aThrottledWriteWaitsOnlyIfTheWaitIsWithinItsLimit() {
        var call = failing(
                new ThrottlingQuotaExceededException(1, "Quota."),
                new ThrottlingQuotaExceededException(3_600_000, "Quota."));

        assertThat(calls.write(List.of("a", "b"), call).values())
                .map(AdminErrors::reason)
                .singleElement()
                .asString()
                .contains("3601 s", "controller_mutation_rate");
        assertThat(sent).containsExactly(List.of("a", "b"), List.of("b"));
    }

    @Test
    void nothingIsSentOrRecheckedAfterTheOverallLimit() {
        AdminCalls late =
                calls.within(Duration.ZERO).within(Duration.ofHours(1)).withQuotaWait(Duration.ofHours(1));

        assertThatThrownBy(late.read(List.of("a"), failing())::all).isInstanceOf(TimeoutException.class);
        assertThat(AdminCalls.writeAndRecheck(
                                List.of("a"), keys -> late.write(keys, failing()), keys -> key -> Recheck.APPLIED)
                        .values())
                .singleElement()
                .isInstanceOf(TimeoutException.class);
        assertThat(sent).isEmpty();
    }

    @Test
    @Timeout(60)
    void theOverallLimitEndsACallThatOutlastsItsOwnTimeout() {
        List<Integer> timeouts = new ArrayList<>();
        Reply<String> never = new AdminCalls(calls.admin(), Duration.ofHours(1))
                .within(Duration.ofMillis(300))
                .read(Call.withoutKeys("DescribeTopics", timeoutMs -> {
                    timeouts.add(timeoutMs);
                    return new KafkaFutureImpl<>();
                }));

        assertThatThrownBy(never::get).isInstanceOf(TimeoutException.class).hasMessageContaining("300 ms");
        assertThat(timeouts).hasSizeLessThan(2).allMatch(timeoutMs -> timeoutMs <= 300);
    }

    @Test
    @Timeout(60)
    void aQuotaIsNotAwaitedBeyondTheOverallLimit() {
        var call = failing(new ThrottlingQuotaExceededException(120_000, "Quota."));

        assertThat(calls.within(Duration.ofSeconds(100))
                        .write(List.of("b"), call)
                        .values())
                .singleElement()
                .isInstanceOf(ThrottlingQuotaExceededException.class);
    }

    @Test
    @Timeout(60)
    void eachObservationEndsAtItsTimeout() {
        ClusterObserver observer = ClusterObserver.builder(calls.admin())
                .callTimeout(Duration.ofHours(1))
                .timeout(Duration.ofMillis(200))
                .build();

        assertThatThrownBy(observer::observe).isInstanceOf(ClusterObservationException.class);
        assertThatThrownBy(() -> ClusterObserver.builder(calls.admin()).timeout(Duration.ofMillis(-1)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void anInterruptIsKept() {
        Reply<String> never = calls.read(Call.withoutKeys("Metadata", timeoutMs -> new KafkaFutureImpl<>()));
        Thread.currentThread().interrupt();

        assertThatThrownBy(never::get)
                .isInstanceOf(OperationInterruptedException.class)
                .hasMessageContaining("Metadata");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void aClosedClientIsRecognized() {
        calls.admin().close(Duration.ZERO);

        assertThat(calls.topics().listNames().observed("topics").gaps())
                .singleElement()
                .matches(AdminErrors::isClientClosed);
    }
}
