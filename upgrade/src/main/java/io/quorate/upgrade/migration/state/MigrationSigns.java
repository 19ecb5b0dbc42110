// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.state;

import io.quorate.problem.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The state that each node reports about itself during a migration from ZooKeeper to KRaft. Each node is queried separately, because
 * brokers can describe the cluster differently during a migration.
 *
 * @param brokers the mode of each broker that responded. The mode says whether the broker gets its metadata from ZooKeeper or KRaft
 * @param controllers each controller that responded, and whether it runs with {@code zookeeper.metadata.migration.enable}
 * @param state {@code ZkMigrationState} of the active controller, if JMX is available: 1 means dual write, 2 means waiting for the
 *     migration to start, and 3 means finalized
 * @param copied whether the topic metadata has been copied from ZooKeeper to the KRaft controllers; empty if that could not be determined
 * @param unseen nodes that did not respond, each with the reason
 */
public record MigrationSigns(
        Map<Integer, BrokerMode> brokers,
        Map<Integer, Boolean> controllers,
        OptionalInt state,
        Optional<Boolean> copied,
        List<Problem> unseen) {
    private static final int DUAL_WRITE = 1;
    private static final int FINALIZED = 3;

    /** Copies the values. */
    public MigrationSigns {
        brokers = Map.copyOf(brokers);
        controllers = Map.copyOf(controllers);
        unseen = List.copyOf(unseen);
    }

    /**
     * Returns the brokers in the given mode.
     *
     * @param mode the mode to filter by
     * @return node ids in ascending order
     */
    public Set<Integer> in(BrokerMode mode) {
        Set<Integer> found = new TreeSet<>();
        brokers.forEach((node, own) -> {
            if (own == mode) {
                found.add(node);
            }
        });
        return found;
    }

    /**
     * {@return the ids of the controllers that run without {@code zookeeper.metadata.migration.enable}, in ascending order} Such a
     * controller would finalize the migration if it became active.
     */
    public Set<Integer> controllersWithoutFlag() {
        Set<Integer> found = new TreeSet<>();
        controllers.forEach((node, flag) -> {
            if (!flag) {
                found.add(node);
            }
        });
        return found;
    }

    /**
     * {@return the reasons why the phase is unknown} The phase is unknown if nodes contradict each other or did not respond. The list is
     * empty if {@link #phase()} is known.
     */
    public List<String> doubts() {
        List<String> doubts = new ArrayList<>(unseenMessages());
        boolean allKraft = !brokers.isEmpty() && in(BrokerMode.KRAFT).size() == brokers.size();
        if (brokers.isEmpty()) {
            doubts.add("no broker reported its mode");
        }
        if (!in(BrokerMode.KRAFT).isEmpty() && controllers.isEmpty()) {
            doubts.add("no controller responds, and only controllers know whether the migration is finalized");
        }
        if (!allKraft && !controllersWithoutFlag().isEmpty()) {
            doubts.add(
                    "controllers " + controllersWithoutFlag() + " run without zookeeper.metadata.migration.enable while"
                            + " brokers " + outsideKraft() + " still use ZooKeeper");
        }
        boolean decidesCopy = !in(BrokerMode.MIGRATION).isEmpty()
                && in(BrokerMode.MIGRATION).size() == brokers.size()
                && !controllers.isEmpty();
        if (decidesCopy && copied.isEmpty() && state.isEmpty()) {
            doubts.add("no controller reported whether the metadata is copied");
        }
        return doubts;
    }

    private Set<Integer> outsideKraft() {
        Set<Integer> rest = new TreeSet<>(brokers.keySet());
        rest.removeAll(in(BrokerMode.KRAFT));
        return rest;
    }

    /** {@return the current migration phase, or empty if {@link #doubts()} is not empty} */
    public Optional<MigrationPhase> phase() {
        if (!doubts().isEmpty()) {
            return Optional.empty();
        }
        int kraft = in(BrokerMode.KRAFT).size();
        if (kraft == brokers.size()) {
            // Controllers without the flag prove nothing while another one has it and may be the active one.
            boolean ended = controllersWithoutFlag().size() == controllers.size();
            return Optional.of(ended || isFinalized() ? MigrationPhase.FINALIZED : MigrationPhase.DUAL_WRITE);
        }
        if (kraft > 0) {
            return Optional.of(MigrationPhase.HYBRID);
        }
        int migrating = in(BrokerMode.MIGRATION).size();
        if (migrating == brokers.size() && isCopied()) {
            return Optional.of(MigrationPhase.COPIED);
        }
        if (migrating > 0) {
            return Optional.of(MigrationPhase.ENTERING);
        }
        return Optional.of(controllers.isEmpty() ? MigrationPhase.ZOOKEEPER : MigrationPhase.CONTROLLERS_UP);
    }

    private boolean isFinalized() {
        return state.isPresent() && state.getAsInt() == FINALIZED;
    }

    private boolean isCopied() {
        return state.isPresent() ? state.getAsInt() == DUAL_WRITE : copied.orElse(false);
    }

    /** {@return the reported state as one line of human-readable text} */
    public String describe() {
        Map<Integer, String> modes = new TreeMap<>();
        brokers.forEach((node, mode) -> modes.put(node, mode.describe()));
        return "brokers " + modes + ", controllers with migration enabled " + withFlag()
                + (controllersWithoutFlag().isEmpty() ? "" : ", with migration disabled " + controllersWithoutFlag())
                + (unseen.isEmpty() ? "" : ", unknown: " + String.join("; ", unseenMessages()));
    }

    private Set<Integer> withFlag() {
        Set<Integer> found = new TreeSet<>(controllers.keySet());
        found.removeAll(controllersWithoutFlag());
        return found;
    }

    private List<String> unseenMessages() {
        return unseen.stream().map(Problem::message).toList();
    }
}
