// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.internal.FileDeletion;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/**
 * Passes MBean values from a node to the test's JVM without a JMX port. The request is a line on the node's standard input with three
 * tab-separated fields: an MBean name or pattern, the attribute, and the response file. The response has one line per MBean, with the value
 * and the name. {@link #answer} runs in the node, and {@link #readAndDelete} in the test's JVM.
 */
final class NodeMetric {
    private NodeMetric() {}

    /** Writes the response file. A failed write is only printed, because the calling thread must keep watching for the parent's exit. */
    static void answer(String asked) {
        String[] parts = asked.split("\t", 3);
        Path answer = Path.of(parts[2]);
        Path draft = Path.of(answer + ".draft");
        try {
            Files.writeString(draft, values(parts[0], parts[1]), UTF_8);
            Files.move(draft, answer, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            System.err.println("Cannot answer the metrics request " + asked + ": " + e);
        }
    }

    private static String values(String pattern, String attribute) {
        StringBuilder lines = new StringBuilder();
        try {
            MBeanServer server = ManagementFactory.getPlatformMBeanServer();
            for (ObjectName name : server.queryNames(new ObjectName(pattern), null)) {
                if (server.getAttribute(name, attribute) instanceof Number value) {
                    lines.append(value).append('\t').append(name).append('\n');
                }
            }
        } catch (JMException | RuntimeException e) {
            return ""; // no such MBean or attribute, or it was just unregistered
        }
        return lines.toString();
    }

    /** Reads a response file, and deletes it. */
    static SortedMap<String, Double> readAndDelete(Path answer) throws IOException {
        SortedMap<String, Double> values = new TreeMap<>();
        for (String line : Files.readAllLines(answer, UTF_8)) {
            String[] parts = line.split("\t", 2);
            values.put(parts[1], Double.valueOf(parts[0]));
        }
        FileDeletion.tryDelete(answer);
        return values;
    }
}
