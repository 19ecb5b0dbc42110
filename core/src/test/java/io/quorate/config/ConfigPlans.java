// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import io.quorate.cluster.ConfigValue;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/** Config plans for the tests of other packages. */
public final class ConfigPlans {
    private ConfigPlans() {}

    /** Shortens the retention that these topics inherit. */
    public static ConfigPlan shortening(Map<String, Long> retentionByTopic) {
        ConfigPlan plan = new Scene()
                .withBroker(1)
                .plan(ConfigUpdate.of(new ConfigResource(ConfigResource.Type.BROKER, ""))
                        .set("log.retention.ms", "1"));
        List<ConfigPlan.Effect> effects = new ArrayList<>();
        retentionByTopic.forEach((topic, millis) -> effects.add(
                new ConfigPlan.Effect(new Subject.Topic(topic), "retention.ms", value(millis), value(1), List.of())));
        return new ConfigPlan(plan.basis(), effects, List.of(), List.of(), List.of());
    }

    private static Optional<ConfigValue> value(long millis) {
        return Optional.of(new ConfigValue("" + millis, ConfigValue.Source.STATIC_BROKER));
    }
}
