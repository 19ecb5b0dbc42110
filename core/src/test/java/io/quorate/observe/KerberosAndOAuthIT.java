// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.records.RecordQuery;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logins with a real KDC and signed tokens. A plain producer with the same settings decides what works. */
@Tag("full")
class KerberosAndOAuthIT {
    private static final String OAUTH = "org.apache.kafka.common.security.oauthbearer.OAuthBearer";
    private static final String ALLOWED = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final String KRB5 = "java.security.krb5.conf";
    private static final String LISTENER = "listener.name.sasl_plaintext.";

    private static Kdc kdc;
    private static TokenEndpoint tokens;
    private static TestCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        kdc = new Kdc(directory);
        tokens = new TokenEndpoint();
        System.setProperty(KRB5, kdc.config.toString());
        System.setProperty(ALLOWED, tokens.url("/token"));
        cluster = TestCluster.builder()
                .nodes(1)
                .security(Security.saslPlain())
                .jvmArguments("-D" + KRB5 + "=" + kdc.config, "-D" + ALLOWED + "=" + tokens.url("/jwks"))
                .property("sasl.kerberos.service.name", "kafka")
                .property("sasl.oauthbearer.jwks.endpoint.url", tokens.url("/jwks"))
                .property("sasl.oauthbearer.expected.audience", "kafka")
                .property("sasl.oauthbearer.expected.issuer", "test")
                .property(LISTENER + "sasl.enabled.mechanisms", "PLAIN,GSSAPI,OAUTHBEARER")
                .property(LISTENER + "gssapi.sasl.jaas.config", kdc.newLogin("kafka/localhost"))
                .property(LISTENER + "oauthbearer.sasl.jaas.config", OAUTH + "LoginModule required;")
                .property(
                        LISTENER + "oauthbearer.sasl.server.callback.handler.class", OAUTH + "ValidatorCallbackHandler")
                .start();
        cluster.admin()
                .createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                .all()
                .get();
    }

    @AfterAll
    static void stop() {
        Stream.of(cluster, tokens, kdc).forEach(one -> Utils.closeQuietly(one, "test bed"));
        System.clearProperty(KRB5);
        System.clearProperty(ALLOWED);
    }

    @Test
    void kerberosWorksAndItsMistakesAreNamed() throws Exception {
        String outdated = kdc.newLogin("shop");
        String login = kdc.newLogin("shop");

        works(kerberos(login, "kafka"));
        fails(kerberos(login, "streaming"), "Server not found", "streaming/localhost, which the KDC does not know");
        fails(kerberos(outdated, "kafka"), "Checksum failed", "outdates its keytab");
    }

    @Test
    void oauthWorksAndItsMistakesAreNamed() throws Exception {
        works(oauth("shop", TokenEndpoint.SECRET, "/token"));
        assertThat(ConnectionDiagnosis.of(oauth("slow", TokenEndpoint.SECRET, "/token"))
                        .problem())
                .isEmpty();
        fails(oauth("shop", "wrong-s3cret", "/token"), "401", "id, secret or scope in sasl.jaas.config");
        fails(oauth("other", TokenEndpoint.SECRET, "/token"), "invalid_token", "expected.audience");
        fails(oauth("shop", TokenEndpoint.SECRET, "/realms/shop/token"), ALLOWED, "system property");
    }

    private static void works(Map<String, Object> settings) throws Exception {
        write(settings, 60_000);
        ConnectionDiagnosis.of(settings).requireSuccess();
        try (Quorate quorate = Quorate.connect(settings)) {
            quorate.records().send("orders", "key", "value").requireSuccess();
            assertThat(quorate.records().last(RecordQuery.text("orders"), 1).records())
                    .hasSize(1);
        }
    }

    private static void fails(Map<String, Object> settings, String reason, String remedy) {
        assertThatThrownBy(() -> write(settings, 2000)).isInstanceOfAny(KafkaException.class, ExecutionException.class);
        ConnectionDiagnosis diagnosis = ConnectionDiagnosis.of(settings);
        assertThat(diagnosis.problem()).as(diagnosis.describe()).contains(ConnectionProblem.LOGIN_FAILED);
        assertThat(diagnosis.summary()).contains(reason).doesNotContain("s3cret", "[hidden]");
        assertThat(diagnosis.remedy()).contains(remedy).doesNotContain("password");
        assertThatThrownBy(() -> {
                    try (Quorate quorate = Quorate.connect(settings)) {
                        var _ = quorate.observe();
                    }
                })
                .hasMessageContaining(reason)
                .hasMessageNotContainingAny("s3cret", "[hidden]");
    }

    private static void write(Map<String, Object> settings, int millis) throws Exception {
        Map<String, Object> own = new HashMap<>(settings);
        own.put("max.block.ms", millis);
        try (var producer = new KafkaProducer<>(own, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", "plain")).get();
        }
    }

    private static Map<String, Object> kerberos(String login, String service) {
        return Map.of(
                "bootstrap.servers",
                cluster.bootstrapServers(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.jaas.config",
                login,
                "sasl.kerberos.service.name",
                service);
    }

    private static Map<String, Object> oauth(String client, String secret, String path) {
        return Map.of(
                "bootstrap.servers",
                cluster.bootstrapServers(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "OAUTHBEARER",
                "sasl.login.callback.handler.class",
                OAUTH + "LoginCallbackHandler",
                "sasl.oauthbearer.token.endpoint.url",
                tokens.url(path),
                "sasl.jaas.config",
                OAUTH
                        + "LoginModule required clientId=\"%s\" clientSecret=\"%s\" scope=\"kafka\";"
                                .formatted(client, secret));
    }
}
