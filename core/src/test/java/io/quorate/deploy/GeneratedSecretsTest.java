// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.topology.ClusterTopology;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A topology and MirrorMaker's file refuse the same literal secrets, and accept the same settings that only resemble them. */
class GeneratedSecretsTest {
    private static final String PROVIDER = DirectoryConfigProvider.class.getName();

    private static ClusterTopology topology(String key, String value) {
        return ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ")
                .release("4.4.0")
                .combined(1)
                .property("config.providers", "dir")
                .property("config.providers.dir.class", PROVIDER)
                .property(key, value)
                .build();
    }

    private static MirrorMakerProperties.Builder mirror() {
        return MirrorMakerProperties.builder("old:9092", "new:9092").configProvider("dir", PROVIDER, Map.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ssl.keystore.password | hunter2
            ssl.keystore.password | ${PASSWORD:-hunter2}
            listener.name.client.ssl.key.password | hunter2
            ssl.keystore.key | hunter2
            ssl.keystore.certificate.chain | -----BEGIN PRIVATE KEY----- hunter2 -----END PRIVATE KEY-----
            sasl.oauthbearer.token.endpoint.url | https://app:hunter2@login.invalid/token
            sasl.jaas.config | Login required username="${dir:/s:user}" password="hunter2";
            sasl.jaas.config | Login required password="${dir:/s:admin}" user_app=hunter2;
            sasl.jaas.config | Login required clientId="app" clientSecret='hunter2';
            sasl.jaas.config | Login required oauth.refresh.token="hunter2";
            sasl.jaas.config | Login required bindDn="cn=kafka" bindCredential="hunter2";
            sasl.jaas.config | Login required oauth.client.assertion="hunter2";
            sasl.jaas.config | Login required java.naming.security.credentials="hunter2";
            sasl.jaas.config | Login required user="app" pass="hunter2";
            sasl.jaas.config | Login required password "hunter2";
            sasl.jaas.config | Login required user_müller="hunter2";
            sasl.jaas.config | Login required user_host$="hunter2";
            sasl.jaas.config | Login required "user_app@example.com"="hunter2";
            sasl.jaas.config | Login required "user_first last"="hunter2";
            sasl.jaas.config | hunter2
            config.providers.vault.param.token | hunter2
            """)
    void aLiteralSecretIsRefusedAndNotShown(String key, String value) {
        List<Runnable> calls = List.of(
                () -> topology(key, value),
                () -> mirror().sourceClient(Map.of(key, value)),
                () -> mirror().property(key, value));

        assertThat(calls)
                .allSatisfy(call -> assertThatIllegalArgumentException()
                        .isThrownBy(call::run)
                        .withMessageContainingAll(key, "secret", "${")
                        .withMessageNotContaining("hunter2"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ssl.keystore.password | ${dir:/s:store}
            ssl.keystore.password | ''
            ssl.keystore.certificate.chain | -----BEGIN CERTIFICATE----- MIIB -----END CERTIFICATE-----
            ssl.truststore.certificates | -----BEGIN CERTIFICATE----- MIIB -----END CERTIFICATE-----
            sasl.oauthbearer.token.endpoint.url | https://login.invalid:8443/token
            sasl.oauthbearer.client.credentials.client.id | app
            listener.name.token.connections.max.reauth.ms | 60000
            sasl.jaas.config | ${dir:/s:jaas}
            sasl.jaas.config | org.apache.kafka.common.security.scram.ScramLoginModule required;
            sasl.jaas.config | Krb5LoginModule required useKeyTab=true storeKey=true keyTab="/etc/secrets/k.keytab" principal="kafka/a@B";
            sasl.jaas.config | software.amazon.msk.auth.iam.IAMLoginModule required awsProfileName="mirror" ;
            sasl.jaas.config | Login required oauth.token.endpoint.uri="https://login.invalid/token" passwordFile="/s/p";
            listener.name.client.plain.sasl.jaas.config | Login required username="app" password="${dir:/s:a}" user_app="${dir:/s:a}";
            listener.name.client.plain.sasl.jaas.config | Login required "user_app@example.com"="${dir:/s:a}" user_müller="${dir:/s:m}";
            sasl.jaas.config | Login required bypass="internal" useFirstPass=true credentialsFile="/s/c";
            config.providers.secrets.param.allowed.paths | /etc/secrets
            config.providers.aws.param.secret.prefix | kafka/
            """)
    void aSettingWithoutALiteralSecretIsWritten(String key, String value) {
        assertThat(topology(key, value).nodeProperties(1)).containsEntry(key, value);
        assertThat(mirror().property(key, value).build().properties()).containsEntry(key, value);
    }

    @Test
    void aProviderOfMirrorMakerTakesTheFileOfItsTokenButNotTheToken() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> mirror().configProvider("vault", "example.Vault", Map.of("token", "hunter2")))
                .withMessageContaining("let the provider read it from a file")
                .withMessageNotContaining("hunter2");
        assertThat(mirror().configProvider("vault", "example.Vault", Map.of("token.file", "/s/token"))
                        .build()
                        .properties())
                .containsEntry("config.providers.vault.param.token.file", "/s/token");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "The path in a reference cannot contain a colon")
    void kafkaReadsThePasswordThroughTheReferenceThatTheRefusalAsksFor(@TempDir Path secrets) throws IOException {
        Files.writeString(secrets.resolve("store"), "hunter2");
        String reference = "${dir:" + secrets + ":store}";
        String server = ServerProperties.file(topology("ssl.keystore.password", reference), 1);
        String mirror = mirror().sourceClient(Map.of("ssl.keystore.password", reference))
                .build()
                .file();

        assertThat(server + mirror).doesNotContain("hunter2");
        assertThat(resolvedByKafka(server)).containsEntry("ssl.keystore.password", "hunter2");
        assertThat(resolvedByKafka(mirror)).containsEntry("source.ssl.keystore.password", "hunter2");
    }

    private static Map<String, Object> resolvedByKafka(String file) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(file));
        return new AbstractConfig(new ConfigDef(), properties, false).originals();
    }
}
