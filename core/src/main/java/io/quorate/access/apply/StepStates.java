// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import io.quorate.access.AccessStep;
import io.quorate.access.AccessStep.ChangeLimit;
import io.quorate.access.AccessStep.CreateAcl;
import io.quorate.access.AccessStep.RemoveAcl;
import io.quorate.backup.AccessBackup;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AclBinding;

/** Determines from one read of the ACLs and quotas whether each step is applied, still to do, or overtaken by another change. */
final class StepStates {
    private final AccessBackup access;
    private final Set<AclBinding> acls;
    private final Map<Map<String, Optional<String>>, Map<String, Double>> limits = new HashMap<>();

    StepStates(AccessBackup access) {
        this.access = access;
        this.acls = new HashSet<>(access.acls().orElse(List.of()));
        access.quotas().orElse(List.of()).forEach(quota -> limits.put(quota.entity(), quota.limits()));
    }

    /** Why the step's state could not be read. Check this before {@link #isApplied}, to which an unreadable ACL or quota looks removed. */
    Optional<Gap> gap(AccessStep step) {
        Observed<?> section = switch (step) {
            case CreateAcl _, RemoveAcl _ -> access.acls();
            case ChangeLimit _ -> access.quotas();
        };
        return section.gaps().stream().findFirst();
    }

    boolean isApplied(AccessStep step) {
        return switch (step) {
            case CreateAcl created -> acls.contains(created.acl());
            case RemoveAcl removed -> !acls.contains(removed.acl());
            case ChangeLimit change -> limit(change).equals(change.to());
        };
    }

    /** The value of a limit, if it is not the one that the step was planned from. */
    Optional<String> valueIfChangedSincePlanning(AccessStep step) {
        return step instanceof ChangeLimit change && !limit(change).equals(change.from())
                ? Optional.of(limit(change).map(String::valueOf).orElse("not set"))
                : Optional.empty();
    }

    /** Describes the steps that are done and not visible yet. */
    List<String> unseen(List<AccessStep> done) {
        return done.stream()
                .filter(step -> gap(step).isPresent() || !isApplied(step))
                .map(step -> "not visible yet: " + step.describe())
                .toList();
    }

    private Optional<Double> limit(ChangeLimit step) {
        return Optional.ofNullable(limits.getOrDefault(step.entity(), Map.of()).get(step.key()));
    }
}
