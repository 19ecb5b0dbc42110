// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import io.quorate.access.AccessState;
import io.quorate.internal.acl.FirstAcls;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Finds out whether the caller may use resources that have no ACL, before {@link AccessRun} removes the last ACLs of the cluster resource.
 * Brokers hide the value of {@code allow.everyone.if.no.acl.found}, so this class describes an unused topic name that no ACL covers. A
 * broker allows that only if the value is true or the caller is a super user, and either lets the caller keep control.
 */
final class OpenAccessProbe {
    private OpenAccessProbe() {}

    /** Returns why the caller cannot rely on access to resources without ACLs; empty if a broker has just granted such access. */
    static Optional<String> findObjection(AdminCalls calls, AccessState state) {
        FirstAcls acls = new FirstAcls(state.access().acls().orElse(List.of()));
        String random = UUID.randomUUID().toString();
        Optional<String> uncovered = Stream.of("quorate-unused-" + random, random)
                .filter(name ->
                        acls.wouldBeFirstAclOn(new ResourcePattern(ResourceType.TOPIC, name, PatternType.LITERAL)))
                .findFirst();
        String unknown = "brokers hide the value of " + FirstAcls.OPEN_WITHOUT_ACLS + ", and it could not be tested";
        if (uncovered.isEmpty()) {
            return Optional.of(unknown + ", because ACLs cover the unused topic names");
        }
        Optional<KafkaException> error = calls.topics()
                .describe(List.of(uncovered.get()), found -> found.name())
                .only()
                .error();
        return error.flatMap(cause -> switch (AdminErrors.classify(cause)) {
            case NOT_FOUND -> Optional.empty();
            case DENIED ->
                Optional.of("a broker denies the caller resources without ACLs (" + FirstAcls.OPEN_WITHOUT_ACLS + ")");
            default -> Optional.of(unknown + " (" + AdminErrors.reason(cause) + ")");
        });
    }
}
