// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.Gap;
import io.quorate.internal.client.ClientFeature;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.security.auth.login.LoginException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.ControllerIdNotRegisteredException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.DuplicateVoterException;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.NoReassignmentInProgressException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedEndpointTypeException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.errors.VoterNotFoundException;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Decides what an error of Kafka means ({@link #classify}), and words it as a reason or a {@link Gap}, the record of something that could
 * not be read. Every feature asks here before it repeats, reports or ignores a failure. Kafka's own hierarchy is not enough for that: it
 * marks a missing topic as retriable, and also a timeout, after which a write may have been applied.
 */
public final class AdminErrors {
    /** What every feature says about a call that a closed connection has refused or ended. */
    public static final String QUORATE_IS_CLOSED = "This Quorate has been closed.";

    /** Kafka's client has no error type of its own for this. */
    private static final String ADMIN_IS_CLOSING = "AdminClient is closing";

    private static final int MAX_CAUSES = 20;

    private AdminErrors() {}

    /** The error and its causes, from the outermost. Their number is limited, because causes may form a cycle. */
    public static Stream<Throwable> causeChain(Throwable error) {
        return Stream.iterate(error, link -> link != null, Throwable::getCause).limit(MAX_CAUSES);
    }

    /** What an error means for the caller. */
    public enum Kind {
        /** Not applied, and the cause is transient. */
        RETRIABLE,
        /** No response arrived, so a write may have been applied: read before writing again. */
        OUTCOME_UNKNOWN,
        /** Authentication or authorization failed. Only a run waits for a failed login to pass: see {@link LoginWait}. */
        DENIED,
        /** The cluster does not offer the call. */
        UNSUPPORTED,
        /** The resource does not exist, as far as the broker that answered knows. */
        NOT_FOUND,
        /** The change is not needed: the topic exists, the preferred replica leads, and so on. */
        ALREADY_DONE,
        /** Any other error. */
        REJECTED
    }

    public static Kind classify(Throwable thrown) {
        Throwable error = unwrap(thrown);
        if (error instanceof AuthorizationException || error instanceof AuthenticationException) {
            return Kind.DENIED;
        }
        if (error instanceof UnsupportedVersionException
                || error instanceof UnsupportedEndpointTypeException
                || error instanceof SecurityDisabledException) {
            return Kind.UNSUPPORTED;
        }
        // Several errors of the next three kinds are RetriableExceptions, so these tests come before that one.
        if (error instanceof UnknownTopicOrPartitionException
                || error instanceof UnknownTopicIdException
                || error instanceof GroupIdNotFoundException
                || error instanceof TransactionalIdNotFoundException
                || error instanceof BrokerIdNotRegisteredException
                || (ClientFeature.UNREGISTER_CONTROLLER.isAvailable()
                        && error instanceof ControllerIdNotRegisteredException)
                || error instanceof VoterNotFoundException) {
            return Kind.NOT_FOUND;
        }
        if (error instanceof TopicExistsException
                || error instanceof ElectionNotNeededException
                || error instanceof NoReassignmentInProgressException
                || error instanceof DuplicateVoterException) {
            return Kind.ALREADY_DONE;
        }
        if (error instanceof TimeoutException
                || error instanceof DisconnectException
                || error instanceof NetworkException) {
            return Kind.OUTCOME_UNKNOWN;
        }
        return error instanceof RetriableException ? Kind.RETRIABLE : Kind.REJECTED;
    }

    /** Whether the same call may succeed later. */
    public static boolean isTransient(Throwable error) {
        Kind kind = classify(error);
        return kind == Kind.RETRIABLE || kind == Kind.OUTCOME_UNKNOWN;
    }

    /**
     * Whether a write should be repeated if a new read shows that it was not applied. A rejection for a mutation quota should not, because
     * {@link AdminCalls} has already waited for the quota as long as it may.
     */
    public static boolean isWorthRewriting(Throwable error) {
        return isTransient(error) && throttleTime(error).isEmpty();
    }

    /**
     * Whether Kafka has refused the requested change itself, as opposed to a denial, a transient error or any other {@link Kind}. An
     * unknown server error does not count, because it says nothing about the change.
     */
    public static boolean isRejection(Throwable error) {
        return classify(error) == Kind.REJECTED && !isUnknownServerError(error);
    }

    /** Whether the client could not parse a response, which fails every key of its request. */
    static boolean isUnparsable(Throwable error) {
        Throwable cause = error.getCause();
        // By name: the class is not in Kafka's public API.
        return error.getClass().getSimpleName().equals("SchemaException") || (cause != null && isUnparsable(cause));
    }

    /** Whether the TLS handshake, the SASL authentication or the login module has failed. A missing ACL is no failed login. */
    public static boolean isFailedLogin(Throwable error) {
        // A client whose login module gets no token or ticket cannot even be created.
        return unwrap(error) instanceof AuthenticationException
                || causeChain(error).anyMatch(LoginException.class::isInstance);
    }

    /** Whether a call ran out of time. Unlike {@link Kind#OUTCOME_UNKNOWN}, this does not include a lost connection. */
    public static boolean isTimeout(Throwable error) {
        return unwrap(error) instanceof TimeoutException;
    }

    public static boolean isMissingAcl(Throwable error) {
        return unwrap(error) instanceof AuthorizationException;
    }

    /**
     * Whether this is a timeout from {@link #errorForDefiniteFault}: the client cannot connect until somebody changes a setting, for
     * example because it has the wrong protocol. A failed login from that method does not have this mark.
     */
    public static boolean isDefinite(Throwable error) {
        return causeChain(error).anyMatch(Definite.class::isInstance);
    }

    /**
     * The error for a call that is ended early by a definite diagnosis. It has the type that Kafka's client would have ended with: a failed
     * login, or else a timeout.
     *
     * @param kafkaError makes, from a message, an exception of the type with which Kafka's client fails for this fault
     */
    public static KafkaException errorForDefiniteFault(
            Gap.Diagnosis diagnosis, Function<String, Throwable> kafkaError) {
        String message = diagnosis.addTo("Gave up connecting.");
        return DiagnosisMark.addTo(
                kafkaError.apply(message) instanceof AuthenticationException login
                        ? login
                        : new TimeoutException(message, new Definite()),
                diagnosis);
    }

    /** The cause that marks a timeout for {@link #isDefinite}. */
    private static final class Definite extends Exception {
        private static final long serialVersionUID = 1L;

        Definite() {
            super("No bootstrap server accepts these settings.", null, false, false);
        }
    }

    /** The error for a call that was not sent, because no bootstrap server has passed the check. */
    public static KafkaException errorForFailedCheck(String failure) {
        return new TimeoutException(failure, new NotSent());
    }

    /** The cause that marks the error of {@link #errorForFailedCheck}. */
    private static final class NotSent extends Exception {
        private static final long serialVersionUID = 1L;

        NotSent() {
            super("The request was not sent.", null, false, false);
        }
    }

    /** Whether the error says that the cluster has no authorizer. */
    public static boolean isSecurityDisabled(Throwable error) {
        return error instanceof SecurityDisabledException;
    }

    /** Brokers answer with this error while a migration changes the controller, among other causes. */
    public static boolean isUnknownServerError(Throwable error) {
        return error instanceof UnknownServerException;
    }

    /** The error for a call that a closed connection did not send, or for a read that it no longer waited for. */
    public static KafkaException errorForClosedConnection() {
        return new KafkaException(QUORATE_IS_CLOSED, new IllegalStateException(ADMIN_IS_CLOSING));
    }

    /** Whether a call failed because its {@code Admin} has been closed, by the library or by the application. */
    public static boolean isClientClosed(Throwable error) {
        return causeChain(error)
                .anyMatch(link -> link instanceof IllegalStateException
                        && String.valueOf(link.getMessage()).contains(ADMIN_IS_CLOSING));
    }

    /** Whether the gap was left by such a call. {@link #problem} gives it the type with which a closed {@code Admin} fails. */
    public static boolean isClientClosed(Gap gap) {
        return gap.errorType().equals(Optional.of(IllegalStateException.class));
    }

    /**
     * The error's simple class name and message, with a remedy if it is a rejection for a mutation quota. The text has no type: pass
     * on a {@link #problem} where the kind matters.
     */
    public static String reason(Throwable thrown) {
        Throwable error = unwrap(thrown);
        return error.getClass().getSimpleName() + ": " + Text.printable(String.valueOf(error.getMessage()))
                + throttleTime(error)
                        .map(wait -> " Retry in " + (wait.toSeconds() + 1)
                                + " s, or raise the controller_mutation_rate quota.")
                        .orElse("");
    }

    /** The gap that an error leaves. */
    public static Gap gap(String subject, Throwable error) {
        return gap(new Subject.Other(subject), error);
    }

    /** The problem that an error of a read, or a rejection of a write, stands for. Its message is the {@link #reason}. */
    public static Reason problem(Subject subject, Throwable error) {
        return isClientClosed(error)
                ? Reason.of(IllegalStateException.class, subject, reason(error))
                : Reason.causedBy(unwrap(error), subject, reason(error));
    }

    /** Like {@link #problem}, but a write that got no response may have been applied. */
    public static Reason writeProblem(Subject subject, Throwable error) {
        Reason problem = problem(subject, error);
        return classify(error) == Kind.OUTCOME_UNKNOWN ? problem.withKind(Problem.Kind.OUTCOME_UNKNOWN) : problem;
    }

    /** Like {@link #writeProblem}, for a commit. A coordinator rejects it as from an unknown member if a consumer has joined the group. */
    public static Reason commitProblem(Subject subject, Throwable error) {
        Reason problem = writeProblem(subject, error);
        Throwable answer = unwrap(error);
        boolean hasMembers =
                answer instanceof UnknownMemberIdException || answer instanceof RebalanceInProgressException;
        return hasMembers ? problem.withKind(Problem.Kind.CONFLICT) : problem;
    }

    /** The gap that an error leaves. */
    public static Gap gap(Subject subject, Throwable error) {
        Gap.Category kind = switch (classify(error)) {
            case RETRIABLE, OUTCOME_UNKNOWN -> Gap.Category.UNREACHABLE;
            case DENIED -> Gap.Category.DENIED;
            case UNSUPPORTED -> Gap.Category.UNSUPPORTED;
            case NOT_FOUND -> Gap.Category.VANISHED;
            case ALREADY_DONE, REJECTED -> Gap.Category.FAILED;
        };
        Reason problem = problem(subject, error);
        Gap gap = new Gap(
                kind, kind == Gap.Category.VANISHED ? problem.withMessage("not found, " + problem.message()) : problem);
        // The cause of a gap ends with its diagnosis. If the error's message goes on after it, it stays a part of that
        // message.
        return DiagnosisMark.find(error)
                .filter(found -> problem.message().endsWith(found.addTo("")))
                .map(found -> gap.reworded(text -> text.substring(
                                0, text.length() - found.addTo("").length()))
                        .withDiagnosis(Optional.of(found)))
                .orElse(gap);
    }

    /** Like {@link #gap}, but with the kind of the {@link #writeProblem}. */
    public static Gap writeGap(Subject subject, Throwable error) {
        Gap gap = gap(subject, error);
        return new Gap(
                gap.category(),
                gap.reason().withKind(writeProblem(subject, error).kind()),
                gap.diagnosis(),
                false);
    }

    /** The gap of each failure. */
    public static <K> List<Gap> gaps(Map<K, KafkaException> failures, Function<K, Subject> subject) {
        return failures.entrySet().stream()
                .map(failure -> gap(subject.apply(failure.getKey()), failure.getValue()))
                .toList();
    }

    /** Throws the first failure of a write, if there is one. */
    public static void throwFirst(Map<?, KafkaException> failures) {
        if (!failures.isEmpty()) {
            throw failures.values().iterator().next();
        }
    }

    /** How long the controller asks the client to wait; empty unless the error is a rejection for a mutation quota. */
    static Optional<Duration> throttleTime(Throwable error) {
        return error instanceof ThrottlingQuotaExceededException quota
                ? Optional.of(Duration.ofMillis(quota.throttleTimeMs()))
                : Optional.empty();
    }

    /**
     * Turns the errors by which a cluster says that it has no configs of some type, other than topics, into an
     * {@code UnsupportedVersionException}. Such a cluster calls the request invalid (groups on 2.8 to 3.6, brokers on MSK Serverless),
     * omits the resource (2.1, which gives a plain {@code ApiException}), or takes it for an unknown topic (Event Hubs).
     */
    static KafkaException translateDescribeConfigsError(ConfigResource resource, KafkaException error) {
        boolean unsupported = resource.type() != ConfigResource.Type.TOPIC
                && (error instanceof InvalidRequestException
                        || error instanceof UnknownTopicOrPartitionException
                        || error.getClass() == ApiException.class);
        return unsupported
                ? new UnsupportedVersionException("the cluster does not report these configs: " + reason(error), error)
                : error;
    }

    /**
     * Adds to each unanswered change of a group that it may still take effect, and what to do. A coordinator appends a change before it
     * waits for the replicas, so a read cannot show that the change will not apply.
     */
    static <K> Map<K, KafkaException> explainGroupWriteTimeouts(Map<K, KafkaException> failures) {
        Map<K, KafkaException> explained = new LinkedHashMap<>(failures);
        explained.replaceAll((key, error) -> classify(error) == Kind.OUTCOME_UNKNOWN
                ? new TimeoutException(
                        Text.withoutPeriod(String.valueOf(unwrap(error).getMessage()))
                                + ". The outcome is unknown: the change may still take effect, even much later."
                                + (reachedNoCoordinator(error)
                                        ? ""
                                        : " If __consumer_offsets is below min.insync.replicas, restore its replicas or lower that setting.")
                                + " Once commits succeed again, read the group before you start its consumers.",
                        // Keeps the mark of an expired overall deadline as the direct cause.
                        Deadline.isExceededError(error) ? error.getCause() : error)
                : error);
        return explained;
    }

    /**
     * Whether the change cannot have reached a coordinator, so that advice about the replicas of {@code __consumer_offsets} would mislead.
     * A diagnosis counts only if the lookup of the coordinator failed, because otherwise the broker that it names may be the missing
     * replica.
     */
    private static boolean reachedNoCoordinator(Throwable error) {
        String message = String.valueOf(error.getMessage());
        return isDefinite(error)
                || causeChain(error).anyMatch(NotSent.class::isInstance)
                || (message.contains("FIND_COORDINATOR")
                        && DiagnosisMark.find(error).isPresent());
    }

    /** Adds the missing ACL to an error of a consumer or producer. */
    public static KafkaException withMissingTopicAcl(KafkaException thrown, AclOperation operation, String topic) {
        RequiredAcl required = RequiredAcl.topic(operation, topic);
        // A producer that may write to no topic is already denied its id, with an error about the cluster.
        return operation == AclOperation.WRITE && unwrap(thrown) instanceof ClusterAuthorizationException error
                ? new ClusterAuthorizationException(
                        denialMessage(error, List.of(required), ResourceType.TOPIC)
                                + ", or before Kafka 2.8 IDEMPOTENT_WRITE on the cluster",
                        error)
                : withMissingAcl(thrown, List.of(required));
    }

    /** Kafka's authorization errors do not name the operation. Adds it, and keeps the error's type. */
    static KafkaException withMissingAcl(KafkaException thrown, List<RequiredAcl> required) {
        Throwable error = unwrap(thrown);
        if (error instanceof TopicAuthorizationException topic) {
            return new TopicAuthorizationException(
                    denialMessage(error, required, ResourceType.TOPIC), topic.unauthorizedTopics());
        }
        if (error instanceof GroupAuthorizationException group) {
            return new GroupAuthorizationException(denialMessage(error, required, ResourceType.GROUP), group.groupId());
        }
        if (error instanceof TransactionalIdAuthorizationException) {
            return new TransactionalIdAuthorizationException(
                    denialMessage(error, required, ResourceType.TRANSACTIONAL_ID));
        }
        if (error instanceof ClusterAuthorizationException) {
            return new ClusterAuthorizationException(denialMessage(error, required, ResourceType.CLUSTER), error);
        }
        return thrown;
    }

    /** The message of an authorization error, followed by the first required ACL of the resource type that was denied. */
    private static String denialMessage(Throwable error, List<RequiredAcl> required, ResourceType type) {
        // Drops an ACL that was added before. The caller's ACL replaces it, because READ and WRITE imply DESCRIBE.
        String message = String.valueOf(error.getMessage()).replaceFirst(" No ALLOW ACL matches.*", "");
        // A message that starts like this contains the whole request, config values included.
        return (message.startsWith("Request ") ? "Authorization failed." : message)
                + required.stream()
                        .filter(acl -> acl.type() == type)
                        .findFirst()
                        .map(acl -> " No ALLOW ACL matches, or a DENY ACL does. Missing ACL: " + acl.describe())
                        .orElse("");
    }

    /** The broker's error inside a plain {@link KafkaException} or an {@code ExecutionException}, in which the client wraps some errors. */
    public static Throwable unwrap(Throwable error) {
        Throwable cause = error.getCause();
        boolean wrapper = error.getClass() == KafkaException.class || error instanceof ExecutionException;
        return wrapper && (cause instanceof ApiException || cause instanceof ExecutionException)
                ? unwrap(cause)
                : error;
    }
}
