// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.execute;

import io.quorate.access.internal.AclCreationOrder;
import io.quorate.backup.plan.RestoreStep;
import io.quorate.cluster.Gap;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.ResourceType;

/** Restores ACLs for {@link ClusterRestore}, so that no ALLOW ACL exists without the backup's DENY ACLs that restrict it. */
final class AclOrder {

    private final AclCreationOrder order;
    private final Function<List<RestoreStep>, Map<RestoreStep, Gap>> writer;
    private final List<AclBinding> done = new ArrayList<>();
    private final Map<RestoreStep, Gap> failures = new HashMap<>();

    /**
     * Takes as {@code missing} the writes of a fresh plan, because these include DENY ACLs that were deleted after the caller's plan was
     * made. The writer applies steps and returns their failures.
     */
    AclOrder(List<RestoreStep> missing, Function<List<RestoreStep>, Map<RestoreStep, Gap>> writer) {
        this.order = new AclCreationOrder(missing.stream()
                .filter(RestoreStep.CreateAcl.class::isInstance)
                .map(AclOrder::aclOf)
                .toList());
        this.writer = writer;
    }

    /** Creates ACLs, and returns those that failed or had to wait. */
    Map<RestoreStep, Gap> write(List<RestoreStep> steps) {
        // The first ACL of the cluster resource can take the right to create ACLs from the caller, so these come last.
        Map<Boolean, List<RestoreStep>> onCluster = steps.stream()
                .collect(Collectors.partitioningBy(
                        step -> aclOf(step).pattern().resourceType() == ResourceType.CLUSTER));
        for (boolean isOnCluster : List.of(false, true)) {
            // The second pass creates the ALLOW ACLs that had to wait for DENY ACLs of the first pass.
            List<RestoreStep> left = writeSafeSteps(writeSafeSteps(onCluster.getOrDefault(isOnCluster, List.of())));
            Map<AclBinding, String> reasons = order.findWaiting(done);
            // These steps still wait and were never sent, which the kind NOT_ASKED expresses.
            left.forEach(step -> failures.put(
                    step,
                    new Gap(
                            Gap.Category.NOT_ASKED,
                            Reason.of(
                                    Problem.Kind.UNSAFE, step.subject(), reasons.get(aclOf(step)) + "; plan again"))));
        }
        return failures;
    }

    /** Applies the steps that are safe now, and records their outcomes. Returns the steps that must wait. */
    private List<RestoreStep> writeSafeSteps(List<RestoreStep> steps) {
        Map<AclBinding, String> waiting = order.findWaiting(done);
        List<RestoreStep> safe =
                steps.stream().filter(step -> !waiting.containsKey(aclOf(step))).toList();
        if (!safe.isEmpty()) {
            failures.putAll(writer.apply(safe));
            safe.stream().filter(step -> !failures.containsKey(step)).forEach(step -> done.add(aclOf(step)));
        }
        return steps.stream().filter(step -> waiting.containsKey(aclOf(step))).toList();
    }

    private static AclBinding aclOf(RestoreStep step) {
        return ((RestoreStep.CreateAcl) step).acl();
    }
}
