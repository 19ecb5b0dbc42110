// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.Deadline;
import io.quorate.internal.admin.Reply;
import io.quorate.internal.admin.SharedWork;
import io.quorate.internal.admin.ZooKeeperGuard;
import io.quorate.internal.client.ClientFeature;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.FinalizedVersionRange;

/**
 * Finds out and remembers whether the brokers of one {@link AdminConnection} may use ZooKeeper. {@link ZooKeeperGuard} asks before each
 * request that would need ZooKeeper, so that a KRaft cluster is not slowed down by the guard. Thread-safe.
 *
 * <p>The answer comes from the cluster's features, which need no ACL. It can change, because a cluster can migrate to KRaft and roll back.
 * A broker restarts for either, so the features are read again only after the client has opened a connection.
 */
final class MetadataStoreDetector {
    /** The {@code metadata.version} 4.0-IV0, which no broker with ZooKeeper supports. */
    private static final int FIRST_LEVEL_WITHOUT_ZOOKEEPER = 22;

    private enum Kind {
        UNKNOWN,
        ZOOKEEPER,
        /** KRaft, but a rollback to ZooKeeper cannot be ruled out. */
        KRAFT,
        /** KRaft with a {@code metadata.version} of 4.0 or newer. The cluster is never asked again. */
        KRAFT_FOR_GOOD
    }

    private final Supplier<Object> connectionsVersion;
    private volatile Kind kind = Kind.UNKNOWN;
    /**
     * The value of {@code connectionsVersion} when the last query succeeded. After a failed query it is unchanged, so the next caller
     * starts another.
     */
    private volatile Object versionAtLastAnswer = List.of();

    private Future<?> query = CompletableFuture.completedFuture(Kind.UNKNOWN);
    /** Until when callers wait for the running query. They share this deadline, so a slow query delays only the first of them. */
    private Deadline queryWaitEnd = Deadline.NONE;

    /** The supplier's value must change whenever the client opens a connection. */
    MetadataStoreDetector(Supplier<Object> connectionsVersion) {
        this.connectionsVersion = connectionsVersion;
    }

    /**
     * True unless the cluster is known to use KRaft. It starts a query in the background if the last answer may be out of date. The query
     * may have gone to a frozen broker, so the wait for it ends at the limit, or a twentieth of the call timeout after the query began. The
     * previous answer is then returned.
     */
    boolean mayBeZooKeeper(AdminCalls calls, Duration limit) {
        if (kind == Kind.KRAFT_FOR_GOOD) {
            return false;
        }
        Future<?> latestQuery;
        Duration wait;
        synchronized (this) {
            if (query.isDone() && !versionAtLastAnswer.equals(connectionsVersion.get())) {
                queryWaitEnd = Deadline.after(calls.callTimeout().dividedBy(20));
                query = SharedWork.start(() -> {
                    kind = queryKind(calls);
                    versionAtLastAnswer = connectionsVersion.get();
                    return kind;
                });
            }
            latestQuery = query;
            wait = queryWaitEnd.cap(limit);
        }
        // An outdated "ZooKeeper" only keeps the guard on, so that answer is returned without a wait.
        if (kind != Kind.ZOOKEEPER) {
            var _ = SharedWork.endsWithin(latestQuery, wait);
        }
        Kind known = kind;
        return known == Kind.UNKNOWN || known == Kind.ZOOKEEPER;
    }

    private Kind queryKind(AdminCalls calls) {
        int level = metadataVersionLevel(calls.cluster().describeFeatures().get());
        if (level >= FIRST_LEVEL_WITHOUT_ZOOKEEPER) {
            return Kind.KRAFT_FOR_GOOD;
        }
        // A metadata.version indicates KRaft. But during a migration there are brokers of both kinds, so a cluster that
        // was known to use ZooKeeper counts as KRaft only once every broker says so.
        boolean kraft = level > 0
                && (kind != Kind.ZOOKEEPER
                        || calls.cluster().describe().get().nodes().stream()
                                .allMatch(node -> isKRaft(calls, node.id())));
        return kraft ? Kind.KRAFT : Kind.ZOOKEEPER;
    }

    /**
     * Asks one broker whether it runs with KRaft: by its own features if kafka-clients can ask a single node, and otherwise by its
     * {@code process.roles}. It is false if those configs cannot be read for a lasting reason, such as a missing ACL, and throws if the
     * broker does not respond.
     */
    static boolean isKRaft(AdminCalls calls, int broker) {
        if (ClientFeature.NODE_FEATURES.isAvailable()) {
            return metadataVersionLevel(calls.cluster().describeFeatures(broker).get()) > 0;
        }
        Reply<Boolean> hasBrokerRole = calls.configs()
                .describe(ConfigCalls.brokerResource(broker))
                .map(config -> config.get("process.roles") != null
                        && String.valueOf(config.get("process.roles").value()).contains("broker"));
        return hasBrokerRole
                        .error()
                        .filter(error -> !AdminErrors.isTransient(error))
                        .isEmpty()
                && hasBrokerRole.get();
    }

    /** The finalized level of {@code metadata.version}, or 0 if there is none. */
    private static int metadataVersionLevel(FeatureMetadata features) {
        FinalizedVersionRange range = features.finalizedFeatures().get("metadata.version");
        return range == null ? 0 : range.maxVersionLevel();
    }
}
