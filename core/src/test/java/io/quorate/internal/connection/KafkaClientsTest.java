// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.Quorate;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.observe.ConnectionDiagnosis;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No client is created, so nothing connects to the address. */
class KafkaClientsTest {
    private static final String LOGIN = PlainLoginModule.class.getName() + " required username=\"shop\" ";

    private static Map<String, Object> sasl(String jaas) {
        return new HashMap<>(Map.of(
                "bootstrap.servers", "127.0.0.1:1",
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "PLAIN",
                "sasl.jaas.config", jaas));
    }

    private static List<Throwable> failures(Map<String, Object> settings) {
        return List.of(
                catchThrowable(() -> Quorate.connect(settings)),
                catchThrowable(() -> KafkaClients.createAdmin("test", settings)),
                catchThrowable(() -> KafkaClients.createProducer("test", settings, new StringSerializer())),
                catchThrowable(() -> KafkaClients.createConsumer("test", settings, new StringDeserializer())));
    }

    private static String trace(Throwable failure) {
        StringWriter trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace));
        return trace.toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"password=\"x\"Hunter2\";", "password=a Hunter2;", "password=\"x\"; a Hunter2\";"})
    void anInvalidJaasTextIsNotQuoted(String password) {
        assertThat(failures(sasl(LOGIN + password))).allSatisfy(failure -> {
            assertThat(failure).hasMessageContaining("sasl.jaas.config is not valid");
            assertThat(trace(failure)).contains("JaasConfig").doesNotContainIgnoringCase("Hunter2");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop:Hunter2@127.0.0.1:1", "shop:Hunter2,x@127.0.0.1:1", "127.0.0.1:1;Key=Hunter2"})
    void aPasswordInTheAddressIsNotQuoted(String address) {
        Map<String, Object> settings = Map.of("bootstrap.servers", address);

        assertThat(failures(settings))
                .allSatisfy(failure -> assertThat(trace(failure))
                        .contains("Give only HOST:PORT")
                        .doesNotContain("Hunter2"));
        assertThat(catchThrowable(() -> HealthMonitor.builder(settings).start()))
                .isInstanceOf(ConfigException.class)
                .hasMessageNotContaining("Hunter2");
    }

    @Test
    void aFailureNamesAMissingSemicolonOrMechanism() {
        assertThat(failures(sasl(LOGIN + "password=Hunter2")))
                .allSatisfy(failure -> assertThat(failure).hasMessageContaining("not terminated by semi-colon"));

        Map<String, Object> settings = sasl(LOGIN + "password=Hunter2;");
        settings.remove("sasl.mechanism");
        assertThat(failures(settings))
                .allSatisfy(failure -> assertThat(failure.getMessage())
                        .containsOnlyOnce("No serviceName")
                        .contains("sasl.mechanism is not set"));
    }

    @Test
    void anUnknownHostIsNamed() {
        // An invalid IPv6 address is unknown without a DNS query.
        assertThat(catchThrowable(() -> Quorate.connect("[:::1]:9092"))).hasMessageContaining("[:::1]:9092");
    }

    @Test
    void aStackTraceInAMessageIsReducedToItsCauses() {
        String message = trace(new IllegalStateException("no token", new RuntimeException(new Exception("code 401"))));

        assertThat(catchThrowable(() -> KafkaClients.runAndExplainFailure(Map.of(), () -> {
                    throw new IllegalStateException(message);
                })))
                .hasMessage(
                        "Cannot connect: java.lang.IllegalStateException: no token: java.lang.RuntimeException: java.lang.Exception: code 401");
    }

    @Test
    void aCallbackHandlerGetsItsOwnKeysAndItsErrorLosesThePasswords() {
        Map<String, Object> settings = sasl(LOGIN + "password=\"Hunter\\\"2\";");
        settings.put("sasl.login.callback.handler.class", Talkative.class);
        settings.put("group.of.vault", "payments");
        settings.put("vault.token", "Hunter3");

        assertThat(failures(settings)).allSatisfy(failure -> {
            assertThat(failure).hasMessageContaining("payments refused [hidden] and [hidden]");
            assertThat(failure).rootCause().isInstanceOf(ArithmeticException.class);
            assertThat(trace(failure)).contains("Talkative.configure").doesNotContain("Hunter");
        });
    }

    @Test
    void aMonitorDoesNotQuoteAPasswordThatIsANumber() {
        Map<String, Object> settings = Map.of("bootstrap.servers", "127.0.0.1:1", "ssl.key.password", 73914682);

        Throwable failure = catchThrowable(() -> HealthMonitor.builder(settings).start());

        assertThat(failure).isInstanceOf(ConfigException.class).hasMessageContaining("ssl.key.password");
        assertThat(trace(failure)).doesNotContain("73914682");
    }

    @Test
    void anyOptionOfALoginAndAnyUrlMayHoldASecret() {
        Map<String, Object> settings = sasl(LOGIN + "pin=\"Hunter2\" serviceName=kafka debug=true;");

        assertThat(ClientFailures.withoutSecrets(settings, "shop, kafka, true, Hunter2, https://id:Hunter3@host/token"))
                .isEqualTo("shop, kafka, true, [hidden], https://host/token");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kafka", "password", "apache", "store", "security"})
    void aPasswordIsNotRevealedByBlanksInKnownWords(String password) {
        String known = "org.apache.kafka.common.security: keystore password was incorrect for /etc/kafka/a.jks, ";

        assertThat(ClientFailures.withoutSecrets(
                        Map.of("ssl.key.password", password), known + "found '" + password + "'."))
                .isEqualTo(known + "found '[hidden]'.");
    }

    @Test
    void aKeyThatWasPastedIntoAPathIsNotQuoted() {
        for (String key : List.of(
                "-----BEGIN PRIVATE KEY-----\nHunter2//x\n-----END PRIVATE KEY-----", "MII" + "Hunter2/".repeat(20))) {
            Map<String, Object> settings = Map.of(
                    "bootstrap.servers",
                    "127.0.0.1:1",
                    "security.protocol",
                    "SSL",
                    "ssl.keystore.type",
                    "PEM",
                    "ssl.keystore.location",
                    key);

            assertThat(failures(settings))
                    .allSatisfy(failure -> assertThat(trace(failure))
                            .contains("ssl.keystore.key")
                            .doesNotContain("Hunter2"));
            assertThat(ConnectionDiagnosis.of(settings).toJson())
                    .contains("UNREADABLE_KEY_STORE")
                    .doesNotContain("Hunter2");
        }
    }

    @Test
    void statedTimeoutsReachEveryKindOfClient() {
        ClientSettings settings = ClientSettings.of(Map.of("request.timeout.ms", "30000"));
        Duration brief = Duration.ofSeconds(2);

        assertThat(List.of(settings.forPolling(brief), settings.forSingleRecordProducer(brief, brief)))
                .allSatisfy(own -> assertThat(own).containsEntry("request.timeout.ms", 30_000));
    }

    /** Quotes what it was given. */
    public static final class Talkative implements AuthenticateCallbackHandler {
        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
            throw new IllegalStateException(
                    configs.get("group.of.vault") + " refused " + configs.get("vault.token") + " and "
                            + entries.getFirst().getOptions().get("password"),
                    new ArithmeticException("harmless"));
        }

        @Override
        public void handle(Callback[] callbacks) {}

        @Override
        public void close() {}
    }
}
