// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.throttle;

import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.remedy.LostNodeRemedies;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.reassignment.internal.text.ConfigTexts;
import io.quorate.reassignment.progress.ThrottleEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Builds the {@link LeaseStatus} of each call of a lease. A resource's failure causes one event when it begins, and one when it ends.
 * Used by {@link ThrottleLease}.
 */
final class LeaseReport {

    private Map<ConfigResource, Problem> previouslyMissing = new LinkedHashMap<>();
    private Map<ConfigResource, Problem> missing = new LinkedHashMap<>();
    private List<ThrottleEvent> events = new ArrayList<>();
    private boolean hasWritten;

    /** No request is sent to such a broker, so its problem is the only one without an error. */
    void addOfflineBroker(ConfigResource resource) {
        missing.put(
                resource,
                Reason.of(Problem.Kind.UNREACHABLE, ConfigTexts.subject(resource), LostNodeRemedies.BROKER_OFFLINE));
    }

    void addFailedRead(ConfigResource resource, KafkaException error) {
        missing.put(resource, AdminErrors.problem(ConfigTexts.subject(resource), error));
    }

    void addWrites(LeaseChange change, Map<ConfigResource, KafkaException> failed) {
        hasWritten |= change.hasWritten();
        failed.forEach((resource, error) ->
                missing.put(resource, AdminErrors.writeProblem(ConfigTexts.subject(resource), error)));
    }

    void addEvent(ThrottleEvent event) {
        events.add(event);
    }

    /**
     * Returns the status of this call, and resets the report for the next one. An offline broker that is merely no longer needed does not
     * count as recovered.
     */
    LeaseStatus takeStatus(Predicate<ConfigResource> isOffline) {
        missing.forEach((resource, why) -> {
            if (!previouslyMissing.containsKey(resource)) {
                events.add(new ThrottleEvent.Failed(resource, why.message()));
            }
        });
        previouslyMissing.keySet().stream()
                .filter(resource -> !missing.containsKey(resource) && !isOffline.test(resource))
                .forEach(resource -> events.add(new ThrottleEvent.Recovered(resource)));
        LeaseStatus status = new LeaseStatus(missing, events, hasWritten);
        hasWritten = false;
        previouslyMissing = missing;
        missing = new LinkedHashMap<>();
        events = new ArrayList<>();
        return status;
    }
}
