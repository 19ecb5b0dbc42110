// SPDX-License-Identifier: Apache-2.0
package io.quorate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.health.bench.WireCluster;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.result.OperationResult;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real clients, mostly of a socket that never responds. Their call timeout is longer than that of the tests. */
@Timeout(60)
class ClosedQuorateTest {
    private static final String CLOSED = "This Quorate has been closed.";

    private final ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final String address = "localhost:" + silent.getLocalPort();
    private final QuorateConnector connector = Quorate.connector().callTimeout(Duration.ofMinutes(10));

    ClosedQuorateTest() throws IOException {}

    @AfterEach
    void closeSocket() throws IOException {
        silent.close();
    }

    @Test
    void everyMethodThatReadsOrReturnsAFeatureSaysSo() {
        Set<String> stillUsable = Set.of("admin", "callTimeout", "assumesAllTopicsVisible", "time", "claims", "close");
        Quorate quorate = connector.connect(address);
        Quorate sharing = quorate.withClaims(claims -> claims);
        quorate.close();

        assertThat(Stream.of(Quorate.class.getDeclaredMethods())
                        .filter(method ->
                                Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers()))
                        .filter(method -> method.getParameterCount() == 0 && !stillUsable.contains(method.getName())))
                .anyMatch(method -> method.getName().equals("health"))
                .allSatisfy((Method method) -> assertThatThrownBy(() -> method.invoke(sharing), method.getName())
                        .cause()
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessage(CLOSED));
    }

    @Test
    void aHealthCheckThatIsUnderWaySaysSo() throws Exception {
        Quorate quorate = connector.connect(address);
        silent.accept().close(); // the check of connect
        var health = new FutureTask<>(quorate::health);
        Thread.ofVirtual().start(health);

        try (var _ = silent.accept()) {
            quorate.close();
        }

        assertThatThrownBy(health::get)
                .cause()
                .isInstanceOf(IllegalStateException.class)
                .hasMessage(CLOSED);
    }

    @Test
    void aFeatureThatWasObtainedEarlierSaysSoInItsResult() {
        Quorate quorate = connector.connect(address);
        var groups = quorate.groups();
        var topics = quorate.topicOperations();
        quorate.close();

        assertThat(groups.observe().gaps())
                .isNotEmpty()
                .allMatch(gap -> gap.cause().endsWith(CLOSED) && AdminErrors.isClientClosed(gap));
        assertThatThrownBy(() -> topics.latestOffsets("orders")).hasMessageContaining(CLOSED);
    }

    @Test
    void aPasswordThatWasSentBeforeTheCloseMayHaveBeenSet() throws IOException {
        try (WireCluster wire = new WireCluster(1, 1);
                Admin admin = Admin.create(Map.of("bootstrap.servers", wire.bootstrapServers()))) {
            wire.answerWith((_, request) -> switch (request) {
                case DescribeUserScramCredentialsRequestData _ ->
                    Optional.of(new DescribeUserScramCredentialsResponseData());
                case AlterUserScramCredentialsRequestData _ -> {
                    admin.close(Duration.ZERO);
                    yield Optional.of(new AlterUserScramCredentialsResponseData());
                }
                default -> Optional.empty();
            });

            OperationResult result =
                    connector.using(admin).access().setPassword("shop", ScramMechanism.SCRAM_SHA_512, "secret");

            assertThat(result.changed()).as(result.describe()).isEqualTo(OperationResult.Changed.UNKNOWN);
        }
    }

    @Test
    void anApplicationsClosedAdminIsNotTakenForAnUnreachableCluster() {
        Admin admin = Admin.create(Map.of("bootstrap.servers", address));
        Quorate quorate = connector.using(admin);
        quorate.close();
        assertThat(quorate.groups()).isNotNull();

        admin.close(Duration.ZERO);

        assertThatThrownBy(quorate::health)
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("The Admin of this Quorate has been closed.");
    }
}
