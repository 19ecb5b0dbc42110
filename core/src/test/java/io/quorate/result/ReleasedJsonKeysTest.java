// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import io.quorate.architecture.ReleasedJsonKeys;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Partition;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;

class ReleasedJsonKeysTest extends ReleasedJsonKeys {
    @Override
    protected List<Object> samples() {
        return List.of(
                new TopicPartition("x", 0),
                Partition.builder(0).replicas(List.of(1)).elr(List.of(1)).build(),
                Partition.builder(0).build(),
                new ConfigValue("x", ConfigValue.Source.STATIC_BROKER),
                ConfigValue.hidden(ConfigValue.Source.STATIC_BROKER),
                new TopicConsent("x", Risk.DATA_LOSS),
                ChangeResult.made(new Subject.Topic("x"), "x"),
                // A subject can contain another, so making one up would never end.
                new Subject.Topic("x"),
                Reason.of(TopicAuthorizationException.class, new Subject.Topic("x"), "x"),
                2L);
    }
}
