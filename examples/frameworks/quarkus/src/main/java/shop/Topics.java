package shop;

import io.quarkus.runtime.StartupEvent;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.apply.TopicReconciler;
import io.smallrye.common.annotation.Identifier;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;

@ApplicationScoped
public class Topics {
    private static final TopicPolicies DECLARED = TopicPolicies.builder()
            .topic(TopicPolicy.named("orders")
                    .partitions(12)
                    .replicationFactor(3)
                    .keyed()
                    .build())
            .build();

    /** Channels are connected at priority 1000, so this comes before them. */
    void check(
            @Observes @Priority(1) StartupEvent start, @Identifier("default-kafka-broker") Map<String, Object> kafka) {
        Map<String, Object> configs = new HashMap<>(kafka);
        configs.put("request.timeout.ms", "5000"); // leaves time to try another broker if one hangs
        configs.put("metadata.recovery.rebootstrap.trigger.ms", "9500"); // in case the client misses that timeout
        try (Admin admin = Admin.create(configs)) {
            TopicReconciler.using(admin).require(DECLARED, Mode.CREATE_MISSING, Duration.ofSeconds(30));
        }
    }
}
