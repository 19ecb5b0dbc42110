// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The logs are those of real brokers that could not start, as the script of docs/upgrades prints them. */
class ServerLogTest {
    private static final Path LOGS = Path.of("src/test/resources/io/quorate/upgrade/internal/roll");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2.8.2-setting   | Exiting Kafka due to fatal exception: ConfigException: Invalid value 0 for configuration num.io.threads: Value must be at least 1
            2.8.2-zookeeper | Fatal error during KafkaServer startup. Prepare to shutdown: ZooKeeperClientTimeoutException: Timed out waiting for connection while in state: CONNECTING
            3.9.2-setting   | Exiting Kafka due to fatal exception: ConfigException: Invalid value 0 for configuration num.io.threads: Value must be at least 1
            3.9.2-port      | [BrokerServer id=1] Received a fatal error while waiting for all of the SocketServer Acceptors to be started: KafkaException: Socket server failed to bind to 127.0.0.1:10513: Address already in use.
            4.4.0-segment   | Encountered fatal fault: Error starting LogManager: ConfigException: Invalid value 1000000 for configuration segment.bytes: Value must be at least 1048576
            4.4.0-metadata  | Encountered fatal fault: exception while completing controller activation: IllegalArgumentException: No MetadataVersion with feature level 4. Valid feature levels are from 7 to 34.
            """)
    void saysWhyABrokerEnded(String log, String cause) throws IOException {
        assertThat(ServerLog.findCause(Files.readAllLines(LOGS.resolve(log + ".log"))))
                .contains(cause);
    }

    @Test
    void doesNotBlameAnEarlierProcess() throws IOException {
        List<String> earlier = Files.readAllLines(LOGS.resolve("2.8.2-setting.log"));
        List<String> later = Files.readAllLines(LOGS.resolve("4.4.0-segment.log"));

        assertThat(ServerLog.findCause(
                        Stream.concat(earlier.stream(), later.stream()).toList()))
                .hasValueSatisfying(cause -> assertThat(cause).contains("segment.bytes"));
        assertThat(ServerLog.findCause(
                        Stream.concat(earlier.stream(), later.stream().limit(1)).toList()))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-12-21 14:00:00.000 [main] ERROR kafka.Kafka$ - Exiting Kafka due to fatal exception | Exiting Kafka due to fatal exception
            2026-12-21 14:00:00.000 FATAL [main] kafka.log.LogManager - All log dirs have failed      | All log dirs have failed
            Terminating due to java.lang.OutOfMemoryError: Java heap space                            | Terminating due to java.lang.OutOfMemoryError: Java heap space
            """)
    void readsOtherLayoutsAndTheJvm(String line, String cause) {
        String warning = "2026-12-21 14:00:00.000 [main] WARN a.B - ERROR is no level here";
        assertThat(ServerLog.findCause(List.of(line, warning))).contains(cause);
    }

    @Test
    void namesTheRootWhenKafkaDoesNot() {
        assertThat(ServerLog.findCause(List.of(
                        "[2026-12-21 14:00:00,000] ERROR Error while writing (kafka.log.UnifiedLog)",
                        "org.apache.kafka.common.errors.KafkaStorageException: Error while writing to t-0",
                        "\tat kafka.log.UnifiedLog.append(UnifiedLog.scala:1)",
                        "Caused by: java.io.IOException: No space left on device",
                        "[2026-12-21 14:00:00,000] WARN later (a.B)",
                        "java.lang.IllegalStateException: of another line")))
                .contains("Error while writing: KafkaStorageException: Error while writing to t-0,"
                        + " caused by IOException: No space left on device");
        assertThat(
                        ServerLog.findCause(
                                List.of(
                                        "Error: LinkageError occurred while loading main class kafka.Kafka",
                                        "\tjava.lang.UnsupportedClassVersionError: kafka/Kafka has been compiled by a more recent version")))
                .hasValueSatisfying(cause -> assertThat(cause).contains("more recent version"));
    }
}
