// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/** A row of the matrix. */
final class Operation {
    interface Call {
        Result run(User user) throws Exception;
    }

    /** Reads and decides; the returned call makes the change. */
    interface Planner {
        Call plan(User user) throws Exception;
    }

    enum Trait {
        /** Changes the cluster. */
        WRITES,
        /** Applies a plan that was made earlier. */
        PLANNED,
        /** Has several steps, so that it can be killed halfway. */
        JOB,
        /** Creates or deletes partitions, which a mutation quota limits. */
        MUTATES_PARTITIONS,

        /** Is for those who run the brokers. */
        SELF_HOSTED,
        /** Takes seconds, or needs a broker to be started. */
        SLOW,
        /** Reads so often that the column "timeout" cannot afford a run for each read. */
        MANY_READS
    }

    final String id;
    final String api;
    final List<Acl> acls = new ArrayList<>();
    private final Set<Trait> traits = new HashSet<>();
    Planner planner;
    Action<Fixture> setUp = fixture -> {};
    Action<Fixture> goal = fixture -> {};
    Action<Fixture> untouched = fixture -> {};
    Optional<Action<Fixture>> conflict = Optional.empty();
    Predicate<String> columns = column -> true;

    Operation(String id, String api) {
        this.id = id;
        this.api = api;
    }

    /** The last ACL of a row is the one that the column "denied" withholds. */
    Operation needs(Acl.Scope scope, AclOperation... operations) {
        Stream.of(operations).forEach(operation -> acls.add(new Acl(operation, scope)));
        return this;
    }

    Operation needsToObserve() {
        return needs(Acl.Scope.CLUSTER, DESCRIBE, DESCRIBE_CONFIGS)
                .needs(Acl.Scope.ALL_TOPICS, DESCRIBE, DESCRIBE_CONFIGS);
    }

    Operation with(Trait... more) {
        traits.addAll(List.of(more));
        return this;
    }

    /** For a row that shares most of its code with others: the remaining columns are not covered. */
    Operation onlyIn(String... ids) {
        columns = Set.of(ids)::contains;
        return this;
    }

    boolean is(Trait trait) {
        return traits.contains(trait);
    }

    Operation given(Action<Fixture> action) {
        setUp = action;
        return this;
    }

    Operation calls(Call call) {
        planner = user -> call;
        return this;
    }

    Operation plans(Planner steps) {
        planner = steps;
        return with(Trait.PLANNED);
    }

    Operation achieves(Action<Fixture> check) {
        goal = check;
        return with(Trait.WRITES);
    }

    /** Checks what a refusal must not change, where {@link Fixture#snapshot} does not cover it. */
    Operation whenRefused(Action<Fixture> check) {
        untouched = check;
        return this;
    }

    /** Another client's change that makes the plan stale. */
    Operation staleAfter(Action<Fixture> change) {
        conflict = Optional.of(change);
        return this;
    }

    Result run(User user) throws Exception {
        return Result.catching(() -> planner.plan(user).run(user));
    }
}
