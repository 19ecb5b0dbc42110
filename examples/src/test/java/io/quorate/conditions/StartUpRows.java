// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topic.Mode;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;

/** An application that needs a topic: in plain Java, with the Spring starter, and, for comparison, with spring-kafka alone. */
final class StartUpRows {
    /** These create their own clients, whose calls cannot be intercepted. */
    static final String[] SPRING = {"starter", "kafka-admin"};

    private StartUpRows() {}

    static List<Operation> all() {
        return List.of(
                row("require", "topics().require(policies, mode, timeout)")
                        .with(Operation.Trait.JOB)
                        .calls(user -> Result.of(user.quorate()
                                .topics()
                                .require(
                                        TopicPolicies.builder()
                                                .topic(TopicPolicy.named(user.names.newTopic())
                                                        .partitions(2)
                                                        .build())
                                                .build(),
                                        Mode.CREATE_MISSING,
                                        User.TIMEOUT))),
                row("starter", "NewTopic bean with the starter")
                        .calls(user -> SpringApplication.withStarter(user.config, bean(user), Map.of())),
                row("kafka-admin", "NewTopic bean without it")
                        .calls(user -> SpringApplication.plain(user.config, bean(user))));
    }

    private static Operation row(String id, String api) {
        return new Operation(id, api)
                .needs(Acl.Scope.TOPICS, DESCRIBE, CREATE)
                .with(Operation.Trait.MUTATES_PARTITIONS)
                .achieves(f -> {
                    assertThat(f.oracle.replicas(f.names.newTopic()))
                            .hasSize(2)
                            .allMatch(replicas -> replicas.size() == 3);
                    assertThat(f.clients.readThrough(new TopicPartition(f.names.newTopic(), 1), Map.of()))
                            .isEmpty();
                });
    }

    private static NewTopic bean(User user) {
        return new NewTopic(user.names.newTopic(), 2, (short) 3);
    }
}
