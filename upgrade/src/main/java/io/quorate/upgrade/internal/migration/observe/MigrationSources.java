// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration.observe;

import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.SocketFactory;
import org.apache.kafka.clients.admin.Admin;

/**
 * What a {@code MigrationObserver} reads from, besides the brokers.
 *
 * @param controllers creates a client with {@code bootstrap.controllers}; the observer closes each client that it creates
 * @param sockets creates the unconnected sockets with which controllers are probed
 * @param lifecycle the adapter of the nodes. Without it, the phase is still reported, but plans are not executable
 * @param zooKeeper access to ZooKeeper. Without it, the znodes of an earlier migration are not detected, and no migration can start
 */
public record MigrationSources(
        Supplier<Admin> controllers,
        SocketFactory sockets,
        Optional<BrokerLifecycle> lifecycle,
        Optional<ZooKeeperNodes> zooKeeper) {
    public MigrationSources {
        Objects.requireNonNull(controllers, "controllers");
    }
}
