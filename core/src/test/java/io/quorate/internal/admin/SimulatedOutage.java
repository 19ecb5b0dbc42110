// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.time.Duration.ofMinutes;

import io.quorate.time.Time;
import io.quorate.time.internal.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.TimeoutException;

/** Brokers without ZooKeeper, and their clock. The probe's rounds run on the caller's thread, so time passes only as that sleeps. */
final class SimulatedOutage implements ZooKeeperProbe.Cluster, Time {
    static final Duration NEVER = Duration.ofDays(1000);

    final List<Probe> probes = new ArrayList<>();
    int brokerCount = 1;
    Duration end = NEVER;
    /** How long the connection of a probe lasts. */
    Duration idle = ofMinutes(10);
    /** The number of first probes whose connections are dropped without notice. */
    int dropped;

    Predicate<Node> stopped = broker -> false;
    Predicate<Node> frozen = broker -> false;
    Supplier<Set<String>> topics = Set::of;
    Runnable meanwhile = () -> {};
    private final ManualTime clock = ManualTime.startingAt(Instant.EPOCH);

    record Probe(int broker, Duration at, ZooKeeperProbe.Request request, CompletableFuture<Boolean> response) {}

    ZooKeeperProbe newProbe() {
        return new ZooKeeperProbe(this, this, Runnable::run);
    }

    Duration elapsed() {
        return Duration.ofNanos(nanos());
    }

    boolean isPast(Duration moment) {
        return elapsed().compareTo(moment) >= 0;
    }

    @Override
    public Instant now() {
        return clock.now();
    }

    @Override
    public long nanos() {
        return clock.nanos();
    }

    @Override
    public void sleep(Duration duration) {
        clock.advance(duration);
        if (isPast(Duration.ofDays(5))) {
            throw new IllegalStateException("The client is locked out.");
        }
        if (probes.size() > dropped) {
            Probe last = probes.getLast();
            if (isPast(end)) {
                last.response().complete(true);
            } else if (!last.response().isDone() && isPast(last.at().plus(idle))) {
                last.response().completeExceptionally(new TimeoutException("disconnected"));
            }
        }
        meanwhile.run();
    }

    @Override
    public Set<Node> brokers() {
        return IntStream.rangeClosed(1, brokerCount)
                .mapToObj(id -> new Node(id, "localhost", id))
                .collect(Collectors.toSet());
    }

    @Override
    public Set<String> topics() {
        return topics.get();
    }

    @Override
    public Optional<Node> firstWithZooKeeper(Collection<Node> candidates) {
        Optional<Node> first = candidates.stream().filter(this::isUp).min(Comparator.comparingInt(Node::id));
        if (first.isEmpty() && !candidates.isEmpty()) {
            throw new TimeoutException("no broker responds");
        }
        return first;
    }

    @Override
    public boolean isUp(Node broker) {
        return !stopped.test(broker) && !frozen.test(broker);
    }

    @Override
    public boolean isStopped(Node broker) {
        return stopped.test(broker);
    }

    @Override
    public CompletableFuture<?> send(Node broker, ZooKeeperProbe.Request request) {
        Probe probe = new Probe(broker.id(), elapsed(), request, new CompletableFuture<>());
        probes.add(probe);
        return probe.response();
    }

    @Override
    public void disconnect() {}
}
