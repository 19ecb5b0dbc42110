// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class AdminErrorsTest {
    @Test
    void aDiagnosedLoginFailureIsNoTimeout() {
        assertThat(AdminErrors.errorForDefiniteFault(
                        new Gap.Diagnosis("No login.", "Correct it."), SaslAuthenticationException::new))
                .isInstanceOf(SaslAuthenticationException.class)
                .hasMessageContaining("Correct it.");
        assertThat(AdminErrors.errorForDefiniteFault(
                        new Gap.Diagnosis("No TLS.", "Correct it."), TimeoutException::new))
                .isInstanceOf(TimeoutException.class)
                .matches(AdminErrors::isDefinite);
    }

    @Test
    void aGroupChangeBlamesReplicasOnlyIfItMayHaveReachedItsCoordinator() {
        Gap.Diagnosis diagnosis = new Gap.Diagnosis("It does not work.", "Correct it.");
        var failures = AdminErrors.explainGroupWriteTimeouts(Map.of(
                "unsent",
                AdminErrors.errorForDefiniteFault(diagnosis, TimeoutException::new),
                "sent",
                DiagnosisMark.addTo(new TimeoutException(diagnosis.addTo("Timed out.")), diagnosis)));

        assertThat(failures.get("unsent")).hasMessageNotContainingAny("min.insync.replicas", "..");
        assertThat(failures.get("sent")).hasMessageContaining("min.insync.replicas");
    }

    @ParameterizedTest
    @MethodSource
    void tellsDeniedUnreachableUnsupportedAndVanishedApart(Throwable error, Gap.Category kind) {
        assertThat(AdminErrors.gap(StoredSubjects.parse("topic orders"), error).category())
                .isEqualTo(kind);
    }

    static Stream<Arguments> tellsDeniedUnreachableUnsupportedAndVanishedApart() {
        return Stream.of(
                Arguments.of(new ClusterAuthorizationException("no"), Gap.Category.DENIED),
                Arguments.of(new SaslAuthenticationException("no"), Gap.Category.DENIED),
                Arguments.of(new UnsupportedVersionException("old"), Gap.Category.UNSUPPORTED),
                Arguments.of(new SecurityDisabledException("no authorizer"), Gap.Category.UNSUPPORTED),
                Arguments.of(new UnknownTopicOrPartitionException("gone"), Gap.Category.VANISHED),
                Arguments.of(new UnknownTopicIdException("gone"), Gap.Category.VANISHED),
                Arguments.of(new GroupIdNotFoundException("gone"), Gap.Category.VANISHED),
                Arguments.of(new TimeoutException("late"), Gap.Category.UNREACHABLE),
                Arguments.of(new InvalidRequestException("bad"), Gap.Category.FAILED),
                Arguments.of(new IllegalStateException("bug"), Gap.Category.FAILED));
    }

    @Test
    void aChangeToAGroupThatTimedOutMayStillApplyAndARefusedOneMayNot() {
        var failures = AdminErrors.explainGroupWriteTimeouts(
                Map.of("late", new TimeoutException("late"), "bad", new InvalidRequestException("bad")));

        assertThat(failures.get("late"))
                .isInstanceOf(TimeoutException.class)
                .hasMessageContaining("may still take effect");
        assertThat(failures.get("bad")).hasMessage("bad");
    }

    @Test
    void aProducerThatIsDeniedItsIdLacksWriteOnTheTopic() {
        var denied = new ClusterAuthorizationException("Cluster authorization failed.");

        assertThat(AdminErrors.withMissingTopicAcl(denied, AclOperation.WRITE, "orders"))
                .hasMessageContaining("Missing ACL: WRITE on topic orders, or before Kafka 2.8 IDEMPOTENT_WRITE");
    }

    @Test
    void theAclOfAnOperationReplacesThatOfItsLookup() {
        var lookup = AdminErrors.withMissingTopicAcl(
                new TopicAuthorizationException("Denied."), AclOperation.DESCRIBE, "orders");

        assertThat(AdminErrors.withMissingTopicAcl(lookup, AclOperation.READ, "orders"))
                .hasMessage("Denied. No ALLOW ACL matches, or a DENY ACL does. Missing ACL: READ on topic orders");
    }

    @Test
    void keepsWhatKafkaSaid() {
        assertThat(AdminErrors.gap("quorum", new TimeoutException("late")).describe())
                .isEqualTo("quorum: UNREACHABLE (TimeoutException: late)");
        assertThat(AdminErrors.gap(StoredSubjects.parse("topic a"), new UnknownTopicOrPartitionException("gone"))
                        .cause())
                .isEqualTo("not found, UnknownTopicOrPartitionException: gone");
    }

    @Test
    void aGapGetsItsDiagnosisFromTheMarkAndNotFromTheText() {
        Gap.Diagnosis diagnosis = new Gap.Diagnosis("No TLS.", "Correct it.");
        KafkaException error = AdminErrors.errorForDefiniteFault(diagnosis, TimeoutException::new);

        Gap gap = AdminErrors.gap(new Subject.Cluster(), error);
        Gap unmarked = AdminErrors.gap(new Subject.Cluster(), new TimeoutException(error.getMessage()));

        assertThat(gap.diagnosis()).contains(diagnosis);
        assertThat(gap.reason().message()).isEqualTo("TimeoutException: Gave up connecting.");
        assertThat(unmarked.diagnosis()).isEmpty();
        assertThat(gap.cause()).isEqualTo(unmarked.cause());
    }

    @Test
    void theKindOfAGapTellsAFailedLoginAndAnUnansweredWrite() {
        Subject cluster = new Subject.Cluster();

        assertThat(AdminErrors.gap(cluster, new SaslAuthenticationException("no"))
                        .kind())
                .isEqualTo(Problem.Kind.LOGIN_FAILED);
        assertThat(AdminErrors.gap(cluster, new TimeoutException("late")).kind())
                .isEqualTo(Problem.Kind.UNREACHABLE);
        assertThat(AdminErrors.writeGap(cluster, new TimeoutException("late")).kind())
                .isEqualTo(Problem.Kind.OUTCOME_UNKNOWN);
    }

    @Test
    void aCommitThatMeetsAMemberIsAConflict() {
        Subject group = new Subject.Group("billing");

        assertThat(AdminErrors.commitProblem(group, new UnknownMemberIdException())
                        .kind())
                .isEqualTo(Problem.Kind.CONFLICT);
        assertThat(AdminErrors.commitProblem(group, new TimeoutException()).kind())
                .isEqualTo(Problem.Kind.OUTCOME_UNKNOWN);
    }
}
