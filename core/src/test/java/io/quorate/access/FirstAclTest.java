// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.access.AccessState.WithoutAcls;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Observed;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FirstAclTest {
    private static final String WARNING = "may lock out all other principals";
    private static final Set<AccessConsent> CONSENT = Set.of(new AccessConsent("User:shop", Risk.AVAILABILITY));
    private static final AclBinding READ = Seen.allow("User:shop", AclOperation.READ, "orders");

    @Test
    void plansAndTicketsSayItOnceWithAndWithoutConsent() {
        AclBinding onCluster = Seen.onCluster("User:shop", AclOperation.DESCRIBE);
        for (AclBinding acl : List.of(READ, Seen.deny("User:shop", AclOperation.READ, "orders"), onCluster)) {
            for (AccessReport report : reports(acl, List.of(), WithoutAcls.PERHAPS_ALLOWED)) {
                AccessChanges asking = plan(report, Set.of());
                AccessChanges consented = plan(report, CONSENT);
                // The typed problems of a ticket repeat what is left out, so they are checked apart from the rest.
                String ticket = asking.toJson();
                String beforeProblems = ticket.substring(0, ticket.indexOf("\"typedProblems\""));
                String fromProblemsOn = ticket.substring(beforeProblems.length());
                assertThat(List.of(
                                asking.describe(),
                                beforeProblems,
                                fromProblemsOn,
                                consented.describe(),
                                consented.toJson()))
                        .allSatisfy(text -> {
                            assertThat(text).containsOnlyOnce(WARNING);
                            assertThat(text.contains("these can be the brokers"))
                                    .isEqualTo(acl.equals(onCluster));
                        });
                consented.requireSameAs(asking.toJson());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"2001:db8::7, 1", "2001:db8:0:0:0:0:0:7, 0"})
    void aHostThatMatchesNoClientIsNamedBesideIt(String host, int times) {
        AclBinding deny = new AclBinding(
                READ.pattern(), new AccessControlEntry("User:shop", host, AclOperation.READ, AclPermissionType.DENY));
        AccessPolicy policy = AccessPolicy.builder()
                .grant(AccessGrant.toUser("shop")
                        .acl(deny.pattern(), deny.entry())
                        .build())
                .build();
        String plan = plan(policy.validate(Seen.state(List.of(), List.of(), WithoutAcls.PERHAPS_ALLOWED)), CONSENT)
                .describe();

        assertThat(plan).contains(WARNING);
        assertThat(Pattern.compile("matches no client").matcher(plan).results()).hasSize(times);
    }

    @Test
    void aResourceThatIsAlreadyClosedGetsNoWarning() {
        List<AccessReport> closed = new ArrayList<>(reports(READ, List.of(), WithoutAcls.DENIED));
        for (String name : List.of("orders", "ord*", "orders*", "*")) {
            closed.addAll(reports(
                    READ, List.of(Seen.allow("User:other", AclOperation.WRITE, name)), WithoutAcls.PERHAPS_ALLOWED));
        }
        assertThat(closed)
                .allSatisfy(report -> assertThat(plan(report, Set.of()).describe())
                        .contains("will create")
                        .doesNotContain(WARNING));
    }

    private static AccessChanges plan(AccessReport report, Set<AccessConsent> consents) {
        return report.plan(Mode.RECONCILE, consents, Caller.superUser());
    }

    /** Of a policy, and of a single edit. */
    private static List<AccessReport> reports(AclBinding acl, List<AclBinding> existing, WithoutAcls without) {
        AccessState state = Seen.state(existing, List.of(), without);
        return List.of(
                AccessPolicy.builder()
                        .grant(AccessGrant.toUser("shop")
                                .acl(acl.pattern(), acl.entry())
                                .build())
                        .build()
                        .validate(state),
                state.compareAcls(List.of(acl), List.of(), Observed.present(new ClusterFeatures(Map.of()))));
    }
}
