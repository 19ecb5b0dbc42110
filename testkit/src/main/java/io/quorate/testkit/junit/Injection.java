// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.load.Workload;
import io.quorate.testkit.load.WorkloadBuilder;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.junit.jupiter.api.extension.ParameterContext;

/** Creates the value for one kind of test parameter. {@link KafkaTestExtension} finds the injection for a parameter with {@link #of}. */
@FunctionalInterface
interface Injection {
    /** The injections by parameter type. The type must match exactly, because another extension may provide a subtype. */
    Map<Class<?>, Injection> BY_TYPE = Map.of(
            TestCluster.class, InjectionPoint::cluster,
            Admin.class, point -> point.cluster().admin(),
            Producer.class, InjectedClients::producer,
            KafkaProducer.class, InjectedClients::producer,
            Consumer.class, InjectedClients::consumer,
            KafkaConsumer.class, InjectedClients::consumer,
            Workload.class, InjectedWorkload::startWorkload,
            WorkloadBuilder.class, InjectedWorkload::builder,
            Faults.class, Injection::faults);

    Object inject(InjectionPoint point);

    /** Creates a {@link Faults} whose faults are undone when the test ends, or before the cluster closes if that happens first. */
    private static Object faults(InjectionPoint point) {
        Faults faults = Faults.on(point.cluster());
        return point.closedAfterwards(faults, faults::close);
    }

    static Optional<Injection> of(ParameterContext parameter) {
        Class<?> type = parameter.getParameter().getType();
        if (type == String.class) {
            return parameter.isAnnotated(KafkaTopic.class)
                    ? Optional.of(InjectedTopic::createFromAnnotation)
                    : Optional.empty();
        }
        return Optional.ofNullable(BY_TYPE.get(type));
    }
}
