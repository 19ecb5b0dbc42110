// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.Quorate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/** Starts applications before their broker's name resolves. It needs its own JVM, in which a file replaces DNS. */
final class LateHost {
    private LateHost() {}

    /** Takes a directory, and the address of a broker. */
    public static void main(String[] arguments) throws Exception {
        Path hosts = Files.writeString(Path.of(arguments[0], "hosts"), "127.0.0.1 localhost\n");
        System.setProperty("jdk.net.hosts.file", hosts.toString());
        Security.setProperty("networkaddress.cache.negative.ttl", "2");
        String[] broker = arguments[1].replace("localhost", "127.0.0.1").split("[:,]", -1);
        String address = "kafka.test:" + broker[1];
        Application application = Application.at(
                address,
                "quorate.topics.late-host: {partitions: 1, replication-factor: 1}",
                "quorate.startup.mode: create-missing");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Quorate.connect(address).close());
        assertThat(application.with("quorate.startup.timeout: 500ms").refusal())
                .contains(address, "quorate.startup.timeout");

        FutureTask<Boolean> start = new FutureTask<>(application.with("quorate.startup.timeout: 60s")::starts, true);
        Thread thread = new Thread(start);
        thread.start();
        Application.await(() -> start.isDone() || waitsForHost(thread));
        Files.writeString(hosts, "127.0.0.1 localhost\n" + broker[0] + " kafka.test\n");
        start.get();
    }

    private static boolean waitsForHost(Thread thread) {
        return Stream.of(thread.getStackTrace())
                        .anyMatch(frame -> frame.getMethodName().equals("awaitHost"))
                && thread.getState() == Thread.State.TIMED_WAITING;
    }
}
