// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.health.monitor.HealthMonitor;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.poll.Poller;
import io.quorate.testkit.distribution.Artifacts;
import io.quorate.time.Time;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What Quorate does to the log of an application, and with the application's versions of libraries. Each runs in its own JVM. */
class HostLibrariesIT {
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @Test
    @Tag("full")
    void aMonitorLogsLittleInAnOutage() throws Exception {
        Examples.Ended ended = Examples.run(CLASS_PATH, Outage.class);

        assertThat(ended.exitCode()).as(ended.out()).isZero();
        List<String> lines = ended.out().lines().toList();
        assertThat(ended.out()).contains("AdminClientConfig values");
        // Most of them list the client's settings.
        assertThat(lines).hasSizeLessThan(300);
        assertThat(lines.subList(lines.indexOf("polled"), lines.size()))
                .noneMatch(line -> line.contains("org.apache.kafka"));
    }

    @Test
    void theOldestVersionsWork() throws Exception {
        assertThat(with("2.15.0", "1.6.0"))
                .containsSubsequence("ok", JsonWriter.lines(Uses.DOCUMENT), "ok", "ok")
                .doesNotContain("Unsupported");
    }

    @Test
    void olderVersionsAreToldTheMinimum() throws Exception {
        String jackson = "jackson-core: the version on the class path is too old, and 2.15 or later";

        assertThat(with("2.14.3", "1.5.0")).containsSubsequence(jackson, "ok", "resilience4j-core", "1.6 or later");
    }

    private static String with(String jackson, String resilience4j) throws Exception {
        List<Path> old = Artifacts.resolve(
                "com.fasterxml.jackson.core:jackson-core:" + jackson,
                "io.github.resilience4j:resilience4j-retry:" + resilience4j,
                "io.github.resilience4j:resilience4j-circuitbreaker:" + resilience4j);
        String classPath = Stream.concat(
                        Stream.of(CLASS_PATH.split(File.pathSeparator))
                                .filter(jar -> !jar.contains("jackson-core") && !jar.contains("resilience4j")),
                        old.stream().map(Path::toString))
                .collect(Collectors.joining(File.pathSeparator));
        return Examples.run(classPath, Uses.class).out();
    }

    /** Monitors a port of its own, which refuses connections. */
    private static void monitor(Duration callTimeout, int polls) throws IOException {
        try (Socket reserved = new Socket()) {
            reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            try (HealthMonitor monitor = HealthMonitor.builder(
                            Map.of("bootstrap.servers", "127.0.0.1:" + reserved.getLocalPort()))
                    .callTimeout(callTimeout)
                    .pollInterval(Duration.ofMillis(200))
                    .start()) {
                for (int poll = 1; poll <= polls; poll++) {
                    int due = poll;
                    Poller.every(Duration.ofMillis(20), Time.system())
                            .timeout(Duration.ofMinutes(1))
                            .until("a poll", monitor::counters, counters -> counters.looks() >= due);
                    System.out.println("polled");
                }
            }
        }
    }

    static final class Outage {
        private Outage() {}

        public static void main(String[] args) throws Exception {
            System.setProperty("org.slf4j.simpleLogger.logFile", "System.out");
            System.setProperty("org.slf4j.simpleLogger.log.org.apache.kafka", "info");
            monitor(Duration.ofSeconds(10), 10);
        }
    }

    static final class Uses {
        static final Object DOCUMENT = Map.of("a", List.of(List.of(), Map.of(), 1));

        private Uses() {}

        public static void main(String[] args) throws Exception {
            attempt(() -> JsonTree.parserFactoryBuilder().build());
            attempt(() -> System.out.print(JsonWriter.lines(DOCUMENT)));
            attempt(() -> monitor(Duration.ofMillis(200), 1));
        }

        private static void attempt(Use use) throws Exception {
            try {
                use.run();
                System.out.println("ok");
            } catch (LinkageError e) {
                System.out.println(e.getMessage());
            }
        }

        private interface Use {
            void run() throws Exception;
        }
    }
}
