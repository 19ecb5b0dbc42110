// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.internal.ClientFeature;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.FinalizedVersionRange;

/**
 * Remembers whether brokers may use ZooKeeper. A broker restarts to migrate or to roll back, so the question, which needs no ACL, is
 * repeated only after the client has opened a connection. Thread-safe.
 */
final class MetadataStore {
    /** The {@code metadata.version} 4.0-IV0, which no broker with ZooKeeper supports. */
    private static final int WITHOUT_ROLLBACK = 22;

    private enum Kind {
        UNKNOWN,
        ZOOKEEPER,
        KRAFT,
        KRAFT_FOR_GOOD
    }

    private final Supplier<Object> connections;
    private volatile Kind kind = Kind.UNKNOWN;
    private volatile Object answeredAt = List.of();
    private Future<?> question = CompletableFuture.completedFuture(Kind.UNKNOWN);
    private Deadline awaited = Deadline.NONE;

    /** The supplier's value changes with each new connection. */
    MetadataStore(Supplier<Object> connections) {
        this.connections = connections;
    }

    /** True in doubt. It waits only briefly, because the question may have gone to a frozen broker. */
    boolean mayBeZooKeeper(AdminCalls calls, Duration limit) {
        if (kind == Kind.KRAFT_FOR_GOOD) {
            return false;
        }
        Future<?> asked;
        Duration wait;
        synchronized (this) {
            if (question.isDone() && !answeredAt.equals(connections.get())) {
                awaited = Deadline.after(calls.callTimeout().dividedBy(20));
                question = SharedWork.start(() -> {
                    kind = ask(calls);
                    answeredAt = connections.get();
                    return kind;
                });
            }
            asked = question;
            wait = awaited.cap(limit);
        }
        if (kind != Kind.ZOOKEEPER) {
            var unused = SharedWork.endsWithin(asked, wait);
        }
        Kind known = kind;
        return known == Kind.UNKNOWN || known == Kind.ZOOKEEPER;
    }

    private Kind ask(AdminCalls calls) {
        int level = level(calls.cluster().features().get());
        if (level >= WITHOUT_ROLLBACK) {
            return Kind.KRAFT_FOR_GOOD;
        }
        // During a migration, there are brokers of both kinds.
        boolean kraft = level > 0
                && (kind != Kind.ZOOKEEPER
                        || calls.cluster().describe().get().nodes().stream()
                                .allMatch(node -> isKRaft(calls, node.id())));
        return kraft ? Kind.KRAFT : Kind.ZOOKEEPER;
    }

    /** Asks one broker. It is false in doubt, and throws if the broker does not respond. */
    static boolean isKRaft(AdminCalls calls, int broker) {
        if (ClientFeature.NODE_FEATURES.isAvailable()) {
            return level(calls.cluster().features(broker).get()) > 0;
        }
        Reply<Boolean> hasRoles = calls.configs()
                .describe(ConfigCalls.broker(broker))
                .map(config -> config.get("process.roles") != null
                        && String.valueOf(config.get("process.roles").value()).contains("broker"));
        return hasRoles.error().filter(error -> !AdminErrors.isTransient(error)).isEmpty() && hasRoles.get();
    }

    private static int level(FeatureMetadata features) {
        FinalizedVersionRange range = features.finalizedFeatures().get("metadata.version");
        return range == null ? 0 : range.maxVersionLevel();
    }
}
