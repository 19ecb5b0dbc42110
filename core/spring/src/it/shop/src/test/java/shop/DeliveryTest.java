package shop;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.delivery.DeliveryCheck;
import io.quorate.testkit.junit.KafkaTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.KafkaTemplate;

@SpringBootTest
@KafkaTest
class DeliveryTest {
    @Test
    void noOrderIsLost(
            TestCluster cluster,
            @Autowired KafkaTemplate<String, String> kafka,
            @Autowired KafkaListenerEndpointRegistry listeners,
            @Autowired ShopApplication shop) {
        DeliveryCheck.on(cluster)
                .inputAsync(item -> kafka.send("orders", item.key(), "order " + item.id()))
                .output(shop::orderIds)
                .restartWith(listeners::stop, listeners::start)
                .run()
                .assertAtLeastOnce()
                .assertOrderedByKey();
    }
}
