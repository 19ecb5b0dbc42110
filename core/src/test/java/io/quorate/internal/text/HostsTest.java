// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HostsTest {
    /** Kafka hands its hosts to {@link InetAddress}, which parses a literal address without a lookup. */
    @Test
    void agreesWithJavaOnLiteralAddresses() throws IOException {
        Random random = new Random(1);
        List<String> hosts = new ArrayList<>(List.of("127.0.1.1", "0.0.0.0", "::", "[::]", "::1", "[::1]", "1::"));
        for (int i = 0; i < 500; i++) {
            hosts.add(parts(random, 1, "", "0", "12", "127", "128") + "." + parts(random, 3, ".", "0", "1", "127"));
            String last = parts(random, 1, "", "0", "1", "0001", "10", "A");
            String v6 = random.nextBoolean()
                    ? parts(random, 7, ":", "0", "00", "0000", "0", "1") + ":" + last
                    : parts(random, random.nextInt(3), ":", "0", "fe80") + "::" + last;
            hosts.add(random.nextBoolean() ? v6 : "[" + v6 + "]");
        }
        for (String host : hosts) {
            InetAddress address = InetAddress.getByName(host);
            assertThat(Hosts.isLoopback(host)).as(host).isEqualTo(address.isLoopbackAddress());
            assertThat(Hosts.isWildcard(host)).as(host).isEqualTo(address.isAnyLocalAddress());
        }
    }

    @Test
    void mappedAddressesAreIpv4AndZonesAreNotLookedUp() {
        assertThat(List.of("::ffff:127.0.0.1", "[::ffff:7f00:1]", "::1%no-such-interface", "[::1%1]"))
                .allMatch(Hosts::isLoopback);
        assertThat(Hosts.isWildcard("::ffff:0.0.0.0")).isTrue();
    }

    @Test
    void aMalformedAddressIsNotCorrected() {
        assertThat(List.of(
                        "::0::1", ":::1", "127.0.0.256", "127.0.0.1/8", "127.0.0.1%1", "[::1", "[]", "[", "%", ":%]"))
                .noneMatch(Hosts::isLoopbackOrWildcard);
    }

    @Test
    void judgesNamesByTheirText() {
        assertThat(List.of("localhost", "LocalHost", "localhost.localdomain")).allMatch(Hosts::isLoopback);
        assertThat(List.of("", "localhost.example.com", "127.example.com", "${HOST}"))
                .noneMatch(Hosts::isLoopbackOrWildcard);
    }

    @Test
    @Tag("sweep")
    void noOtherClassDefinesLoopbackOrWildcardHosts() throws IOException {
        Pattern definition = Pattern.compile("\"(\\[?::1]?|\\[::]|0\\.0\\.0\\.0)\"|localhost\\||127\\(?\\\\\\\\\\.");
        List<String> definers = new ArrayList<>();
        for (String module : List.of("core", "reassignment", "upgrade")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (definition.matcher(Files.readString(file)).find()) {
                        definers.add(file.getFileName().toString());
                    }
                }
            }
        }
        // ComposeRules has Docker's rule for published ports that overlap, which depends on the address family.
        // GeneratedDefaults asks Hosts, and only writes the address.
        assertThat(definers).containsExactlyInAnyOrder("Hosts.java", "ComposeRules.java", "GeneratedDefaults.java");
    }

    private static String parts(Random random, int count, String separator, String... choices) {
        return random.ints(count, 0, choices.length).mapToObj(i -> choices[i]).collect(Collectors.joining(separator));
    }
}
