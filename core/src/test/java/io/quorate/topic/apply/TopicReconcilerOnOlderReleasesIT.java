// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.testkit.junit.KafkaTest;
import io.quorate.testkit.junit.KafkaVersions;
import org.junit.jupiter.api.Tag;

/** Runs the tests of {@link TopicReconcilerIT} on older releases. */
@KafkaTest(nodes = 3)
@KafkaVersions({"4.3.1", "3.9.2"})
@Tag("full")
class TopicReconcilerOnOlderReleasesIT extends TopicReconcilerIT {}
