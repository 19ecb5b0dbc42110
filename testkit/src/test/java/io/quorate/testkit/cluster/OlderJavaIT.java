// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.testkit.cluster.internal.spec.NodeJava;
import io.quorate.testkit.distribution.KafkaRelease;
import io.quorate.testkit.security.Security;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class OlderJavaIT {
    private static final KafkaRelease OLD = KafkaRelease.of("3.7.2");

    @Test
    void aReleaseWithoutSaslOnANewJavaRunsOnAnOlderOne() throws Exception {
        NodeJava older = NodeJava.current().orInstalledOneWithSaslFor(List.of(OLD));
        assumeTrue(older.feature() < 24, "No Java 17 to 23 is installed beside that of this test or in /usr/lib/jvm");

        for (TestClusterBuilder builder : List.of(withSasl(), withSasl().javaHome(older.home()))) {
            try (TestCluster cluster = builder.start()) {
                assertThat(cluster.admin().listTopics().names().get()).isEmpty();
                String command = ProcessHandle.of(cluster.node(1).pid().orElseThrow())
                        .flatMap(process -> process.info().command())
                        .orElseThrow();
                assertThat(Path.of(command).toRealPath())
                        .isEqualTo(older.executable().toRealPath());
            }
        }
    }

    @Test
    void aJavaThatWasNamedIsNotReplaced() {
        assertThatThrownBy(withSasl().javaHome(NodeJava.current().home())::start)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Kafka 3.7.2 does not support SASL on Java")
                .hasMessageContaining("javaHome");
    }

    private static TestClusterBuilder withSasl() {
        return TestCluster.builder().version(OLD.toString()).nodes(1).security(Security.saslScram());
    }
}
