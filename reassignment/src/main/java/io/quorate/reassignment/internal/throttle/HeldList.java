// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.throttle;

import io.quorate.reassignment.internal.throttle.ThrottledReplicas.Replica;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigResource;

/**
 * A topic's {@code leader.replication.throttled.replicas} or {@code follower.replication.throttled.replicas}. The wanted value is the base
 * value plus the lease's own entries, or {@code *} if that list would be too long, which is called widening.
 */
final class HeldList extends HeldConfig {
    private final ListedEver everListed = new ListedEver();
    private SortedSet<Replica> own = new TreeSet<>();
    private boolean widened;

    HeldList(ConfigResource topic, String key, Optional<String> baseValue) {
        super(topic, key, baseValue);
    }

    void setOwnReplicas(SortedSet<Replica> replicas) {
        own = replicas;
    }

    /** Returns the lease's entries that the journal does not have yet; none while the wanted value is {@code *}. */
    List<Replica> unjournalledReplicas() {
        if (ReplicaList.isAll(wanted())) {
            return List.of();
        }
        return own.stream()
                .filter(replica -> !everListed.contains(replica.toString()))
                .toList();
    }

    /** Counts these entries as the lease's own in every later read, unless the base value already has them. */
    void remember(String replicas) {
        for (String entry : ReplicaList.entries(Optional.of(replicas))) {
            int colon = entry.indexOf(':');
            everListed.add(Integer.parseInt(entry.substring(0, colon)), Integer.parseInt(entry.substring(colon + 1)));
        }
    }

    /** Whether this lease, or an earlier one of the plan, has listed the replica. */
    boolean hasListed(int partition, int broker) {
        return everListed.contains(partition + ":" + broker);
    }

    int size() {
        return own.size();
    }

    @Override
    Optional<String> baseValueIn(Optional<String> before, Optional<String> current) {
        return ReplicaList.baseValue(before, current, everListed, widened);
    }

    @Override
    boolean keeps(Optional<String> current, Optional<String> written) {
        return ReplicaList.isAll(current) || ReplicaList.entries(current).containsAll(ReplicaList.entries(written));
    }

    @Override
    boolean isEquivalent(Optional<String> one, Optional<String> other) {
        // An empty list is not the same as none: it is set, and somebody must have set it.
        return one.isPresent() == other.isPresent() && ReplicaList.entries(one).equals(ReplicaList.entries(other));
    }

    /**
     * Subtracts and appends the lease's own entries, so that entries that other clients have added since the read survive. The whole value
     * is replaced only if the list is to be deleted, if {@code *} is involved, or if a change is too long for a request. An entry that
     * another client adds between the read and such a write is lost.
     */
    @Override
    List<ConfigChange> changes(Optional<String> value, Observation observation) {
        if (value.isEmpty() || widened || ReplicaList.isAll(value) || ReplicaList.isAll(observation.value())) {
            return super.changes(value, observation);
        }
        Set<String> wanted = ReplicaList.entries(value);
        Set<String> seen = ReplicaList.entries(observation.value());

        // Subtract first, so that the list never grows longer than it should be.
        Set<String> toSubtract = new LinkedHashSet<>(seen);
        // The last write may be in the list although the read missed it. If that write is unknown, any entry that the
        // lease has ever written may be there.
        toSubtract.addAll(isLastWriteKnown() ? ReplicaList.entries(lastWritten()) : everListed.entries());
        toSubtract.removeAll(wanted);
        // Never subtract an entry that the lease has not added.
        toSubtract.removeIf(entry -> !everListed.contains(entry));

        // The broker that answered may lag behind, so append all own entries again. Appending is idempotent.
        Set<String> toAppend = new LinkedHashSet<>(wanted);
        toAppend.removeAll(ReplicaList.entries(baseValue()));
        List<ConfigChange> changes =
                new ArrayList<>(List.of(ConfigChange.subtract(toSubtract), ConfigChange.append(toAppend)));
        changes.removeIf(change -> change.value().isEmpty());
        return changes.stream().allMatch(change -> change.length() < ThrottleGateway.LONGEST_VALUE)
                ? changes
                : super.changes(value, observation);
    }

    @Override
    Optional<String> wanted() {
        return ReplicaList.merged(baseValue(), own);
    }

    /** Whether the lease's entries make the list so long that it becomes {@code *}, and the journal does not record that yet. */
    boolean needsWidening() {
        return !widened && !ReplicaList.isAll(baseValue()) && ReplicaList.isAll(wanted());
    }

    void markWidened() {
        widened = true;
    }
}
