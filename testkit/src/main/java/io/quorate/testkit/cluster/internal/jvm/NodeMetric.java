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
 * Numbers of MBeans, told in a file. The question is a line with a name or a pattern of MBeans, their attribute and the file, parted
 * by tabs; the answer has a line for each, with the number and the name. It is given in the node, with nothing but the JDK.
 */
final class NodeMetric {
    private NodeMetric() {}

    /** Never fails, as the life line has to continue. */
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
            return ""; // there is none, or not any more
        }
        return lines.toString();
    }

    /** Reads an answer, once. */
    static SortedMap<String, Double> read(Path answer) throws IOException {
        SortedMap<String, Double> values = new TreeMap<>();
        for (String line : Files.readAllLines(answer, UTF_8)) {
            String[] parts = line.split("\t", 2);
            values.put(parts[1], Double.valueOf(parts[0]));
        }
        FileDeletion.tryDelete(answer);
        return values;
    }
}
