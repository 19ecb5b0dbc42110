// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.apache.kafka.common.acl.AclOperation.CREATE;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;

/** What the user's principal may do and see. */
final class PrincipalColumns {
    private static final String HIDDEN = "bank-ledger";
    private static final String MUTATION_RATE = "controller_mutation_rate";

    private PrincipalColumns() {}

    static List<Condition> all() {
        return List.of(
                new Condition("least-privilege", "The principal has exactly the [documented ACLs](permissions.md).")
                        .each(cell -> {
                            cell.fixture().grant(cell.operation().acls);
                            cell.run(cell.fixture().user());
                        }),
                denied(),
                new Condition(
                                "hidden",
                                "The principal may describe only its own topics. Remedy: grant the ACLs on all topics.")
                        .each(cell -> {
                            cell.fixture().oracle.create(HIDDEN, Map.of(0, List.of(3, 2)));
                            runWith(
                                    cell,
                                    cell.operation().acls.stream()
                                            .map(Acl::withoutForeignTopics)
                                            .toList());
                        })
                        .partial(HIDDEN, "observe", "health", "monitor", "backup", "export", "sweep-throttles")
                        .partial("DESCRIBE", "lag", "topic-readers", "sample-traffic")
                        .refuses("DESCRIBE", "cutover")
                        .refuses(
                                HIDDEN + ".*Grant DESCRIBE",
                                "decommission",
                                "unregister",
                                "durability",
                                "restart-safety",
                                "plan-restart",
                                "plan-upgrade",
                                "rolling-restart"),
                new Condition("quota", "The principal has overdrawn its `controller_mutation_rate`.")
                        .only(row -> row.is(Operation.Trait.MUTATES_PARTITIONS))
                        .each(PrincipalColumns::overdrawQuota));
    }

    private static Condition denied() {
        Condition column = new Condition(
                        "denied", "One of those ACLs is missing, and the message must name it. Remedy: grant it.")
                .each(cell -> runWith(
                        cell,
                        cell.operation().acls.subList(0, cell.operation().acls.size() - 1)));
        for (Operation row : Matrix.rows()) {
            if (row.acls.isEmpty()) {
                column.notApplicable(row.id);
                continue;
            }
            String cause = "\\b" + row.acls.getLast().operation() + " on";
            if (Set.of("observe", "health", "monitor", "backup", "export", "sample-traffic")
                    .contains(row.id)) {
                column.partial(cause, row.id);
            } else if (Set.of("apply-topics", "apply-access", "apply-policy", "durability")
                    .contains(row.id)) {
                column.fails(cause, row.id);
            } else {
                column.refuses(cause, row.id);
            }
        }
        // Plain spring-kafka passes on Kafka's message, which names no ACL.
        return column.refuses("Authorization failed", "kafka-admin");
    }

    private static void runWith(Cell cell, List<Acl> acls) throws Exception {
        cell.fixture().grant(acls);
        User user = cell.fixture().user();
        cell.run(user);
        cell.remedy(() -> {
            cell.fixture().grant(cell.operation().acls);
            return user;
        });
    }

    private static void overdrawQuota(Cell cell) throws Exception {
        Fixture f = cell.fixture();
        f.grant(cell.operation().acls);
        f.grant(List.of(new Acl(CREATE, Acl.Scope.TOPICS)));
        f.oracle.quota(Names.OPERATOR, MUTATION_RATE, 5.0);
        f.finallyDo(() -> f.oracle.quota(Names.OPERATOR, MUTATION_RATE, null));
        // The burst is 10 partitions, and validation is charged too: two seconds of debt.
        f.user()
                .admin
                .createTopics(
                        List.of(new NewTopic(Names.PREFIX + "large", 20, (short) 1)),
                        new CreateTopicsOptions().validateOnly(true))
                .all()
                .get();
        cell.run(f.user());
    }
}
