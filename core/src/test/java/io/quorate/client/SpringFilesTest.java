// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the audit reports about Spring Boot's files. The starter's {@code BootAgreementTest} compares their settings with Boot's own. */
class SpringFilesTest {
    private static final String ACKS = "spring.kafka.producer.acks: all\n";

    @TempDir
    private Path directory = Path.of("");

    @ParameterizedTest
    @CsvSource({
        "spring.profiles.active: ${SPRING_PROFILES_ACTIVE:prod}, OTHER",
        "spring.profiles.active: ${STAGE}, STAGE",
        "spring.profiles.active: dev, SPRING_PROFILES_ACTIVE",
        "spring.profiles.include: dev, SPRING_PROFILES_INCLUDE_0",
        "server.port: 80, SPRING_PROFILES_DEFAULT",
        "spring.profiles.active: dev, SPRING_PROFILES_GROUP_DEV"
    })
    void aProfileFromAnySourceIsAudited(String line, String variable) throws IOException {
        write("application-prod.yml", "spring.kafka.producer.acks: 0");

        ClientConfigFile file =
                ClientConfigFile.read(write("application.yml", ACKS + line), List.of(), Map.of(variable, "prod"));

        assertThat(file.config(ClientRole.PRODUCER)).containsEntry("acks", "0");
        assertThat(findings(file)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"${STAGE}", "@stage@", "@stage@ # of Maven", "'@stage@'", "'{{ stage }}'"})
    void anUnresolvedProfileIsAWarningUnlessTheProfilesAreGiven(String name) throws IOException {
        Path file = write("application.yml", ACKS + "spring.profiles.active: " + name);

        assertThat(findings(ClientConfigFile.read(file, List.of()))).containsExactly("WARNING F03");
        assertThat(findings(ClientConfigFile.read(file, List.of("prod")))).isEmpty();
    }

    @Test
    void aFileWithoutClientsNamesItsUnresolvedProfile() {
        assertThatThrownBy(() -> read("application.yml", "spring.profiles.active: ${STAGE}"))
                .hasMessageContaining("profile ${STAGE}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SPRING_APPLICATION_JSON", "JAVA_TOOL_OPTIONS"})
    void aVariableWithUnreadSettingsIsNamedWithoutItsValue(String name) throws IOException {
        ClientConfigFile file = ClientConfigFile.read(
                write("application.yml", ACKS), List.of(), Map.of(name, "-Dspring.password=secret"));

        assertThat(file.clients().getFirst().findings())
                .extracting(AuditFinding::seen)
                .containsExactly(name);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spring.kafka.streams.properties.processing.guarantee: @guarantee@",
                "spring.kafka.streams.properties.num.stream.threads: @threads@",
                "spring.kafka.streams.properties.group.protocol: @protocol@",
                "spring.kafka.streams.replication-factor: @kafka.replicas@",
                "spring.kafka.streams.state-store-cache-max-size: @cache@MB",
                "spring.kafka.listener.ack-mode: @mode@"
            })
    void aTokenOfMavenIsUnknownAndNoError(String line) throws IOException {
        for (String name : List.of("one.yml", "other.properties")) {
            ClientConfigFile file = read(name, "spring.kafka.streams.application-id: @project.artifactId@\n" + line);

            AuditReport report = ClientAudit.of(ClientRole.STREAMS)
                    .audit(file.clients(ClientRole.STREAMS).getFirst());

            assertThat(report.errors()).isEmpty();
            assertThat(report.describe()).contains("INFO    C08 application.id");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "server: {port: 1}\nserver: {address: a}",
                "spring.kafka.consumer:",
                "spring.kafka.producer.properties:",
                "spring.kafka.listener.ack-mode: manual_imediate",
                "spring.kafka.listener.poll-timeout: '3s '",
                "spring.kafka.producer.retries: '3.0'",
                "---\nspring.profiles: dev",
                "---\nspring.config.activate.on-profile: eu\nspring.profiles.include: [eu]"
            })
    void whatStopsBootIsAnError(String lines) throws IOException {
        assertThat(findings(read("application.yml", ACKS + lines))).containsExactly("ERROR F02");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spring.kafka.producer:",
                "a: &a {port: 1}\nserver: {<<: *a, port: 2}",
                "spring.kafka.listener: {ack-mode: Count-Time, type: batch, concurrency: '${THREADS}', poll-timeout: ''}",
                "spring.kafka.jaas.control-flag: required",
                "spring.kafka.producer: {retries: 3.0, batch-size: 32 KB, buffer-memory: '{{ memory }}', key-serializer: ''}"
            })
    void whatBootAcceptsHasNoFinding(String lines) throws IOException {
        assertThat(findings(read("application.yml", ACKS + lines))).isEmpty();
    }

    @Test
    void theFileOfAProfileCannotSelectProfiles() throws IOException {
        write("application-prod.yml", "spring.profiles.active: prod");

        assertThat(findings(ClientConfigFile.read(write("application.yml", ACKS), List.of("prod"))))
                .containsExactly("ERROR F02");
        assertThat(findings(read("application.yml", ACKS))).isEmpty();
    }

    @Test
    void anEmptySectionThatAnUnreadFileMayFillIsOnlyAWarning() throws IOException {
        String text = ACKS + "spring.kafka.consumer:\n";
        assertThat(findings(read("application.yml", text + "spring.config.import: more.yml")))
                .contains("WARNING F02");

        write("application-prod.yml", "spring.kafka.consumer.group-id: orders");
        Path file = write("application.yml", text);

        assertThat(findings(ClientConfigFile.read(file))).containsExactly("WARNING F02");
        assertThat(findings(ClientConfigFile.read(file, List.of()))).containsExactly("WARNING F02");
        assertThat(findings(ClientConfigFile.read(file, List.of("prod")))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "'#---', true",
        "'# a\n\n#---', true",
        "'# a\n!---', true",
        "'#---\n\n# a', false",
        "'# a\n#---', false",
        "'a=\\\n#---', false"
    })
    void aSeparatorNextToACommentSplitsAsInBoot(String lines, boolean splits) {
        ClientConfigFile file = ClientConfigFile.parse(ACKS + lines + "\nspring.config.activate.on-profile=dev\n");

        assertThat(file.isOfSpring()).isEqualTo(splits);
    }

    @CanIgnoreReturnValue
    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private ClientConfigFile read(String name, String text) throws IOException {
        return ClientConfigFile.read(write(name, text), List.of());
    }

    private static List<String> findings(ClientConfigFile file) {
        return file.clients(ClientRole.PRODUCER).getFirst().findings().stream()
                .map(finding -> finding.severity() + " " + finding.rule())
                .toList();
    }
}
