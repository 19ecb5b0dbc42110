// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.acl.AclText;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnershipTest {
    @ParameterizedTest
    @CsvSource({
        "orders.*, orders.v1, true", "orders.*, orders, false", "orders.*, orders.v*, true",
        "orders.*, ord*, false", "orders.*, *, false", "*, *, true",
        "orders, orders, true", "orders, orders*, false"
    })
    void anAclIsOwnedIfAllThatItIsAboutIs(String owned, String acl, boolean isOwned) {
        assertThat(Ownership.of(owned).owns(AclText.pattern(ResourceType.TOPIC, acl)))
                .isEqualTo(isOwned);
    }

    @ParameterizedTest
    @CsvSource({
        "a.*, b.*, false",
        "a.*, a.b.*, true",
        "a.b.*, a.*, true",
        "a.*, a, false",
        "a*, a, true",
        "a, a, true",
        "*, a, true",
        "a.*, a.b, true"
    })
    void noNameHasTwoOwners(String one, String other, boolean overlaps) {
        assertThat(Ownership.of(one).overlap(Ownership.of(other)).isPresent()).isEqualTo(overlaps);
    }
}
