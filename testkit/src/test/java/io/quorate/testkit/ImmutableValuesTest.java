// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit;

import io.quorate.architecture.ImmutableValues;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.fault.FaultScheduleBuilder;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.testkit.load.WorkloadBuilder;
import io.quorate.testkit.security.Security;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

class ImmutableValuesTest extends ImmutableValues {
    @Override
    protected List<Object> samples() {
        return List.of(
                KafkaDistribution.of(KafkaDistribution.CURRENT),
                NodeSpec.combined(1),
                NodeSpec.broker(2),
                Security.tls(),
                ProducerSpec.idempotent("a"),
                ProducerSpec.idempotent("b"));
    }

    @Override
    protected Map<Class<?>, Supplier<Object>> recipes() {
        return Map.of(
                WorkloadBuilder.class,
                () -> Workload.builder(Map.of("bootstrap.servers", "localhost:1"))
                        .topics("first")
                        .producer(ProducerSpec.idempotent("first")));
    }

    @Override
    protected Map<Class<?>, String> results() {
        return Map.of(
                TestClusterBuilder.class, "spec", WorkloadBuilder.class, "spec", FaultScheduleBuilder.class, "steps");
    }
}
