package shop;

import io.micronaut.configuration.kafka.config.KafkaDefaultConfiguration;
import io.micronaut.context.annotation.Context;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.apply.TopicReconciler;
import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;

/** {@code @Context} beans are made before listeners start. */
@Context
public class Topics {
    private static final TopicPolicies DECLARED = TopicPolicies.builder()
            .topic(TopicPolicy.named("orders")
                    .partitions(12)
                    .replicationFactor(3)
                    .keyed()
                    .build())
            .build();

    Topics(KafkaDefaultConfiguration kafka) {
        Properties configs = new Properties();
        configs.putAll(kafka.getConfig());
        configs.put("request.timeout.ms", "5000"); // leaves time to try another broker if one hangs
        configs.put("metadata.recovery.rebootstrap.trigger.ms", "9500"); // in case the client misses that timeout
        try (Admin admin = Admin.create(configs)) {
            TopicReconciler.using(admin).require(DECLARED, Mode.CREATE_MISSING, Duration.ofSeconds(30));
        }
    }
}
