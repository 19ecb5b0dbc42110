// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.topic.ReplicaIntake;
import io.quorate.reassignment.internal.journal.RecordedRun;
import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.journal.JournalSession;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/**
 * The cordons of a run (KIP-1066), which need Kafka 4.3 and its {@code metadata.version}. They keep new partitions off brokers that are
 * being emptied. Kafka 4.4 also rejects every reassignment whose target includes a cordoned broker. {@code ReassignmentRun} sets them;
 * {@code MoveLoop}, {@code Cleanup} and {@code Leftovers} lift them. Not thread-safe.
 */
public final class Cordons {
    /** All log dirs of a broker. */
    private static final String ALL = "*";

    private final RunContext context;

    /** Brokers that are being emptied and are cordoned, whoever did that. */
    private final Set<Integer> draining = new TreeSet<>();

    /** Cordons that the journal obliges this run to lift. */
    private final Set<Integer> own = new HashSet<>();

    /** The brokers that the run empties, and therefore wants cordoned; none once it rolls back. */
    private Set<Integer> leaving;

    public Cordons(RunContext context, Set<Integer> leaving, RecordedRun journal) {
        this.context = context;
        this.leaving = leaving;
        journal.cordonsOwed().forEach(image -> own.add(image.nodeId()));
    }

    /** Cordons the leaving brokers that are online. The previous value is journalled first. Returns {@link #all()}. */
    public Set<Integer> cordonLeavingBrokers(Set<Integer> online) {
        Set<Integer> alive = new HashSet<>(leaving);
        alive.retainAll(online);
        Map<Integer, Optional<String>> found = new HashMap<>();
        if (!alive.isEmpty()) {
            CallErrors.ignoring(
                    AdminErrors.Kind.UNSUPPORTED,
                    () -> found.putAll(context.gateway().cordons(alive)));
        }
        found.forEach((broker, before) -> {
            if (before.equals(Optional.of(ALL)) || tryCordon(broker, before)) {
                draining.add(broker);
            }
        });
        return all();
    }

    /** Returns false if the cluster does not support cordons. */
    private boolean tryCordon(int broker, Optional<String> before) {
        context.journal().append(new JournalRecord.CordonPreImage(broker, before));
        own.add(broker);
        try {
            context.gateway().cordon(broker, Optional.of(ALL), context.reporter()::warnUnconfirmed);
            return true;
        } catch (KafkaException e) {
            if (meansCordonsAreUnsupported(e) || CallErrors.isFatal(e)) {
                context.journal().append(new JournalRecord.CordonRestored(broker));
                own.remove(broker);
            }
            if (meansCordonsAreUnsupported(e)) {
                return false;
            }
            throw e;
        }
    }

    /**
     * A broker that knows {@code cordoned.log.dirs} still rejects it as invalid while {@code metadata.version} is too low. The exception's
     * class alone does not show that, because the exceptions for denied access are its subtypes.
     */
    private static boolean meansCordonsAreUnsupported(KafkaException error) {
        AdminErrors.Kind kind = AdminErrors.classify(error);
        return kind == AdminErrors.Kind.UNSUPPORTED
                || (kind == AdminErrors.Kind.REJECTED && error instanceof InvalidConfigurationException);
    }

    /** Returns the brokers that the run knows to be cordoned. */
    public Set<Integer> all() {
        Set<Integer> all = new TreeSet<>(draining);
        all.addAll(own);
        return all;
    }

    public boolean isOwn(int broker) {
        return own.contains(broker);
    }

    /** Notes that no broker is leaving any more, so that {@link #liftUnwanted} lifts all cordons of the run. */
    public void rollBack() {
        leaving = Set.of();
    }

    /** Lifts the run's cordons of brokers that stay, as soon as they are online. Returns those that are still to be lifted. */
    Set<Integer> liftUnwanted(Set<Integer> online) {
        for (int broker : Route.without(own, leaving)) {
            if (online.contains(broker)) {
                var failures = restore(
                        context.gateway(),
                        context.journal(),
                        node -> node == broker,
                        online,
                        context.reporter()::warnUnconfirmed);
                failures.forEach(failure -> CallErrors.throwIfFatal(failure.error()));
                if (failures.isEmpty()) {
                    own.remove(broker);
                    draining.remove(broker);
                }
            }
        }
        return Set.copyOf(Route.without(own, leaving));
    }

    /** A broker that stays cordoned: the sentence for the result, and the error behind it. */
    public record StillCordoned(String description, KafkaException error) {}

    /** Restores the previous values of some brokers. Returns those that stay cordoned. */
    public static List<StillCordoned> restore(
            ClusterGateway gateway,
            JournalSession journal,
            IntPredicate brokers,
            Set<Integer> online,
            Consumer<String> warnings) {
        List<StillCordoned> pending = new ArrayList<>();
        for (JournalRecord.CordonPreImage image : RecordedRun.of(journal).cordonsOwed()) {
            int broker = image.nodeId();
            if (brokers.test(broker)) {
                // The request goes to the broker itself, so it would only time out.
                Optional<KafkaException> error = online.contains(broker)
                        ? tryRestore(gateway, image, warnings)
                        : Optional.of(new KafkaException("it is offline" + ThrottleKeeper.OFFLINE_BROKER_REMEDY));
                error.ifPresentOrElse(
                        e -> pending.add(new StillCordoned(
                                "broker " + broker + " is still cordoned: "
                                        + (online.contains(broker) ? AdminErrors.reason(e) : e.getMessage()),
                                e)),
                        () -> journal.append(new JournalRecord.CordonRestored(broker)));
            }
        }
        return pending;
    }

    /** Returns the error if the broker stays cordoned. A cluster that does not support cordons has nothing to restore. */
    private static Optional<KafkaException> tryRestore(
            ClusterGateway gateway, JournalRecord.CordonPreImage image, Consumer<String> warnings) {
        try {
            gateway.cordon(image.nodeId(), image.before(), warnings);
            return Optional.empty();
        } catch (KafkaException e) {
            return Optional.of(e).filter(error -> !meansCordonsAreUnsupported(error));
        }
    }

    /** Whether the controller rejected a reassignment because of a cordon.  */
    static boolean rejected(KafkaException error) {
        return ReplicaIntake.cordonedBrokerIn(error).isPresent();
    }
}
