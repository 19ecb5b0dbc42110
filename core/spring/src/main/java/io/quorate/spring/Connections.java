// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.cluster.Gap;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.connection.ClientSettings;
import io.quorate.internal.connection.Diagnoses;
import io.quorate.internal.connection.KafkaClients;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.position.AddedPartitions;
import io.quorate.internal.position.GrowthMoves;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.ConnectionDiagnosis;
import io.quorate.time.Time;
import io.quorate.topic.TopicDrift;
import io.quorate.topic.apply.StartUpResult;
import io.quorate.topic.apply.StepResult;
import io.quorate.topic.apply.TopicReconciler;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.springframework.beans.factory.BeanFactory;

/**
 * The Admin clients of the start-up check, and the timeout that its calls share. There is one client for each cluster and login. It is kept
 * until the check ends, because connecting accounts for most of the check's requests.
 */
final class Connections implements AutoCloseable {
    private static final String REQUEST = AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG;
    private static final Duration SHORTEST = Duration.ofSeconds(1);
    private static final Duration LONGEST_REQUEST = Duration.ofSeconds(5);
    private static final Duration LONGEST_DIAGNOSIS = Duration.ofSeconds(2);

    private final Duration timeout;
    private final BeanFactory beans;
    private final Map<Map<String, String>, Admin> clients = new HashMap<>();
    private volatile Duration spent = Duration.ZERO;

