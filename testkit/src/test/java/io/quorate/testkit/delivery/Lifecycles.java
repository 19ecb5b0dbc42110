// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Applications that differ in how they start, stop and give up. The third argument is a file or an address. */
@SuppressWarnings("FutureReturnValueIgnored") // the bugs
final class Lifecycles {
    private static final Map<String, Object> COOPERATIVE = Map.of(
            "enable.auto.commit",
            false,
            "heartbeat.interval.ms",
            1_000,
            "partition.assignment.strategy",
            CooperativeStickyAssignor.class.getName());

    private Lifecycles() {}

    /** Leaves its batch on SIGTERM, and commits the consumer's position. The twin finishes the batch. Both lock a file. */
    public static final class CommitAtShutdown {
        private CommitAtShutdown() {}

        public static void main(String[] args) throws Exception {
            Shop shop = Shop.of(args);
            AtomicBoolean stopping = new AtomicBoolean();
            CompletableFuture<Boolean> stopped = new CompletableFuture<>();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                stopping.set(true);
                stopped.join();
            }));
            try (FileChannel file = FileChannel.open(Path.of(args[2]), StandardOpenOption.APPEND)) {
                if (file.tryLock() == null) {
                    append(args[2], "locked");
                    throw new IOException("The file is in use");
                }
                Producer<String, String> producer = shop.producer(Map.of());
                Consumer<String, String> consumer = shop.consumer(Shop.MANUAL_COMMIT);
                while (!stopping.get()) {
                    for (ConsumerRecord<String, String> order : consumer.poll(Shop.POLL)) {
                        if (stopping.get() && !shop.corrected()) {
                            break;
                        }
                        producer.send(shop.event(order)).get();
                        Shop.pause(10);
                    }
                    Shop.commit(consumer);
                }
                consumer.close();
            } finally {
                stopped.complete(true);
            }
        }
    }

    /** Holds each order for a second, and empties its queue when some partitions are revoked. The twin drops only their orders. */
    public static final class ClearOnRevocation {
        private ClearOnRevocation() {}

        public static void main(String[] args) {
            Shop shop = Shop.of(args);
            Producer<String, String> producer = shop.producer(Map.of());
            Consumer<String, String> consumer = shop.consumer(COOPERATIVE);
            List<ConsumerRecord<String, String>> queue = new ArrayList<>();
            consumer.subscribe(List.of(shop.input()), new ConsumerRebalanceListener() {
                @Override
                public void onPartitionsRevoked(Collection<TopicPartition> gone) {
                    queue.removeIf(order -> !shop.corrected() || gone.contains(partition(order)));
                }

                @Override
                public void onPartitionsAssigned(Collection<TopicPartition> added) {}
            });
            Shop.retry(() -> {
                while (true) {
                    consumer.poll(Duration.ofMillis(200)).forEach(queue::add);
                    var due = queue.stream()
                            .takeWhile(order -> order.timestamp() < System.currentTimeMillis() - 1_000)
                            .toList();
                    Shop.publish(producer, due.stream().map(shop::event).toList());
                    queue.subList(0, due.size()).clear();
                    Map<TopicPartition, OffsetAndMetadata> done = new HashMap<>();
                    due.forEach(order -> done.put(partition(order), new OffsetAndMetadata(order.offset() + 1)));
                    consumer.commitSync(done);
                }
            });
        }

        private static TopicPartition partition(ConsumerRecord<?, ?> order) {
            return new TopicPartition(order.topic(), order.partition());
        }
    }

    /** Pauses for good when some partitions are revoked. The twin resumes after 15 seconds. */
    public static final class PauseOnRevocation {
        private PauseOnRevocation() {}

        public static void main(String[] args) {
            Shop shop = Shop.of(args);
            Consumer<String, String> consumer = shop.consumer(COOPERATIVE);
            AtomicLong resumeAt = new AtomicLong();
            consumer.subscribe(List.of(shop.input()), new ConsumerRebalanceListener() {
                @Override
                public void onPartitionsRevoked(Collection<TopicPartition> gone) {
                    resumeAt.set(shop.corrected() ? System.currentTimeMillis() + 15_000 : Long.MAX_VALUE);
                }

                @Override
                public void onPartitionsLost(Collection<TopicPartition> gone) {}

                @Override
                public void onPartitionsAssigned(Collection<TopicPartition> added) {}
            });
            Producer<String, String> producer = shop.producer(Map.of());
            while (true) {
                if (System.currentTimeMillis() < resumeAt.get()) {
                    consumer.pause(consumer.assignment());
                } else {
                    consumer.resume(consumer.assignment());
                }
                Shop.publish(
                        producer,
                        Shop.list(consumer.poll(Shop.POLL)).stream()
                                .map(shop::event)
                                .toList());
                Shop.commit(consumer);
            }
        }
    }

    /** Correct: it joins the group, but works only once it has the lock on its file. */
    public static final class Standby {
        private Standby() {}

        public static void main(String[] args) throws Exception {
            Shop shop = Shop.of(args);
            Producer<String, String> producer = shop.producer(Map.of());
            AtomicBoolean active = new AtomicBoolean();
            try (FileChannel file = FileChannel.open(Path.of(args[2]), StandardOpenOption.APPEND)) {
                shop.consume(COOPERATIVE, records -> {
                    if (!active.getAndSet(true)) {
                        file.lock();
                    }
                    Shop.publish(
                            producer,
                            Shop.list(records).stream().map(shop::event).toList());
                });
            }
        }
    }

    /** Repeats a failed send after 20 seconds, and goes on with other orders meanwhile. */
    public static final class LateRetry {
        private LateRetry() {}

        public static void main(String[] args) throws Exception {
            Shop shop = Shop.of(args);
            Producer<String, String> producer = shop.producer(Map.of());
            Executor later = CompletableFuture.delayedExecutor(20, TimeUnit.SECONDS);
            shop.consume(Shop.MANUAL_COMMIT, records -> {
                for (ConsumerRecord<String, String> order : records) {
                    producer.send(shop.event(order), (written, failure) -> {
                        if (failure != null) {
                            later.execute(() -> Shop.publish(producer, List.of(shop.event(order))));
                        }
                    });
                }
            });
        }
    }

    /** Fails with a stack trace as long as a framework's. */
    public static final class FailedStart {
        private FailedStart() {}

        public static void main(String[] args) {
            start(200);
        }

        private static void start(int depth) {
            if (depth > 0) {
                start(depth - 1);
            }
            throw new IllegalStateException("shop.url is not set");
        }
    }

    /** Halts at the first failed send, but commits without waiting for the answers. The twin flushes first. */
    public static final class CommitWithoutFlush {
        private CommitWithoutFlush() {}

        public static void main(String[] args) throws Exception {
            Shop shop = Shop.of(args);
            Producer<String, String> producer = shop.producer(Map.of());
            shop.consume(Shop.AUTO_COMMIT, records -> {
                records.forEach(order -> producer.send(shop.event(order), (written, failure) -> {
                    if (failure != null) {
                        Runtime.getRuntime().halt(1);
                    }
                }));
                if (shop.corrected()) {
                    producer.flush();
                }
            });
        }
    }

    /** Waits for every send and exits if one fails, but has marked the order as done by then. */
    public static final class MarkBeforeSend {
        private MarkBeforeSend() {}

        public static void main(String[] args) throws Exception {
            Shop shop = Shop.of(args);
            Set<String> done = new HashSet<>(Files.readAllLines(Path.of(args[2])));
            Producer<String, String> producer = shop.producer(Map.of());
            shop.consume(Shop.MANUAL_COMMIT, records -> {
                for (ConsumerRecord<String, String> order : records) {
                    if (done.add(order.value())) {
                        append(args[2], order.value());
                        producer.send(shop.event(order)).get();
                    }
                }
            });
        }
    }

    /** Correct: an order that cannot be stored or sent becomes a dead letter. */
    public static final class DeadLetters {
        private DeadLetters() {}

        public static void main(String[] args) throws Exception {
            Shop shop = Shop.of(args);
            Producer<String, String> producer = shop.producer(Map.of());
            shop.consume(Shop.MANUAL_COMMIT, records -> {
                for (ConsumerRecord<String, String> order : records) {
                    try {
                        append(args[2], order.value());
                        producer.send(shop.event(order)).get();
                    } catch (IOException | ExecutionException e) {
                        producer.send(new ProducerRecord<>(shop.name() + "-dlt", order.key(), order.value()))
                                .get();
                    }
                }
            });
        }
    }

    /** Correct: at an error it closes its consumer without a commit, and waits for its liveness probe. */
    public static final class StopOnError {
        private StopOnError() {}

        public static void main(String[] args) {
            Shop shop = Shop.of(args);
            Producer<String, String> producer = shop.producer(Map.of());
            try {
                shop.consume(Shop.MANUAL_COMMIT, records -> {
                    List<Future<?>> sent = new ArrayList<>();
                    for (ConsumerRecord<String, String> order : records) {
                        append(args[2], order.value());
                        sent.add(producer.send(shop.event(order)));
                    }
                    for (Future<?> one : sent) {
                        one.get();
                    }
                });
            } catch (Exception e) {
                Shop.log(e);
                Shop.pause(600_000);
            }
        }
    }

    /** Correct: it has a fixed {@code group.instance.id}, and its process stays when it is fenced. */
    public static final class StaticMember {
        private StaticMember() {}

        public static void main(String[] args) throws Exception {
            Shop shop = Shop.of(args);
            Producer<String, String> producer = shop.producer(Map.of());
            try {
                shop.consume(
                        Map.of("enable.auto.commit", false, "group.instance.id", "shop"),
                        records -> Shop.publish(
                                producer,
                                Shop.list(records).stream().map(shop::event).toList()));
            } catch (KafkaException e) {
                Shop.log(e);
                Shop.pause(600_000);
            }
        }
    }

    /** Copies at least once, in a streams group. */
    public static final class StreamsProtocol {
        private StreamsProtocol() {}

        public static void main(String[] args) {
            var config = StreamsCopy.config(args[0], Path.of(args[1]));
            config.put("bootstrap.servers", System.getProperty("bootstrap.servers"));
            config.put("group.protocol", "streams");
            config.remove("processing.guarantee");
            config.remove("session.timeout.ms");
            Runtime.getRuntime().addShutdownHook(new Thread(StreamsCopy.start(config)::close));
        }
    }

    /** Has a second producer, with the address in its file, and goes on without it if that cannot be created. */
    public static final class Auditor {
        private Auditor() {}

        public static void main(String[] args) throws Exception {
            try {
                Shop.of(args).producer(Map.of("bootstrap.servers", Files.readString(Path.of(args[2]))));
            } catch (KafkaException e) {
                Shop.log(e);
            }
            Processors.Forwarder.main(args);
        }
    }

    /** Correct: it leaves the replication of its output topic to the brokers. */
    public static final class TopicCreator {
        private TopicCreator() {}

        public static void main(String[] args) throws Exception {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", System.getProperty("bootstrap.servers")))) {
                admin.createTopics(List.of(new NewTopic(args[0] + "-events", Optional.of(1), Optional.empty())))
                        .all()
                        .get();
            }
            Processors.Forwarder.main(args);
        }
    }

    /** A file stands for a table. It is down while it does not exist. */
    private static void append(String file, String row) throws IOException {
        Files.writeString(Path.of(file), row + "\n", StandardOpenOption.APPEND);
    }
}
