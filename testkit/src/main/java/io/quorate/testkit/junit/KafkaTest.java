// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.security.SecurityKind;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts a real Kafka cluster, as child processes, for a test class or a single test.
 *
 * <pre>{@code
 * @KafkaTest(nodes = 3, topics = "orders", properties = "min.insync.replicas=2")
 * class OrdersTest {
 *     @Test
 *     void acceptsOrdersWhileABrokerIsDown(TestCluster cluster, Faults faults) {
 *         faults.kill(Target.node(2));
 *         send(cluster, "orders", "a book");
 *         assertThat(cluster).topic("orders").containsValues("a book");
 *     }
 * }
 * }</pre>
 *
 * <p><b>Scope.</b> If you annotate a class, all tests of the class and of its nested classes share the cluster. Each injected topic and
 * consumer group (see <b>Injection</b> below) has a unique name. If you annotate a method, the test gets its own cluster, even if the class
 * has the same settings. If a test is covered by several of these annotations, the innermost one applies. You can use {@code @KafkaTest} as
 * a meta-annotation to define shared defaults: {@code @KafkaTest(nodes = 3, version = "3.9.2") @interface TeamKafkaTest {}}. This
 * annotation does not make a method a test, so the method also needs {@code @Test}, {@code @ParameterizedTest} or {@link KafkaVersions}.
 *
 * <p><b>Lifecycle.</b> The cluster starts when the first test needs it, and stops after the last test of the class, or after the annotated
 * method. If a test fails, the logs and data of the nodes are kept, and the test failure reports their directory. Test classes can run in
 * parallel, each with its own cluster.
 *
 * <p><b>Spring.</b> Put the annotation on the class, for example next to {@code @SpringBootTest}. A Spring test cannot use it on a method.
 * The annotation overrides the broker addresses and security settings under {@code spring.kafka} and {@code spring.cloud.stream}, so the
 * application and the injected objects use the same cluster. However, the annotation cannot override the system properties and environment
 * variables that a Spring Cloud Stream binder reads. If one of these conflicts with the test cluster's connection settings, the application
 * is not started.
 *
 * <p>Spring test classes that share a cached application context also share one cluster, which stops after the context is closed. In a
 * Spring test, the brokers auto-create topics that are not listed in {@link #topics()}.
 *
 * <p><b>Injection.</b> Tests, lifecycle methods and constructors can have these parameters:
 *
 * <ul>
 *   <li>{@link io.quorate.testkit.cluster.TestCluster}, and its shared {@code Admin}, which is closed with the cluster
 *   <li>{@code Producer<K, V>} and {@code Consumer<K, V>}, or {@code KafkaProducer} and {@code KafkaConsumer}. The key and value types must
 *       have built-in serializers. These clients are closed after the test. A producer is idempotent with {@code acks=all}. A consumer has
 *       a new group and starts at the earliest offset. {@link ClientProperties} overrides their settings
 *   <li>a {@code String} with {@link KafkaTopic}: the name of a new topic
 *   <li>{@link io.quorate.testkit.load.Workload}: an idempotent producer, a transactional producer and a group of two consumers, running on
 *       a new topic and stopped after the test
 *   <li>a {@link io.quorate.testkit.load.WorkloadBuilder} for this cluster
 *   <li>{@link io.quorate.testkit.fault.Faults}: injects faults, which are undone after the test
 * </ul>
 *
 * <p>The test class path needs only {@code kafka-clients}, not the broker's classes. For settings that the annotation lacks, pass a builder
 * to {@link TestClusterExtension}.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ExtendWith(KafkaTestExtension.class)
public @interface KafkaTest {
    /** {@return the number of nodes; at least 1} With {@link Layout#SEPARATE}, this number does not include the controllers. */
    int nodes() default 3;

    /** {@return the number of controllers if the layout is {@link Layout#SEPARATE}; at least 1} */
    int controllers() default 3;

    /** {@return the roles of the nodes; by default each is both broker and controller} */
    Layout layout() default Layout.COMBINED;

    /** {@return the values of {@code broker.rack}, assigned to the brokers round-robin; by default brokers have no rack} */
    String[] racks() default {};

    /** {@return the Kafka release of the nodes, such as {@code 3.9.2}} */
    String version() default KafkaDistribution.CURRENT;

    /** {@return the encryption and authentication; by default plaintext} Injected clients connect as the super user. */
    SecurityKind security() default SecurityKind.NONE;

    /** {@return whether every listener is behind a proxy, so that faults can cut or slow down network links} */
    boolean links() default false;

    /** {@return the configs of every node, each as {@code key=value}} They override the testkit's and Kafka's defaults. */
    String[] properties() default {};

    /**
     * Returns whether the brokers use defaults that suit a test of a complete application. If true, the brokers auto-create topics, and
     * {@code default.replication.factor} is the number of brokers, up to 3. Kafka Streams relies on that factor for its internal topics.
     * {@link #properties()} can override both settings.
     *
     * @return false by default, which means that topics are not auto-created and the default replication factor is 1. A Spring test always
     *     behaves as if the value were true
     */
    boolean applicationDefaults() default false;

    /**
     * Returns the topics to create before the first test, and before a Spring application starts. When the test or application starts,
     * every broker has the partition leaders in its metadata. Each topic has {@link #partitions()} partitions. The replication factor is
     * the number of brokers, up to 3. Tests that share the cluster share these topics and their records. Use {@link KafkaTopic} to give a
     * test its own topic. In a Spring test, a name can contain placeholders such as <code>${shop.topic}</code>.
     *
     * @return the topic names; an invalid name fails the test before the cluster starts
     */
    String[] topics() default {};

    /** {@return the number of partitions of each of the {@link #topics()}; by default 2, as with {@code EmbeddedKafka}} */
    int partitions() default DeclaredTopics.DEFAULT_PARTITIONS;
}
