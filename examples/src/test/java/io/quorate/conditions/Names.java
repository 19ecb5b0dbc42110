// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import org.apache.kafka.common.TopicPartition;

/** The resources of one run. Its topic may be that of an earlier run, which left it unchanged. */
record Names(int run, int topicRun) {
    static final String PREFIX = "shop-";
    static final String OPERATOR = "operator";

    String topic() {
        return PREFIX + "orders-" + topicRun;
    }

    String newTopic() {
        return PREFIX + "returns-" + run;
    }

    String group() {
        return PREFIX + "billing-" + run;
    }

    String application() {
        return "application-" + run;
    }

    TopicPartition partition(int index) {
        return new TopicPartition(topic(), index);
    }
}
