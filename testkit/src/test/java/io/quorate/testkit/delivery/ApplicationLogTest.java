// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.cluster.TestCluster;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApplicationLogTest {
    private static final String FRAME = "\tat shop.Shop.start(Shop.java:1) ~[classes/:na]\n";
    private static final String CAUSE = "Caused by: java.net.BindException: Address already in use\n";
    private static final String TRACE =
            "shop.StartException: no server\n" + FRAME.repeat(200) + CAUSE + FRAME.repeat(200);

    private final List<String> calls = new ArrayList<>();
    private final Path files;

    ApplicationLogTest(@TempDir Path files) {
        this.files = files;
    }

    @Test
    void theTailHasOneFrameOfEachException() throws IOException {
        assertThat(log(TRACE + "\t... 9 more\n").tail())
                .isEqualTo(("shop.StartException: no server\n" + FRAME + CAUSE + FRAME).indent(4));
    }

    @Test
    void aLongShutdownInAnotherEncodingDoesNotHideTheCause() throws IOException {
        assertThat(log(TRACE + "INFO closing the café\n".repeat(1_000)).tail())
                .startsWith(CAUSE.indent(4))
                .hasSizeLessThan(10_000);
    }

    @Test
    void theWholeLogIsKeptOnceWithTheFilesOfTheCluster() throws IOException {
        Path ofCluster = Files.createDirectory(files.resolve("cluster"));
        ApplicationLog log = log(TRACE);

        assertThat(named(log.keep())).hasParent(ofCluster).hasContent(TRACE).isEqualTo(named(log.keep()));
        assertThat(calls).contains("keepFiles");
    }

    @Test
    void theLogIsKeptAfterTheClusterIsClosed() throws IOException {
        Path kept = named(log(TRACE).keep());

        assertThat(kept).hasContent(TRACE);
        Files.delete(kept);
    }

    static Path named(@Nullable String failure) {
        assertThat(failure).contains("log is kept in ");
        return Path.of(String.valueOf(failure).split("log is kept in ", -1)[1]);
    }

    private ApplicationLog log(String text) throws IOException {
        TestCluster cluster = (TestCluster) Proxy.newProxyInstance(
                TestCluster.class.getClassLoader(), new Class<?>[] {TestCluster.class}, (proxy, method, values) -> {
                    calls.add(method.getName());
                    return method.getName().equals("directory") ? files.resolve("cluster") : true;
                });
        return new ApplicationLog(cluster, Files.writeString(files.resolve("log"), text, ISO_8859_1));
    }
}
