package presets;

import io.quorate.testkit.cluster.TestCluster;
import java.util.Map;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.util.ClassUtils;

/** Where the client factories of an application come from. */
enum Factories {
    OF_SPRING_BOOT,
    OWN_BEANS,
    /** No beans: they are inside a template and a listener container factory. */
    INNER;

    ApplicationContextRunner application(TestCluster cluster, String preset) {
        boolean transactional = preset.equals("exactly-once");
        ApplicationContextRunner application = new ApplicationContextRunner()
                .withConfiguration(autoConfigurations())
                .withPropertyValues(
                        "spring.kafka.bootstrap-servers=" + cluster.bootstrapServers(),
                        "quorate.clients.producer=" + preset,
                        "quorate.clients.consumer=" + preset);
        return switch (this) {
            case OF_SPRING_BOOT -> application
                    .withPropertyValues("spring.kafka.consumer.auto-offset-reset=earliest")
                    .withPropertyValues(
                            transactional
                                    ? new String[] {"spring.kafka.producer.transaction-id-prefix=" + this}
                                    : new String[0]);
            case OWN_BEANS -> application
                    .withBean(ProducerFactory.class, () -> producers(cluster, transactional))
                    .withBean(ConsumerFactory.class, () -> consumers(cluster));
            case INNER -> application
                    .withBean("ownTemplate", KafkaTemplate.class, () -> {
                        DefaultKafkaProducerFactory<String, String> producers = producers(cluster, transactional);
                        cluster.closeFirst(producers::destroy);
                        return new KafkaTemplate<>(producers);
                    })
                    .withBean("kafkaListenerContainerFactory", ConcurrentKafkaListenerContainerFactory.class, () -> {
                        var containers = new ConcurrentKafkaListenerContainerFactory<String, String>();
                        containers.setConsumerFactory(consumers(cluster));
                        return containers;
                    });
        };
    }

    private DefaultKafkaProducerFactory<String, String> producers(TestCluster cluster, boolean transactional) {
        var factory = new DefaultKafkaProducerFactory<>(
                Map.of("bootstrap.servers", cluster.bootstrapServers()), new StringSerializer(), new StringSerializer());
        if (transactional) {
            factory.setTransactionIdPrefix(name());
        }
        return factory;
    }

    private static ConsumerFactory<String, String> consumers(TestCluster cluster) {
        return new DefaultKafkaConsumerFactory<>(
                Map.of("bootstrap.servers", cluster.bootstrapServers(), "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer());
    }

    /** By name, because Spring Boot 3 and 4 have them in different packages. */
    private static AutoConfigurations autoConfigurations() {
        return AutoConfigurations.of(ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> name.startsWith("io.quorate.") || name.endsWith(".KafkaAutoConfiguration"))
                .filter(name -> !name.contains("Health") && !name.contains("Monitor"))
                .map(name -> ClassUtils.resolveClassName(name, null))
                .toArray(Class<?>[]::new));
    }
}
