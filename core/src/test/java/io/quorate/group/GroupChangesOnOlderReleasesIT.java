// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.testkit.junit.KafkaTest;
import io.quorate.testkit.junit.KafkaVersions;
import org.junit.jupiter.api.Tag;

/** Changes of groups on older releases. {@link GroupsOnOneBrokerIT} runs the same cases on the current one. */
@KafkaTest(nodes = 1)
@KafkaVersions({"4.3.1", "3.9.2"})
@Tag("full")
class GroupChangesOnOlderReleasesIT extends GroupChangesCases {}
