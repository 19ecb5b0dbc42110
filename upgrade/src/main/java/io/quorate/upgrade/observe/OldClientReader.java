// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.observe;

import io.quorate.cluster.Observed;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;

/**
 * Finds the clients whose request versions Kafka 4.0 no longer supports (KIP-896). Brokers from 3.7 on count those requests by the software
 * name and version that clients report from 2.4 on (KIP-511). {@link HostReader} uses it.
 */
final class OldClientReader {
    private static final String REQUESTS = "kafka.network:type=RequestMetrics,name=DeprecatedRequestsPerSec,*";
    private static final String NAMELESS = "unknown";

    private final BrokerLifecycle lifecycle;

    OldClientReader(BrokerLifecycle lifecycle) {
        this.lifecycle = lifecycle;
    }

    /** A sentence for each client and kind of request, the most frequent first. */
    Observed<List<String>> read(int node) {
        Observed<Map<String, Double>> counted = lifecycle.metrics(node, REQUESTS, "Count");
        return counted.value()
                .map(requests -> Observed.present(sentences(requests)))
                .orElseGet(() -> Observed.unavailable(counted.gaps().getFirst()));
    }

    static List<String> sentences(Map<String, Double> requests) {
        return requests.entrySet().stream()
                .filter(request -> request.getValue() > 0)
                .sorted(Map.Entry.<String, Double>comparingByValue(Comparator.reverseOrder())
                        .thenComparing(Map.Entry.comparingByKey()))
                .map(request -> sentence(request.getKey(), request.getValue().longValue()))
                .toList();
    }

    private static String sentence(String name, long count) {
        try {
            ObjectName tags = new ObjectName(name);
            String client = tags.getKeyProperty("clientSoftwareName");
            String who = client == null || client.equals(NAMELESS)
                    ? "an unidentified client"
                    : client + " " + tags.getKeyProperty("clientSoftwareVersion");
            return who + " sent " + tags.getKeyProperty("request") + " requests of version "
                    + tags.getKeyProperty("version") + " (" + count + ")";
        } catch (MalformedObjectNameException _) {
            return count + " requests: " + name;
        }
    }
}
