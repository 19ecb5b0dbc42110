// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoredGapsTest {
    @TempDir
    Path directory;

    static Stream<Gap> gaps() {
        TopicPartition partition = new TopicPartition("orders", 0);
        Gap login =
                AdminErrors.gap(new Subject.Other("groups"), new SaslAuthenticationException("Authentication failed"));
        Stream<Gap> ofEverySubject = Stream.of(
                        new Subject.Cluster(),
                        new Subject.Other("topic orders"),
                        new Subject.Part("end", "at", new Subject.Part("log", new Subject.Partition(partition))),
                        new Subject.Part("names of configs", new Subject.Group("a of group b")),
                        new Subject.GroupOffset("billing", partition),
                        new Subject.Config(new Subject.Broker(1), "log.retention.ms"),
                        new Subject.Config(new Subject.Topic("orders"), "retention.ms"),
                        new Subject.Principal("User:shop"),
                        new Subject.Quota("user shop"),
                        new Subject.Acl("allow"),
                        new Subject.AclResource("literal topic orders"))
                .map(login::about);
        return Stream.concat(
                ofEverySubject,
                Stream.of(
                        login,
                        login.withDiagnosis(Optional.of(new Gap.Diagnosis("It says Remedy: none.", "Use TLS."))),
                        login.reworded(_ -> "no Diagnosis: this Remedy: that"),
                        Gap.ofOldClient(new Subject.Other("groups"), "4.0", "3.9"),
                        new Gap("groups", Gap.Category.UNSUPPORTED, "needs kafka-clients for nothing"),
                        new Gap(
                                Gap.Category.DENIED,
                                Reason.of(Problem.Kind.DENIED, new Subject.Other("groups"), "no"))));
    }

    @ParameterizedTest
    @MethodSource("gaps")
    void aGapThatIsReadAgainEqualsTheOriginal(Gap gap) {
        assertThat(ClusterBackup.readFrom(write(gap)).groups().gaps()).containsExactly(gap);
    }

    @Test
    void aFailedLoginKeepsItsCause() {
        Path file = write(AdminErrors.gap(new Subject.Other("groups"), new SaslAuthenticationException("failed")));

        assertThatThrownBy(() -> ClusterBackup.readFrom(file).groups().orElseThrow())
                .hasCauseInstanceOf(SaslAuthenticationException.class);
    }

    @Test
    void aGapThatFollowsFromItsTextsHasNoFurtherKeys() {
        Gap gap = new Gap(Gap.topicConfigsSubject("orders"), Gap.Category.UNREACHABLE, "late")
                .withDiagnosis(Optional.of(new Gap.Diagnosis("The port is closed.", "Open it.")));
        Path file = write(gap);

        assertThat(file)
                .content()
                .doesNotContain("typedSubject", "problemKind", "errorType", "\"diagnosis\"", "\"client\"");
        assertThat(ClusterBackup.readFrom(file).groups().gaps()).containsExactly(gap);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "java.lang.IllegalStateException",
                "org.apache.kafka.common.errors.WakeupException",
                "org.apache.kafka.common.errors.OfALaterRelease"
            })
    void anErrorTypeThatIsNoApiErrorOfKafkaIsDropped(String type) throws IOException {
        Path file = write(AdminErrors.gap(new Subject.Other("groups"), new SaslAuthenticationException("failed")));
        Files.writeString(file, Files.readString(file).replace(SaslAuthenticationException.class.getName(), type));

        Gap read = ClusterBackup.readFrom(file).groups().gaps().getFirst();

        assertThat(read.errorType()).isEmpty();
        assertThat(read.kind()).isEqualTo(Problem.Kind.LOGIN_FAILED);
    }

    @Test
    void aFileThatIsMissingOrMalformedHasAFittingKind() throws IOException {
        Path file = directory.resolve("cluster.json");
        assertThat(kindOfReading(file)).isEqualTo(Problem.Kind.NOT_FOUND);
        for (String content : List.of("{", "{}")) {
            Files.writeString(file, content);
            assertThat(kindOfReading(file)).isEqualTo(Problem.Kind.INVALID);
        }
    }

    private static Problem.Kind kindOfReading(Path file) {
        return catchThrowableOfType(BackupException.class, () -> ClusterBackup.readFrom(file))
                .problems()
                .getFirst()
                .kind();
    }

    private Path write(Gap gap) {
        Path file = directory.resolve("cluster.json");
        ClusterBackup.builder("here", Instant.EPOCH)
                .groups(Observed.unavailable(gap))
                .build()
                .writeTo(file);
        return file;
    }
}
