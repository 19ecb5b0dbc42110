// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Parses the output of a metrics command, in the format of Kafka's {@code JmxTool}: {@code name:attribute=value}. The MBean's name contains
 * colons and equals signs too, so each line is split from its end. {@link CommandLifecycle} uses it.
 */
final class MetricLines {
    private MetricLines() {}

    static Map<String, Double> read(List<String> lines, String attribute) {
        Map<String, Double> values = new TreeMap<>();
        String end = ":" + attribute;
        for (String line : lines) {
            int equals = line.lastIndexOf('=');
            String name = equals < 0 ? "" : line.substring(0, equals).strip();
            if (name.endsWith(end)) {
                values.put(
                        name.substring(0, name.length() - end.length()),
                        Double.valueOf(line.substring(equals + 1).strip()));
            }
        }
        return values;
    }
}