    Connections(Duration timeout, BeanFactory beans) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new StartRefusedException(
                    "quorate.startup.timeout is " + timeout + ".", "Set it to a positive duration, such as 30s.");
        }
        this.timeout = timeout;
        this.beans = beans;
    }

    /**
     * Runs {@code work} with the time that earlier calls have left of the timeout. It gets at least a second, or the whole timeout if that
     * is shorter.
     */
    <T> T call(Map<String, Object> configs, BiFunction<TopicReconciler, Duration, T> work) {
        long start = Time.system().nanos();
        try {
            TopicReconciler topics = TopicReconciler.builder(client(configs)).build();
            Duration left = timeout.minus(spend(Time.system().nanos() - start));
            start = Time.system().nanos();
            return work.apply(topics, Collections.max(List.of(left, Collections.min(List.of(timeout, SHORTEST)))));
        } finally {
            spend(Time.system().nanos() - start);
        }
    }

    /**
     * Gives stopped groups the start of partitions that {@code KafkaAdmin} has added, and logs the other groups. It has a timeout of its own, so
     * that a slow group coordinator cannot make a later check fail.
     */
    void moveStoppedGroups(Map<String, Object> configs, List<AddedPartitions> growths) {
        AdminCalls calls = new AdminCalls(client(configs), Collections.max(List.of(timeout.dividedBy(3), SHORTEST)));
        GrowthMoves.makeAtStartUp(calls.within(timeout), Time.system(), growths);
    }

    /**
     * Runs a check on one cluster.
     *
     * @param hostWait how long to wait for a bootstrap host name to resolve
     * @param limit the time that this check gets at most, even if more is left of the timeout
     * @throws UnreachableException if the cluster could not be read, or the check failed only for lack of a response
     */
    StartUpResult check(
            ClientSource source,
            Duration hostWait,
            Duration limit,
            BiFunction<TopicReconciler, Duration, StartUpResult> check) {
        StartUpResult result;
        try {
            awaitHost(source.settings(), hostWait);
            result = call(
                    source.settings(), (topics, left) -> check.apply(topics, Collections.min(List.of(left, limit))));
        } catch (ClusterObservationException e) {
            String cause = e.gap().withDiagnosis(Optional.empty()).cause(); // the refusal has the whole diagnosis
            throw new UnreachableException(
                    e.gap().category() == Gap.Category.UNREACHABLE && !AdminErrors.isDefinite(e)
                            ? timedOut(limit, cause)
                            : cause,
                    e);
        } catch (KafkaException e) {
            throw new UnreachableException(String.valueOf(e.getMessage()), e);
        } catch (IllegalArgumentException e) {
            throw Refusals.notPossible(origins(source), e);
        }
        List<StepResult> failed = result.details().results().stream()
                .filter(step -> !step.isSuccess())
                .toList();
        // The failure is a timeout if every failed step was unanswered or its topic is not usable yet, and every
        // violation either concerns the topic of such a step or is an unanswered read.
        if (!result.isSuccess()
                && failed.stream()
                        .allMatch(step -> step.outcome() == StepResult.Outcome.UNREACHABLE
                                || step.outcome() == StepResult.Outcome.NOT_USABLE_YET)
                && result.violations().stream().allMatch(drift -> isUnanswered(drift, failed))) {
            throw new UnreachableException(timedOut(limit, result.describe()), null);
        }
        return result;
    }

    /**
     * Waits until a bootstrap host name resolves. A container's name resolves only once the container runs, and the JVM caches a failed
     * lookup, for 10 s by default.
     */
    private void awaitHost(Map<String, Object> configs, Duration limit) {
        long start = Time.system().nanos();
        var _ = Poller.every(SHORTEST, Time.system()) // after a timeout, creating the client reports the host
                .timeout(limit.minus(spent))
                .until("a bootstrap host", ClientSettings.of(configs)::hasOnlyUnknownHosts, unknown -> !unknown);
        spend(Time.system().nanos() - start);
    }

    /**
     * Diagnoses the connection, and returns the exception that explains the failure. The timeout is usually used up by now, so the
     * diagnosis gets only a short one.
     */
    StartRefusedException refusal(ClientSource source, UnreachableException cause) {
        Duration patience = Collections.min(List.of(timeout, LONGEST_DIAGNOSIS));
        return Refusals.unreachable(origins(source), cause, ConnectionDiagnosis.of(source.settings(), patience));
    }

    private SettingOrigins origins(ClientSource source) {
        return beans.getBean(ClientSources.class).origins(source);
    }

    private static boolean isUnanswered(TopicDrift drift, List<StepResult> failed) {
        return failed.stream().anyMatch(step -> step.step().topic().equals(drift.topic())) || isUnreachable(drift);
    }

    static boolean isUnreachable(TopicDrift drift) {
        return drift instanceof TopicDrift.NotReadable unread && unread.gap().category() == Gap.Category.UNREACHABLE;
    }

    private String timedOut(Duration limit, String cause) {
        return "no response within the timeout of "
                + Collections.min(List.of(timeout, limit)).toMillis() + " ms; " + cause;
    }

    private synchronized Duration spend(long nanos) {
        spent = spent.plusNanos(nanos);
        return spent;
    }

    private synchronized Admin client(Map<String, Object> configs) {
        return clients.computeIfAbsent(
                ClientSource.identity(configs),
                key -> ConfigDumps.without(
                        AdminClientConfig.class,
                        beans,
                        () -> KafkaClients.createAdmin("startup", Diagnoses.attachTo(adminConfigs(configs)))));
    }

    /**
     * A client waits for a frozen broker until its request timeout, and may meet it several times: at the bootstrap, for a read and for a
     * write. So Kafka's default is too long for the check, and so is a stated timeout that cannot expire before the check does.
     */
    private Map<String, Object> adminConfigs(Map<String, Object> configured) {
        long requestTimeoutMillis =
                Math.max(SHORTEST.toMillis(), Math.min(LONGEST_REQUEST.toMillis(), timeout.toMillis() / 8));
        // Unless a request timeout is stated, forAdmin sets it to half of this duration.
        Duration twoRequests = Duration.ofMillis(2 * requestTimeoutMillis);
        Map<String, Object> configs = ClientSettings.of(configured).forAdmin(twoRequests);
        if (configs.get(REQUEST) instanceof Integer millis && millis >= timeout.toMillis()) {
            Map<String, Object> unstated = new HashMap<>(configured);
            unstated.remove(REQUEST);
            configs = ClientSettings.of(unstated).forAdmin(twoRequests);
        }
        configs.putIfAbsent(AdminClientConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG, configs.get(REQUEST));
        // While no broker can be connected, a client of Kafka 4 logs each of its pending metadata calls after every
        // backoff.
        configs.putIfAbsent(
                AdminClientConfig.RETRY_BACKOFF_MS_CONFIG, Math.max(100, Math.min(1000, timeout.toMillis() / 30)));
        configs.remove(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG);
        return configs;
    }

    /** Does not wait for requests that the check has given up. A later call connects anew. */
    @Override
    public synchronized void close() {
        clients.values().forEach(admin -> admin.close(Duration.ofMillis(1)));
        clients.clear();
    }
}
