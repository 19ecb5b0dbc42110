// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Endpoint;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;

/**
 * What a call needs of the connection behind an {@code Admin} that the library has created. {@code AdminConnection} implements it, and
 * explains each method. That class makes calls itself, so its package stands above this one.
 */
public interface LibraryConnection extends ZooKeeperGuard.Connection {
    /** How long a call that has failed waits for a diagnosis: enough for one silent address. */
    Duration DIAGNOSIS_WAIT = Duration.ofSeconds(5);

    /** The connection behind an {@code Admin} of the library; empty for an application's own client. */
    static Optional<LibraryConnection> of(Admin admin) {
        return Proxy.isProxyClass(admin.getClass())
                        && Proxy.getInvocationHandler(admin) instanceof LibraryConnection connection
                ? Optional.of(connection)
                : Optional.empty();
    }

    /** Whether a call may be sent now. It may first wait briefly for a client that is connecting. */
    boolean isUpAfterBriefWait(Duration limit);

    /** Waits until a call may be sent. Returns empty then, and otherwise the error with which the call must fail. */
    Optional<KafkaException> awaitUsableClient(Deadline limit);

    /** Whether the owner has begun to close this connection. */
    boolean isClosed();

    /** The queue in which the callers of this connection take turns. */
    CallQueue callQueue();

    /** The rounds in which {@link TopicDefaultsReader} asks single brokers. */
    SharedRounds<TopicDefaultsReader.Question, ConfigSet> topicDefaultsRounds();

    /** The guard through which each batch of a call is sent. */
    ZooKeeperGuard zooKeeperGuard();

    /** The probe that knows whether ZooKeeper is down. */
    ZooKeeperProbe zooKeeperProbe();

    /** The error that ends the wait for a response early, because no response can come. */
    Optional<KafkaException> reasonToStopWaiting();

    /** The error itself, or the rejected login or the {@code close} that has caused it. */
    KafkaException causeOfFailedCall(KafkaException error);

    /** Starts a diagnosis in the background, unless there is a recent one. */
    void startDiagnosis();

    /** Adds the diagnosis, if one ends within the wait, to an error that means that no broker was reached. */
    KafkaException explain(KafkaException error, Duration wait);

    /** Creates a temporary client that bootstraps from this address alone. The caller closes it. */
    Admin createClientOf(Endpoint address);

    /** The object that all clients of this connection share, and to which a {@link ClusterPin} therefore belongs. */
    Object pinOwner();
}
