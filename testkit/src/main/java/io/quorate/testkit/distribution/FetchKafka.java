// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.distribution;

import java.util.List;

/**
 * Fetches the jars of Kafka releases, so that tests need no network later: before a build goes offline, or when an image for CI is
 * made. The same settings count as for {@link KafkaDistribution#of}.
 *
 * <pre>{@code
 * mvn test-compile exec:java -Dexec.classpathScope=test \
 *     -Dexec.mainClass=io.quorate.testkit.distribution.FetchKafka
 * }</pre>
 *
 * <p>That fetches the default release. For others, repeat it with {@code -Dexec.args="4.3.1 3.9.2"}.
 */
public final class FetchKafka {
    private FetchKafka() {}

    /**
     * Fetches releases, and prints where each of them is.
     *
     * @param versions releases, such as {@code 3.9.2}; if there are none, {@value KafkaDistribution#CURRENT}
     * @throws DistributionException if one cannot be had
     */
    public static void main(String... versions) {
        for (String version : versions.length == 0 ? new String[] {KafkaDistribution.CURRENT} : versions) {
            List<?> jars = KafkaDistribution.of(version).jars();
            System.out.println("Kafka " + version + ": " + jars.size() + " jars, the first is " + jars.get(0));
        }
    }
}
