// SPDX-License-Identifier: Apache-2.0
package io.quorate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.client.ClientConfigFile;
import io.quorate.client.ClientRole;
import io.quorate.client.ConfiguredClient;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings of clients are decoded as the programs that load them decode them. */
class SavedSettingsTest {
    private static final String SERVERS = "bootstrap.servers=k1:9092\n";

    @TempDir
    private Path directory = Path.of("");

    @ParameterizedTest
    @CsvSource({
        "UTF-8, Müller, true",
        "UTF-8, 東京, true",
        "windows-1252, 5€, true",
        "ISO-8859-1, Müller, false",
        "UTF-8, M\\u00fcller, false"
    })
    void aValueIsWhatKafkaGets(Charset charset, String typed, boolean isMisread) throws IOException {
        Path file = save("client.properties", "# Å … acks=0\n" + SERVERS + "group.id=" + typed + "\n", charset);
        var ofKafka = Utils.propsToMap(Utils.loadProps(file.toString()));

        assertThat(CommandConfig.read(file)).isEqualTo(ofKafka);
        assertThat(consumer(file).config()).isEqualTo(ofKafka);
        assertThat(findings(consumer(file)))
                .isEqualTo(isMisread ? List.of("WARNING line 3 of client.properties") : List.of());
    }

    @Test
    void aKeyBehindAMarkIsLost() throws IOException {
        Path file = save("client.properties", "\uFEFFsecurity.protocol=SSL\n" + SERVERS, UTF_8);

        assertThat(Utils.loadProps(file.toString())).doesNotContainKey("security.protocol");
        assertThat(findings(consumer(file))).containsExactly("ERROR line 1 of client.properties");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CommandConfig.read(file))
                .withMessageContaining("without a byte order mark");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClientConfigFile.read(save("client.properties", "\uFEFF" + SERVERS, UTF_8)))
                .withMessageContaining("without a byte order mark");
    }

    @Test
    void aCommentBehindAMarkIsHarmless() throws IOException {
        Path file = save("client.properties", "\uFEFF#client(s)\n" + SERVERS, UTF_8);

        assertThat(CommandConfig.read(file)).containsOnlyKeys("bootstrap.servers");
        assertThat(consumer(file).config()).containsOnlyKeys("bootstrap.servers");
        assertThat(findings(consumer(file))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE", "x-UTF-16LE-BOM"})
    void propertiesInUtf16AreRefused(Charset charset) throws IOException {
        Path file = save("client.properties", "# Kafka\n" + SERVERS, charset);

        assertThat(Utils.loadProps(file.toString())).doesNotContainKey("bootstrap.servers");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CommandConfig.read(file))
                .withMessageContaining("Save the file as UTF-8");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClientConfigFile.read(file))
                .withMessageContaining("Save the file as UTF-8");
    }

    /** SmallRye Config passes a reader of UTF-8 to {@code Properties.load}, in {@code ConfigSourceUtil.urlToMap}. */
    @Test
    void quarkusReadsPropertiesAsUtf8() throws IOException {
        String text = "# für\nmp.messaging.incoming.a.connector=smallrye-kafka\nkafka.group.id=Müller\n";
        ConfiguredClient inUtf8 = consumer(save("application.properties", text, UTF_8));

        assertThat(inUtf8.config()).containsEntry("group.id", "Müller");
        assertThat(findings(inUtf8)).isEmpty();
        assertThat(findings(consumer(save("application.properties", text, ISO_8859_1))))
                .containsExactly("WARNING line 3 of application.properties");
    }

    @Test
    void theFileOfAProfileIsCheckedToo() throws IOException {
        Path common = save("application.properties", "spring.kafka.bootstrap-servers=k1:9092\n", UTF_8);
        save("application-prod.properties", "spring.kafka.consumer.group-id=Müller\n", UTF_8);
        save("application-test.yml", "# für Tests\n", ISO_8859_1);

        assertThat(findings(
                        ClientConfigFile.read(common, List.of("prod")).clients().getFirst()))
                .containsExactly("WARNING line 1 of application-prod.properties");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClientConfigFile.read(common, List.of("test")))
                .withMessageContaining("application-test.yml: it is not valid UTF-8");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "client.json | {\"bootstrap.servers\": \"k1:9092\", \"group.id\": \"Müller\"} | true",
                "client.conf | {\"bootstrap.servers\": \"k1:9092\", \"group.id\": \"Müller\"} | false",
                "client.env | SPRING_KAFKA_CONSUMER_GROUP_ID=Müller | false"
            })
    void ourFormatsMayHaveAMarkAndNeverLoseACharacter(String name, String text, boolean mayBeUtf16) throws IOException {
        assertThat(consumer(save(name, "\uFEFF" + text, UTF_8)).config()).containsEntry("group.id", "Müller");
        if (mayBeUtf16) {
            assertThat(consumer(save(name, text, UTF_16)).config()).containsEntry("group.id", "Müller");
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClientConfigFile.read(save(name, text, ISO_8859_1)))
                .withMessageContaining("Save the file as UTF-8");
    }

    @Test
    void aSecretWithoutQuotesIsNotRepeated() throws IOException {
        Path file = save("connector.json", "{\n\"ssl.key.password\": hunter2}", UTF_8);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClientConfigFile.read(file))
                .withMessageContaining("invalid JSON in line 2")
                .satisfies(refusal -> {
                    for (Throwable cause = refusal; cause != null; cause = cause.getCause()) {
                        assertThat(cause).hasMessageNotContaining("hunter2");
                    }
                });
    }

    @Test
    void variablesAreReadAsComposeReadsThem() throws IOException {
        Path file = save(".env", """
                # tried%sNO=1
                export A = one # two\r
                OF_THE_SHELL
                JAAS="user=\\"a\\" # b;" # c
                PEM='x
                y=z'
                OPEN="a
                EMPTY=
                """.formatted("\u0085"), UTF_8);

        assertThat(ClientConfigFile.readVariables(file))
                .isEqualTo(Map.of("A", "one", "JAAS", "user=\"a\" # b;", "PEM", "x\ny=z", "OPEN", "\"a", "EMPTY", ""));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClientConfigFile.readVariables(save(".env", "A='x\ny'\n\nB c\n", UTF_8)))
                .withMessageContaining("line 4 is not of the form");
    }

    private Path save(String name, String text, Charset charset) throws IOException {
        return Files.write(directory.resolve(name), text.getBytes(charset));
    }

    private static ConfiguredClient consumer(Path file) {
        return ClientConfigFile.read(file).clients(ClientRole.CONSUMER).getFirst();
    }

    private static List<String> findings(ConfiguredClient client) {
        return client.findings().stream()
                .filter(finding -> finding.rule().equals("F04"))
                .map(finding -> finding.severity() + " " + finding.seen())
                .toList();
    }
}
