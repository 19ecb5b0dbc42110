// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.lifecycle.ZooKeeperException;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A rollback whose restart of the active controller may erase SCRAM users from ZooKeeper. */
class ScramUserCheckTest {
    private static final String ANN = "/config/users/ann%40example.org%20%2A";
    private static final String SHOP = "/config/users/shop";

    private final MigrationOperator operator = new MigrationOperator();
    private final SimulatedMigration migration = operator.migration;
    private final Map<String, List<String>> listed = new HashMap<>();

    @BeforeEach
    void migrate() {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.cluster.scramUsers = () -> Map.copyOf(listed);
        setPasswords();
    }

    private void setPasswords() {
        List.of("ann@example.org *", "shop").forEach(user -> listed.put(user, List.of("SCRAM-SHA-512")));
        List.of(ANN, SHOP)
                .forEach(path -> migration.outdated.put(
                        path, Optional.of("{\"version\":1,\"config\":{\"SCRAM-SHA-512\":\"salt=x\"}}")));
    }

    private void eraseFromZooKeeper() {
        migration.outdated.put(ANN, Optional.of("{\"version\":1,\"config\":{\"producer_byte_rate\":\"1\"}}"));
        migration.outdated.put(SHOP, Optional.empty());
    }

    private void onSyncWithBrokersIn(BrokerMode mode, Runnable effect) {
        operator.afterCall = call -> {
            if (call.matches("start [456]") && migration.mode(1) == mode) {
                effect.run();
            }
        };
    }

    private String rollBack(Outcome expected) {
        return operator.run(Mode.ROLL_BACK, expected).describe();
    }

    @Test
    void usersThatSurviveAreNotMentioned() {
        assertThat(rollBack(Outcome.ROLLED_BACK)).doesNotContain("SCRAM");
    }

    @Test
    void erasedUsersStopNoBrokerUntilTheyAreBack() {
        onSyncWithBrokersIn(BrokerMode.KRAFT, this::eraseFromZooKeeper);

        assertThat(rollBack(Outcome.BLOCKED)).contains("no SCRAM-SHA-512 password for 2 users", "ann@example.org *");
        assertThat(operator.stops()).noneMatch(stop -> stop.matches("stop [123]"));
        onSyncWithBrokersIn(BrokerMode.KRAFT, this::setPasswords);
        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
    }

    @Test
    void usersThatBrokersInMigrationModeNoLongerListAreMissedByEveryCall() {
        onSyncWithBrokersIn(BrokerMode.MIGRATION, () -> {
            eraseFromZooKeeper();
            listed.clear();
        });

        assertThat(rollBack(Outcome.BLOCKED)).contains("password for 2 users");
        assertThat(rollBack(Outcome.BLOCKED)).contains("password for 2 users", "ann@example.org *");
        assertThat(migration.isQuorumInCharge()).isTrue();
        operator.afterCall = call -> {};
        setPasswords();
        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
    }

    @Test
    void erasedUsersAreStillMissedAfterTheRunWasAbandoned() {
        onSyncWithBrokersIn(BrokerMode.MIGRATION, () -> {
            eraseFromZooKeeper();
            listed.clear();
        });
        operator.run(Mode.ROLL_BACK, Outcome.BLOCKED);
        assertThat(operator.coordinator().abandon("enough")).isPresent();

        assertThat(rollBack(Outcome.BLOCKED)).contains("password for 2 users");

        operator.afterCall = call -> {};
        setPasswords();
        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
    }

    @Test
    void oneMissingMechanismOfAUserIsALoss() {
        listed.put("shop", List.of("SCRAM-SHA-256", "SCRAM-SHA-512"));

        assertThat(rollBack(Outcome.BLOCKED)).contains("no SCRAM-SHA-256 password for 1 user: shop.");
    }

    @Test
    void aDeletionThatTheSyncCatchesUpOnIsNoLoss() {
        onSyncWithBrokersIn(BrokerMode.MIGRATION, () -> {
            migration.outdated.remove(SHOP);
            listed.remove("shop");
        });

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
    }

    @Test
    void usersThatKraftBrokersNoLongerListWereDeletedOnPurpose() {
        onSyncWithBrokersIn(BrokerMode.KRAFT, () -> {
            eraseFromZooKeeper();
            listed.clear();
        });

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
    }

    @Test
    void hiddenZnodesOnlyWarn() {
        migration.hidden.addAll(List.of(ANN, SHOP));

        assertThat(rollBack(Outcome.ROLLED_BACK)).contains("SCRAM users were not compared", "ACLs hide");
    }

    @Test
    void aFailedReadOfTheZnodesOnlyWarns() {
        operator.access = migration.access((ZooKeeperNodes) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ZooKeeperNodes.class}, (self, method, arguments) -> {
                    if (Arrays.toString(arguments).contains(SHOP)) {
                        throw new ZooKeeperException("no access to users", null);
                    }
                    return method.invoke(migration, arguments);
                }));

        assertThat(rollBack(Outcome.ROLLED_BACK)).contains("SCRAM users were not compared", "no access to users");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFailedReadDoesNotHideALossThatAnotherReadShows(boolean failsOnlyFirst) {
        onSyncWithBrokersIn(BrokerMode.KRAFT, this::eraseFromZooKeeper);
        AtomicInteger reads = new AtomicInteger();
        operator.access = migration.access((ZooKeeperNodes) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ZooKeeperNodes.class}, (self, method, arguments) -> {
                    if (Arrays.toString(arguments).contains(SHOP) && (reads.incrementAndGet() == 1) == failsOnlyFirst) {
                        throw new ZooKeeperException("connection lost", null);
                    }
                    return method.invoke(migration, arguments);
                }));

        assertThat(rollBack(Outcome.BLOCKED)).contains("password for 2 users");
        assertThat(operator.stops()).noneMatch(stop -> stop.matches("stop [123]"));
    }

    @Test
    void aDeniedListOnlyWarns() {
        operator.cluster.scramUsers = () -> {
            throw new ClusterAuthorizationException("denied");
        };

        assertThat(rollBack(Outcome.ROLLED_BACK)).contains("SCRAM users were not compared", "did not list them");
    }
}
