// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.DisplayNames;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.List;
import java.util.Optional;

/**
 * One pass of rolling restarts over the nodes of a cluster.
 *
 * @param purpose the purpose of the roll
 * @param version the release to install on every node in the roll; empty if the binaries are unchanged
 * @param change the change to the properties file of every node in the roll. {@link UpgradePlan#change(Roll, int)} returns the change for a
 *     specific node
 * @param waves the groups of nodes that restart together, in order; each restarted node is in one wave
 */
public record Roll(Purpose purpose, Optional<KafkaVersion> version, ConfigChange change, List<Wave> waves) {
    /** The purpose of a roll. */
    public enum Purpose {
        /** Replaces the binaries. In ZooKeeper mode, {@code inter.broker.protocol.version} is set to the old version. */
        BINARIES,
        /** ZooKeeper mode: removes {@code inter.broker.protocol.version}, so that brokers use the new protocol. Cannot be rolled back. */
        PROTOCOL,
        /** ZooKeeper mode: removes {@code log.message.format.version} if it is set and still has an effect. */
        MESSAGE_FORMAT,
        /** Restarts nodes without changing their binaries, for example for a new config or JVM. */
        RESTART,
        /** Restores the previous binaries. */
        BACK,
        /** KRaft migration: restarts the brokers in migration mode. */
        MIGRATION_MODE,
        /** KRaft migration: restarts the brokers in KRaft mode. */
        KRAFT_MODE,
        /** KRaft migration: restarts the controllers without ZooKeeper. Cannot be rolled back. */
        WITHOUT_ZOOKEEPER,
        /** Migration rollback: restarts KRaft brokers in migration mode. */
        BACK_TO_MIGRATION_MODE,
        /** Migration rollback: restarts the brokers with their original settings. */
        BACK_TO_ZOOKEEPER_MODE
    }

    /** Copies the waves. */
    public Roll {
        waves = List.copyOf(waves);
    }

    /** {@return the node restarts of all waves, in the order of the plan} */
    public List<NodeStep> steps() {
        return waves.stream().flatMap(wave -> wave.steps().stream()).toList();
    }

    /** {@return the roll as human-readable text} */
    public String describe() {
        return DisplayNames.of(purpose)
                + version.map(to -> " (" + to + ")").orElse("")
                + ": " + Text.count(steps().size(), "node") + " in " + Text.count(waves.size(), "wave") + ", "
                + (purpose == Purpose.BACK && change.isEmpty() ? "restores any changed settings" : change.describe());
    }
}
