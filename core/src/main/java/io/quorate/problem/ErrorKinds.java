// SPDX-License-Identifier: Apache-2.0
package io.quorate.problem;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.DuplicateVoterException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.errors.LogDirNotFoundException;
import org.apache.kafka.common.errors.ReassignmentInProgressException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.TopicDeletionDisabledException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedEndpointTypeException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.errors.VoterNotFoundException;

/** Says which kind of problem an exception type of Kafka stands for, for {@link Reason}. */
final class ErrorKinds {
    /** The first supertype counts. Kafka marks a missing topic as retriable, so the general types come last. */
    private static final List<Map.Entry<Class<?>, Problem.Kind>> KINDS = List.of(
            Map.entry(AuthenticationException.class, Problem.Kind.LOGIN_FAILED),
            Map.entry(AuthorizationException.class, Problem.Kind.DENIED),
            Map.entry(UnknownTopicOrPartitionException.class, Problem.Kind.NOT_FOUND),
            Map.entry(UnknownTopicIdException.class, Problem.Kind.NOT_FOUND),
            Map.entry(GroupIdNotFoundException.class, Problem.Kind.NOT_FOUND),
            Map.entry(UnknownMemberIdException.class, Problem.Kind.NOT_FOUND),
            Map.entry(TransactionalIdNotFoundException.class, Problem.Kind.NOT_FOUND),
            Map.entry(BrokerIdNotRegisteredException.class, Problem.Kind.NOT_FOUND),
            Map.entry(VoterNotFoundException.class, Problem.Kind.NOT_FOUND),
            Map.entry(ResourceNotFoundException.class, Problem.Kind.NOT_FOUND),
            Map.entry(LogDirNotFoundException.class, Problem.Kind.NOT_FOUND),
            Map.entry(TopicExistsException.class, Problem.Kind.CONFLICT),
            Map.entry(GroupNotEmptyException.class, Problem.Kind.CONFLICT),
            Map.entry(GroupSubscribedToTopicException.class, Problem.Kind.CONFLICT),
            Map.entry(ReassignmentInProgressException.class, Problem.Kind.CONFLICT),
            Map.entry(DuplicateVoterException.class, Problem.Kind.CONFLICT),
            Map.entry(UnsupportedVersionException.class, Problem.Kind.UNSUPPORTED),
            Map.entry(UnsupportedEndpointTypeException.class, Problem.Kind.UNSUPPORTED),
            Map.entry(SecurityDisabledException.class, Problem.Kind.UNSUPPORTED),
            Map.entry(TopicDeletionDisabledException.class, Problem.Kind.UNSUPPORTED),
            Map.entry(UnknownServerException.class, Problem.Kind.FAILED),
            Map.entry(RetriableException.class, Problem.Kind.UNREACHABLE),
            Map.entry(ApiException.class, Problem.Kind.INVALID),
            Map.entry(ConfigException.class, Problem.Kind.INVALID));

    private ErrorKinds() {}

    static Problem.Kind of(Class<? extends Throwable> errorType) {
        for (Map.Entry<Class<?>, Problem.Kind> entry : KINDS) {
            if (entry.getKey().isAssignableFrom(errorType)) {
                return entry.getValue();
            }
        }
        return Problem.Kind.FAILED;
    }
}
