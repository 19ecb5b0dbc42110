// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.support.serializer.JsonDeserializer;

/** A Spring application whose listener writes orders in JSON to H2. */
final class Warehouse implements AutoCloseable {
    static final String INSERT = "insert into shipment (order_id, article) values (?, ?)";
    static final String UPSERT = "merge into shipment (order_id, article) key (order_id) values (?, ?)";

    public record Order(int id, String article) {}

    @EnableKafka
    public static final class Listener {
        private final String topic;
        private final PreparedStatement write;

        Listener(String topic, PreparedStatement write) {
            this.topic = topic;
            this.write = write;
        }

        public String getTopic() {
            return topic;
        }

        @KafkaListener(topics = "#{__listener.topic}", groupId = "#{__listener.topic}")
        public void ship(Order order) throws SQLException {
            write.setInt(1, order.id());
            write.setString(2, order.article());
            write.executeUpdate();
        }
    }

    private final Connection database;
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    Warehouse(Map<String, Object> clientConfig, String topic, String sql) throws SQLException {
        database = DriverManager.getConnection("jdbc:h2:mem:");
        try (Statement statement = database.createStatement()) {
            statement.execute("create table shipment (seq identity, order_id int, article varchar(20))");
        }
        Map<String, Object> config = new HashMap<>(clientConfig);
        config.put("auto.offset.reset", "earliest");
        var factory = new ConcurrentKafkaListenerContainerFactory<String, Order>();
        factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(
                config, StringDeserializer::new, () -> new JsonDeserializer<>(Order.class)));
        Listener listener = new Listener(topic, database.prepareStatement(sql));
        context.registerBean(
                "kafkaListenerContainerFactory", ConcurrentKafkaListenerContainerFactory.class, () -> factory);
        context.registerBean(Listener.class, () -> listener);
        context.refresh();
    }

    KafkaListenerEndpointRegistry listeners() {
        return context.getBean(KafkaListenerEndpointRegistry.class);
    }

    List<Integer> shipped() throws SQLException {
        List<Integer> ids = new ArrayList<>();
        try (Statement statement = database.createStatement();
                ResultSet rows = statement.executeQuery("select order_id from shipment order by seq")) {
            while (rows.next()) {
                ids.add(rows.getInt(1));
            }
        }
        return ids;
    }

    @Override
    public void close() throws SQLException {
        context.close();
        database.close();
    }
}
