// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.access.AccessChanges;
import io.quorate.access.AccessConsent;
import io.quorate.access.Caller;
import io.quorate.internal.poll.Poller;
import io.quorate.observe.Live;
import io.quorate.result.OperationResult;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import io.quorate.time.Time;
import io.quorate.topic.Risk;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A caller who is no super user removes the last ACLs of the cluster resource, on brokers that hide whether that opens it. */
@Tag("full")
class LastClusterAclsIT {
    private static final ResourcePattern CLUSTER =
            new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL);
    private static final Caller DEPLOYER = Caller.of("User:deployer");
    private static final AclBinding OWN = allowAll("User:deployer", CLUSTER);
    private static final AclBinding DENY_GUEST = deny("User:guest", AclOperation.ALTER);

    @Test
    void aClosedClusterKeepsTheCallersAclUntilASuperUserRemovesIt() throws Exception {
        try (TestCluster cluster = start("false");
                Admin deployer = Admin.create(cluster.principal("deployer"))) {
            AclBinding other = allowAll("User:old", CLUSTER);
            create(cluster.admin(), OWN, other);

            OperationResult refused = remove(deployer, DEPLOYER, OWN, other);
            assertThat(refused.isSuccess()).isFalse();
            assertThat(refused.describe()).contains("a broker denies the caller", "Caller.superUser()");

            remove(deployer, DEPLOYER, other).requireSuccess();
            assertThat(acls(deployer)).containsExactly(OWN);

            // A super user passes the test without saying who it is.
            remove(cluster.admin(), Caller.unknown(), OWN).requireSuccess();
            assertThat(acls(cluster.admin())).isEmpty();
        }
    }

    @Test
    void anOpenClusterIsOpenedAgainUnlessThatCannotBeTested() throws Exception {
        try (TestCluster cluster = start("true");
                Admin deployer = Admin.create(cluster.principal("deployer"))) {
            AclBinding restrictsOwn = deny("User:deployer", AclOperation.CREATE);
            create(cluster.admin(), OWN, DENY_GUEST, restrictsOwn);
            assertThat(plan(deployer, DEPLOYER, OWN, DENY_GUEST, restrictsOwn).describe())
                    .contains("warning: no ACL will be left on the cluster resource");
            remove(deployer, DEPLOYER, OWN, DENY_GUEST, restrictsOwn).requireSuccess();
            assertThat(acls(deployer)).isEmpty();

            AclBinding allTopics =
                    allowAll("User:deployer", new ResourcePattern(ResourceType.TOPIC, "*", PatternType.LITERAL));
            create(deployer, OWN, allTopics);
            OperationResult refused = remove(deployer, DEPLOYER, OWN);
            assertThat(refused.isSuccess()).isFalse();
            assertThat(refused.describe()).contains("could not be tested", "allows User:* ALL");

            AclBinding everyone = allowAll("User:*", CLUSTER);
            AccessOperations access = Quorate.using(deployer).access().as(DEPLOYER);
            access.apply(access.planAdd(List.of(everyone))).requireSuccess();
            remove(deployer, DEPLOYER, OWN).requireSuccess();
            assertThat(acls(deployer)).containsExactlyInAnyOrder(everyone, allTopics);

            remove(cluster.admin(), Caller.superUser(), everyone).requireSuccess();
            assertThat(acls(deployer)).containsExactly(allTopics);
        }
    }

    private static TestCluster start(String allowsEveryone) {
        return TestCluster.builder()
                .nodes(1)
                .security(Security.saslScram().withAuthorizer())
                .property("allow.everyone.if.no.acl.found", allowsEveryone)
                .start();
    }

    private static OperationResult remove(Admin admin, Caller caller, AclBinding... acls) {
        return Quorate.using(admin).access().as(caller).apply(plan(admin, caller, acls));
    }

    private static AccessChanges plan(Admin admin, Caller caller, AclBinding... acls) {
        AccessConsent[] consents = Stream.concat(
                        Stream.of(acls).map(acl -> acl.entry().principal()), Stream.of("literal cluster kafka-cluster"))
                .map(subject -> new AccessConsent(subject, Risk.UNKNOWN_OWNER))
                .toArray(AccessConsent[]::new);
        return Quorate.using(admin).access().as(caller).planRemove(List.of(acls), consents);
    }

    private static void create(Admin admin, AclBinding... acls) throws Exception {
        admin.createAcls(List.of(acls)).all().get();
        assertThat(Poller.every(Duration.ofMillis(100), Time.system())
                        .timeout(Live.LONG_ENOUGH)
                        .until("the ACLs", () -> acls(admin), seen -> seen.containsAll(List.of(acls)))
                        .isMet())
                .isTrue();
    }

    private static Collection<AclBinding> acls(Admin admin) {
        return admin.describeAcls(AclBindingFilter.ANY)
                .values()
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    private static AclBinding allowAll(String principal, ResourcePattern pattern) {
        return new AclBinding(
                pattern, new AccessControlEntry(principal, "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }

    private static AclBinding deny(String principal, AclOperation operation) {
        return new AclBinding(CLUSTER, new AccessControlEntry(principal, "*", operation, AclPermissionType.DENY));
    }
}
