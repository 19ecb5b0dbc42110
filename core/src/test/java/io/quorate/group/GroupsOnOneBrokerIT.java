// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.testkit.junit.KafkaTest;
import org.junit.jupiter.api.Nested;

/** The cases of groups that inject no fault and use only names of their own, on one cluster and in any order. */
@KafkaTest(nodes = 1)
class GroupsOnOneBrokerIT {
    @Nested
    class Changes extends GroupChangesCases {}

    @Nested
    class Types extends GroupTypesCases {}

    @Nested
    class Growth extends AddedPartitionsCases {}

    @Nested
    class Sequences extends CallSequenceCases {}

    @Nested
    class Deleted extends DeletedGroupCases {}
}
