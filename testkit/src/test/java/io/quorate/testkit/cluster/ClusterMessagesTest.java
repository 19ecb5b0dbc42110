// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

import static io.quorate.architecture.Golden.assertGolden;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.testkit.security.Security;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class ClusterMessagesTest {
    private static TestClusterBuilder builder(String version) {
        return TestCluster.builder().version(version);
    }

    @Test
    void invalidClustersAreRefusedWithEveryReasonAndARemedy() {
        Stream<ThrowingCallable> calls = Stream.of(
                () -> builder("4.3.1").nodes(0),
                () -> builder("4.3.1").brokers(2).spec(),
                () -> builder("3.8.1")
                        .quorum(Quorum.DYNAMIC)
                        .node(NodeSpec.broker(1))
                        .node(NodeSpec.broker(1))
                        .spec(),
                () -> builder("4.3.1")
                        .layout(Layout.ZOOKEEPER)
                        .node(NodeSpec.combined(1))
                        .spec(),
                () -> builder("3.4.1").security(Security.saslScram()).spec(),
                () -> builder("2.8.2").quorum(Quorum.STATIC).spec(),
                () -> builder("3.8.1").spec().failIfCannotAdd(NodeSpec.controller(4)),
                () -> builder("2.8.2").spec().failIfCannotAdd(NodeSpec.controller(4)),
                () -> builder("4.3.1")
                        .backEnd(BackEnd.CONTAINERS)
                        .links()
                        .shared()
                        .quorum(Quorum.DYNAMIC)
                        .property("listeners", "X://:1")
                        .property("camelCase", "1")
                        .jvmArguments("-Da=b c")
                        .start(),
                () -> TestCluster.connect(Map.of("client.id", "x")));

        assertGolden(
                "cluster-refusals",
                calls.map(call -> catchThrowable(call).getMessage()).collect(Collectors.joining("\n\n")));
    }
}
