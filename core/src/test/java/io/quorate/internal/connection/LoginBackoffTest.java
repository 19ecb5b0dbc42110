// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.internal.admin.LoginWait;
import io.quorate.time.internal.ManualTime;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.Metrics;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoginBackoffTest {
    private static final String TWO_SERVERS = "one.invalid:9092,two.invalid:9092";

    private final ManualTime time = ManualTime.startingAt(Instant.EPOCH);
    private final LoginBackoff backoff = new LoginBackoff(time);
    private final List<Long> secondsOfLogins = new ArrayList<>();
    private boolean brokersReject = true;

    @Test
    void callsInEverySecondMakeOneLoginInEachPeriod() {
        rotatePassword();

        for (int second = 0; second < 120; second++) {
            assertThat(mayCreateClient("old")).isFalse();
            time.advance(Duration.ofSeconds(1));
        }

        assertThat(secondsOfLogins).containsExactly(8L, 28L, 58L, 88L, 118L);
    }

    @Test
    void eachAttemptOfARunTestsTheLoginAndTheFirstThatWorksEndsTheBackoff() {
        rotatePassword();
        LoginWait wait = new LoginWait(time);
        wait.allowWhile(() -> true, _ -> {});

        Object outcome = wait.repeatWhileLoginFails(
                () -> {
                    brokersReject = time.now().getEpochSecond() < 299;
                    return mayCreateClient("old") ? "logged in" : new SaslAuthenticationException("rejected");
                },
                result -> result);

        assertThat(outcome).isEqualTo("logged in");
        assertThat(secondsOfLogins).containsExactly(10L, 30L, 60L, 120L, 210L, 300L);
        assertThat(backoff.isRunning()).isFalse();
    }

    @Test
    void aPasswordThatHasNeverWorkedIsNotDelayed() {
        backoff.begin(() -> new SaslAuthenticationException("rejected"));

        assertThat(backoff.isRunning()).isFalse();
        assertThat(mayCreateClient("old")).isTrue();
    }

    @Test
    void anotherPasswordIsUsedAtOnce() {
        rotatePassword();

        assertThat(mayCreateClient("new")).isTrue();
        assertThat(secondsOfLogins).isEmpty();
    }

    @Test
    void aCheckOfARestartedBrokerGetsNoOldRejection() {
        rotatePassword();
        backoff.requireFreshAnswer();
        assertThat(mayCreateClient("old")).isFalse();
        time.advance(Duration.ofSeconds(3));
        brokersReject = false;
        assertThat(mayCreateClient("old")).isFalse();

        backoff.requireFreshAnswer();

        assertThat(mayCreateClient("old")).isTrue();
        assertThat(secondsOfLogins).containsExactly(3L);
    }

    @Test
    void aClientThatFailedToRenewASessionMayNotLogInDuringTheBackoff() {
        assertThat(forbidsNextLogin(1, TWO_SERVERS)).isFalse();

        rotatePassword();
        assertThat(forbidsNextLogin(1, TWO_SERVERS)).isTrue();

        backoff.end();
        assertThat(forbidsNextLogin(1, TWO_SERVERS)).isFalse();
    }

    @Test
    void sessionsThatDoNotExpireAreKept() {
        rotatePassword();

        assertThat(forbidsNextLogin(0, TWO_SERVERS)).isFalse();
    }

    @Test
    void theRejectionOfTheOnlyBootstrapServerClosesNoClient() {
        rotatePassword();

        assertThat(forbidsNextLogin(1, "one.invalid:9092")).isFalse();
    }

    @Test
    void aPendingWriteKeepsTheSessionThatIsLeftButAPendingReadDoesNot() {
        rotatePassword();
        try (Metrics metrics = new Metrics()) {
            // A metric that is missing counts as 1: one open connection, and one failed renewal.
            Admin admin = (Admin) Proxy.newProxyInstance(
                    Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (_, _, _) -> metrics.metrics());
            WatchedAdmin client = new WatchedAdmin(admin, null, backoff, Map.of("bootstrap.servers", TWO_SERVERS));
            client.keepOpenUntilDone(KafkaFuture.completedFuture("the password has worked"));
            client.keepOpenUntilDone(new KafkaFutureImpl<>());
            KafkaFutureImpl<String> write = new KafkaFutureImpl<>();
            client.keepOpenUntilWritten(write);

            assertThat(client.markDownIfLockedOut()).isFalse();

            write.complete("applied");
            assertThat(client.markDownIfLockedOut()).isTrue();
        }
    }

    private boolean forbidsNextLogin(int failedRenewals, String bootstrapServers) {
        try (Metrics metrics = new Metrics()) {
            metrics.addMetric(metrics.metricName("failed-reauthentication-total", "client"), (Measurable)
                    (_, _) -> failedRenewals);
            return backoff.forbidsNextLoginOf(metrics.metrics(), Map.of("bootstrap.servers", bootstrapServers))
                    .getAsBoolean();
        }
    }

    private void rotatePassword() {
        backoff.recordWorkingCredentials("old");
        backoff.begin(() -> new SaslAuthenticationException("rejected"));
    }

    private boolean mayCreateClient(String credentials) {
        return backoff.rejectionOfNewClient(credentials, _ -> {
                    secondsOfLogins.add(time.now().getEpochSecond());
                    return brokersReject;
                })
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withAServerDownTheBackoffBeginsUnlessAnotherAcceptsTheLogin(boolean hasWorkingBootstrapServer) {
        ClientContext context = new ClientContext((_, _) -> Optional.of(new Diagnoser.Fault(
                new Gap.Diagnosis("The password is rejected.", "Correct it."),
                false,
                hasWorkingBootstrapServer,
                SaslAuthenticationException::new)));
        context.loginBackoff.recordWorkingCredentials("password");

        assertThat(context.explain(new SaslAuthenticationException("rejected"))).hasMessageContaining("Correct it.");

        assertThat(context.loginBackoff.isRunning()).isEqualTo(!hasWorkingBootstrapServer);
    }

    @Test
    void aRejectedLoginDuringTheBackoffNeedsNoNewDiagnosisButATimeoutDoes() {
        List<Duration> acceptedAges = new ArrayList<>();
        ClientContext context = new ClientContext((maxAge, _) -> {
            acceptedAges.add(maxAge);
            return Optional.of(new Diagnoser.Fault(
                    new Gap.Diagnosis("The password is rejected.", "Correct it."),
                    true,
                    false,
                    SaslAuthenticationException::new));
        });
        context.loginBackoff.recordWorkingCredentials("password");

        assertThat(context.explain(new SaslAuthenticationException("first session")))
                .hasMessageContaining("Correct it.");
        assertThat(context.explain(new SaslAuthenticationException("last session")))
                .hasMessageContaining("Correct it.");
        assertThat(context.explain(new TimeoutException("no answer"))).isInstanceOf(TimeoutException.class);

        assertThat(acceptedAges).map(age -> age.toMinutes() > 5).containsExactly(false, true, false);
    }
}
