// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.neighbours;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.architecture.Child;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.Artifacts;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assertions;

/** Lines flow from a file through Connect, {@link #INPUT}, Flink, {@link #OUTPUT} and Connect to a file. Both write in transactions. */
final class Pipeline implements AutoCloseable {
    static final String INPUT = "lines";
    static final String OUTPUT = "copies";
    static final String FLINK_GROUP = "copy-job";
    static final String SINK_GROUP = "connect-sink";

    private static final String LOGGER = "org.slf4j:slf4j-simple:1.7.36";
    private static final String WORKER = "org.apache.kafka.connect.cli.ConnectDistributed";

    private final TestCluster cluster;
    private final Path directory;
    private final Path source;
    private final Path sink;
    private final Map<String, Child> programs = new HashMap<>();
    private final List<String> written = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> writing;
    private final HttpClient http = HttpClient.newHttpClient();

    Pipeline(TestCluster cluster, Path directory) throws IOException {
        this.cluster = cluster;
        this.directory = directory;
        source = Files.createFile(directory.resolve("source.txt"));
        sink = Files.createFile(directory.resolve("sink.txt"));
        writing = clock.scheduleWithFixedDelay(
                () -> Assertions.assertDoesNotThrow(this::writeLine), 0, 500, TimeUnit.MILLISECONDS);
    }

    void start() throws Exception {
        List<Path> jars = Artifacts.resolve(
                "org.apache.flink:flink-clients:2.2.1",
                "org.apache.flink:flink-streaming-java:2.2.1",
                "org.apache.flink:flink-connector-base:2.2.1",
                "org.apache.flink:flink-connector-kafka:5.0.0-2.2",
                LOGGER);
        launch(
                jars,
                "src/test/resources/neighbours/CopyJob.java",
                cluster.bootstrapServers(),
                FLINK_GROUP,
                INPUT,
                OUTPUT);
        String worker = startWorker();
        configure(worker + "/connectors/source/config", """
                {"connector.class": "FileStreamSource", "file": "%s", "topic": "%s"}""".formatted(source, INPUT));
        configure(worker + "/connectors/sink/config", """
                {"connector.class": "FileStreamSink", "file": "%s", "topics": "%s"}""".formatted(sink, OUTPUT));
    }

    /** A worker checks its internal topics only when it starts. */
    void restartWorker() throws Exception {
        Objects.requireNonNull(programs.get(WORKER)).kill();
        startWorker();
    }

    /** Waits until a new line, and each one before it, has reached the last file. */
    void assertFlowing() throws Exception {
        writeLine();
        List<String> expected = List.copyOf(written);
        Await.until(() -> assertThat(Files.readAllLines(sink)).as("%s", logs()).containsAll(expected));
    }

    /** Stops writing, and returns every line once it has arrived. Connect and Flink keep running. */
    List<String> drain() throws Exception {
        assertThat(writing).isNotDone();
        clock.shutdown();
        assertThat(clock.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        assertFlowing();
        return List.copyOf(written);
    }

    private synchronized void writeLine() throws IOException {
        String line = "line-" + written.size();
        Files.writeString(source, line + "\n", StandardOpenOption.APPEND);
        written.add(line);
    }

    /** Returns the worker's URL. */
    private String startWorker() throws Exception {
        List<Path> jars = Artifacts.resolve(
                "org.apache.kafka:connect-runtime:4.3.1", "org.apache.kafka:connect-file:4.3.1", LOGGER);
        String url;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            url = "http://127.0.0.1:" + free.getLocalPort();
        }
        Path settings = Files.writeString(
                directory.resolve("worker.properties"), """
                bootstrap.servers=%s
                listeners=%s
                group.id=workers
                key.converter=org.apache.kafka.connect.storage.StringConverter
                value.converter=org.apache.kafka.connect.storage.StringConverter
                config.storage.topic=connect-configs
                config.storage.replication.factor=1
                offset.storage.topic=connect-offsets
                offset.storage.replication.factor=1
                offset.storage.partitions=2
                status.storage.topic=connect-status
                status.storage.replication.factor=1
                status.storage.partitions=1
                exactly.once.source.support=enabled
                consumer.isolation.level=read_committed
                consumer.session.timeout.ms=10000
                plugin.discovery=service_load
                offset.flush.interval.ms=2000
                scheduled.rebalance.max.delay.ms=0
                """.formatted(cluster.bootstrapServers(), url));
        launch(jars, WORKER, settings.toString());
        awaitSuccess(HttpRequest.newBuilder(URI.create(url + "/health")));
        return url;
    }

    private void configure(String url, String json) throws Exception {
        awaitSuccess(HttpRequest.newBuilder(URI.create(url))
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(json)));
    }

    /** A worker refuses requests while it starts or rebalances. */
    private void awaitSuccess(HttpRequest.Builder request) throws Exception {
        Await.until(() -> {
            var response = assertThat(http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()))
                    .as("%s", logs())
                    .succeedsWithin(Await.LIMIT)
                    .actual();
            assertThat(response.statusCode())
                    .as("%s%n%s", response.body(), logs())
                    .isBetween(200, 201);
        });
    }

    private void launch(List<Path> jars, String main, String... arguments) throws IOException {
        String classPath = jars.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        // A killed Flink leaves its temporary files behind.
        List<String> program =
                new ArrayList<>(List.of("-Xmx512m", "-Djava.io.tmpdir=" + directory, "-cp", classPath, main));
        program.addAll(List.of(arguments));
        programs.put(main, Child.start(Files.createTempFile(directory, "output", ".txt"), program));
    }

    private String logs() throws IOException {
        StringBuilder logs = new StringBuilder();
        for (var program : programs.entrySet()) {
            logs.append(program.getKey())
                    .append(":\n")
                    .append(program.getValue().output());
        }
        return logs.toString();
    }

    @Override
    public void close() {
        clock.shutdownNow();
        programs.values().forEach(Child::close);
    }
}
