// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;

/** Creates a topic with a unique name for a parameter with {@link KafkaTopic}, or for an injected workload. */
final class InjectedTopic {
    private InjectedTopic() {}

    static Object createFromAnnotation(InjectionPoint point) {
        KafkaTopic asked = point.annotation(KafkaTopic.class).orElseThrow();
        // Zero and the empty string are the annotation's defaults, and mean that the test did not choose.
        int replicas = asked.replicas() == 0 ? point.shared().defaultReplicas() : asked.replicas();
        String prefix = asked.value().isEmpty() ? point.parameter().getName() : asked.value();
        Map<String, String> configs = KeyValues.parse("@KafkaTopic of " + prefix, asked.properties());
        return create(
                point, new NewTopic(point.uniqueName(prefix), asked.partitions(), (short) replicas).configs(configs));
    }

    static String create(InjectionPoint point, NewTopic topic) {
        new TopicCreation(point.cluster(), List.of(topic)).create();
        return topic.name();
    }
}
