// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/** A JVM that starts much faster than Kafka. Its arguments are {@code kafka.Kafka} and a configuration file. */
final class StandInKafka {
    private StandInKafka() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Properties settings = new Properties();
        try (InputStream file = Files.newInputStream(Path.of(arguments[1]))) {
            settings.load(file);
        }
        if (settings.containsKey("crash")) {
            System.exit(1);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(StandInKafka::shutDown));
        System.out.println("started with ".concat(settings.toString()));
        Thread.currentThread().join();
    }

    /** Takes a while, so that a stop that does not wait loses the line. */
    private static void shutDown() {
        try {
            Thread.sleep(1000);
            System.out.println("controlled shutdown");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
