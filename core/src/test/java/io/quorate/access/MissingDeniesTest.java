// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import static io.quorate.access.Seen.allow;
import static io.quorate.access.Seen.deny;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.access.AccessStep.CreateAcl;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MissingDeniesTest {
    private static final AclBinding WIDE = allow("User:shop", WRITE, "shop.*");
    private static final AclBinding EXCEPTION = deny("User:shop", WRITE, "shop.audit");

    @ParameterizedTest
    @CsvSource({
        "User:shop, shop.*, User:shop, shop.audit",
        "User:shop, shop.audit, User:shop, shop.*",
        "User:shop, *, User:shop, shop.audit",
        "User:shop, shop.audit, User:shop, *",
        "User:shop, shop.*, User:*, shop.audit",
        "User:*, shop.*, User:shop, shop.audit"
    })
    void anAllowWaitsForTheDenyThatRestrictsIt(String allowed, String topics, String denied, String except) {
        AccessChanges changes = declare(List.of(), allow(allowed, WRITE, topics), deny(denied, WRITE, except))
                .plan(Mode.CREATE_MISSING, Set.of(), Caller.superUser());

        assertThat(changes.steps()).isEmpty();
        assertThat(changes.describe()).contains("it waits for the DENY ACL");
    }

    @Test
    void otherAllowsDoNotWait() {
        AclBinding read = allow("User:shop", READ, "shop.*");
        AclBinding elsewhere = allow("User:shop", WRITE, "orders");
        AclBinding another = allow("User:audit", WRITE, "shop.*");

        assertThat(declare(List.of(), EXCEPTION, read, elsewhere, another)
                        .plan(Mode.CREATE_MISSING, Set.of(), Caller.superUser())
                        .steps())
                .containsExactlyInAnyOrder(new CreateAcl(read), new CreateAcl(elsewhere), new CreateAcl(another));
    }

    @Test
    void itIsCreatedOnceTheDenyExistsOrHasConsent() {
        Set<AccessConsent> consent = Set.of(new AccessConsent("User:shop", Risk.AVAILABILITY));

        assertThat(declare(List.of(), WIDE, EXCEPTION)
                        .plan(Mode.RECONCILE, consent, Caller.superUser())
                        .steps())
                .containsExactlyInAnyOrder(new CreateAcl(WIDE), new CreateAcl(EXCEPTION));
        assertThat(declare(List.of(EXCEPTION), WIDE, EXCEPTION)
                        .plan(Mode.CREATE_MISSING, Set.of(), Caller.superUser())
                        .steps())
                .containsExactly(new CreateAcl(WIDE));
    }

    private static AccessReport declare(List<AclBinding> existing, AclBinding... declared) {
        AccessPolicy.Builder policy = AccessPolicy.builder();
        Stream.of(declared)
                .collect(Collectors.groupingBy(acl -> acl.entry().principal()))
                .forEach((principal, acls) -> {
                    AccessGrant.Builder grant = AccessGrant.to(principal);
                    acls.forEach(acl -> grant.acl(acl.pattern(), acl.entry()));
                    policy.grant(grant.build());
                });
        return policy.build().validate(Seen.acls(existing));
    }
}
