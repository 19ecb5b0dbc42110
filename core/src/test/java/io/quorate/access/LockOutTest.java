// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import static io.quorate.access.Seen.onCluster;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.access.AccessState.WithoutAcls;
import io.quorate.access.AccessStep.CreateAcl;
import io.quorate.access.AccessStep.RemoveAcl;
import java.util.List;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockOutTest {
    private static final AclBinding OURS = onCluster("User:deployer", AclOperation.ALTER);
    private static final AclBinding THEIRS = onCluster("User:old", AclOperation.ALL);
    private static final Caller DEPLOYER = Caller.of("User:deployer");

    @Test
    void nobodyTakesTheControlOfTheClusterFromThemselves() {
        assertThat(refused(DEPLOYER, new RemoveAcl(OURS))).isTrue();
        assertThat(refused(DEPLOYER, new RemoveAcl(THEIRS))).isFalse();
        assertThat(refused(DEPLOYER, new CreateAcl(denial("User:*")))).isTrue();
        assertThat(refused(DEPLOYER, new CreateAcl(denial("User:old")))).isFalse();
    }

    @Test
    void whoeverCannotTellWhoTheyAreTakesItFromNobody() {
        assertThat(refused(Caller.unknown(), new RemoveAcl(OURS))).isTrue();
        assertThat(refused(Caller.unknown(), new RemoveAcl(THEIRS))).isTrue();
        assertThat(refused(Caller.unknown(), new CreateAcl(onCluster("User:new", AclOperation.ALL))))
                .isFalse();
    }

    @Test
    void noAclStopsASuperUser() {
        assertThat(refused(Caller.superUser(), new RemoveAcl(OURS))).isFalse();
        // Who sees ACLs without one that lets them is a super user, too.
        assertThat(refused(Caller.of("User:root"), new CreateAcl(denial("User:*"))))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"deployer, write User:deployer", "User:deployr, --as super-user", "user:deployer, correct the name"})
    void aNameThatMayBeMisspelledCountsAsUnknown(String name, String advice) {
        RemoveAcl removal = new RemoveAcl(OURS);
        LockOut lockOut = LockOut.of(Seen.acls(List.of(OURS, THEIRS)), List.of(removal), Caller.of(name));

        assertThat(lockOut.steps()).containsExactly(removal);
        assertThat(lockOut.reason()).contains(advice);
        assertThat(refused(Caller.of(name), new CreateAcl(onCluster("User:new", AclOperation.ALL))))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.7, 10.0.0.0/8", "10.0.0.0/8, 10.0.0.7", "10.0.0.0/8, 10.1.0.0/16"})
    void aDenyMayMatchTheCallerThroughARange(String allowed, String denied) {
        CreateAcl step = new CreateAcl(Seen.from(denied, denial("User:deployer")));

        assertThat(LockOut.of(Seen.acls(List.of(Seen.from(allowed, OURS))), List.of(step), DEPLOYER)
                        .steps())
                .containsExactly(step);
    }

    @Test
    void theSameRightFromAnotherAclIsEnough() {
        assertThat(refused(DEPLOYER, new RemoveAcl(OURS), new CreateAcl(onCluster("User:deployer", AclOperation.ALL))))
                .isFalse();
    }

    @Test
    void theFirstAclOfAnOpenClusterMustBeTheCallers() {
        AccessState open = Seen.state(List.of(), List.of(), WithoutAcls.PERHAPS_ALLOWED);
        CreateAcl forAnother = new CreateAcl(onCluster("User:new", AclOperation.ALL));

        assertThat(LockOut.of(open, List.of(forAnother), DEPLOYER).steps()).containsExactly(forAnother);
        assertThat(LockOut.of(open, List.of(new CreateAcl(onCluster("User:deployer", AclOperation.ALL))), DEPLOYER)
                        .steps())
                .isEmpty();
    }

    private static boolean refused(Caller caller, AccessStep... steps) {
        return !LockOut.of(Seen.acls(List.of(OURS, THEIRS)), List.of(steps), caller)
                .steps()
                .isEmpty();
    }

    private static AclBinding denial(String principal) {
        return Seen.acl(
                principal, AclOperation.ALTER, AclPermissionType.DENY, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }
}
