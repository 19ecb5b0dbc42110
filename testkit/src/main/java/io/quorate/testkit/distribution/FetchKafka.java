// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.distribution;

import java.util.List;

/**
 * Downloads the jars of Kafka releases, so that tests need no network later. Run it, for example, before an offline build or when building
 * a CI image. The same settings apply as for {@link KafkaDistribution#of}.
 *
 * <pre>{@code
 * mvn test-compile exec:java -Dexec.classpathScope=test \
 *     -Dexec.mainClass=io.quorate.testkit.distribution.FetchKafka
 * }</pre>
 *
 * <p>This command fetches the default release. For other releases, repeat it with {@code -Dexec.args="4.3.1 3.9.2"}.
 */
public final class FetchKafka {
    private FetchKafka() {}

    /**
     * Fetches releases, and prints the location of each.
     *
     * @param versions the releases, such as {@code 3.9.2}. The default is {@value KafkaDistribution#CURRENT}
     * @throws DistributionException if a release cannot be fetched
     */
    public static void main(String... versions) {
        for (String version : versions.length == 0 ? new String[] {KafkaDistribution.CURRENT} : versions) {
            List<?> jars = KafkaDistribution.of(version).jars();
            System.out.println("Kafka " + version + ": " + jars.size() + " jars, the first is " + jars.get(0));
        }
    }
}
