// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.access.AccessChanges;
import io.quorate.access.AccessConsent;
import io.quorate.access.AccessStep;
import io.quorate.access.Caller;
import io.quorate.access.apply.AccessStepResult.Outcome;
import io.quorate.topic.Mode;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.apache.kafka.common.acl.AclBinding;

/** Runs the real planner and the real order of writes, and lets Kafka's authorizer judge the state after each single ACL. */
class AclSafetyProperties {
    private final KafkaAuthorizer closed = new KafkaAuthorizer(false);
    private final KafkaAuthorizer open = new KafkaAuthorizer(true);

    @Property(tries = 1500)
    @SuppressWarnings("CheckReturnValue")
    void nobodyEverMayDoWhatNeitherTheClusterNorTheFileAllows(@ForAll("seeds") long seed) {
        RandomAcls random = new RandomAcls(seed);
        Set<AccessConsent> consents = random.consents(random.oneOf(List.of(0.5, 0.8, 1.0)));
        boolean mayOpen = random.random.nextBoolean();
        if (mayOpen) {
            consents.addAll(RandomAcls.consentsToOpen());
        }
        Mode mode = random.random.nextInt(3) > 0 ? Mode.RECONCILE : random.oneOf(List.of(Mode.values()));
        Caller caller = random.oneOf(List.of(Caller.superUser(), Caller.unknown(), Caller.of("User:a")));
        AccessChanges plan =
                random.policy().validate(random.state(random.existing)).plan(mode, consents, caller);

        Set<AclBinding> acls = new LinkedHashSet<>(random.existing);
        if (random.random.nextInt(3) == 0) {
            // A colleague changes the cluster between planning and applying.
            acls.removeIf(acl -> random.random.nextInt(3) == 0);
            acls.addAll(random.acls(3));
        }
        KafkaAuthorizer brokers = random.isOpen ? open : closed;
        BitSet permitted = brokers.allowed(acls);
        // Without consent, a file that leaves a resource without ACLs does not allow everybody to use it.
        permitted.or((mayOpen ? brokers : closed).allowed(random.grantedByFile()));

        var writer = writer(random, acls, random.oneOf(List.of(0.0, 0.1, 0.4)), () -> {
            BitSet excess = brokers.allowed(acls);
            excess.andNot(permitted);
            assertThat(KafkaAuthorizer.describe(excess))
                    .as(() -> "from " + random.existing + "\nto " + random.declared + "\nnow " + acls + "\n"
                            + plan.describe())
                    .isEmpty();
        });
        new AccessRun(writer, Optional::empty, random.state(acls), plan).apply(caller);
    }

    @Property(tries = 300)
    void withEveryConsentOneApplyReachesTheFile(@ForAll("seeds") long seed) {
        RandomAcls random = new RandomAcls(seed);
        Set<AccessConsent> consents = random.consents(1);
        consents.addAll(RandomAcls.consentsToOpen());
        Set<AclBinding> acls = new LinkedHashSet<>(random.existing);
        AccessChanges plan =
                random.policy().validate(random.state(acls)).plan(Mode.RECONCILE, consents, Caller.superUser());

        assertThat(new AccessRun(writer(random, acls, 0, () -> {}), Optional::empty, random.state(acls), plan)
                        .apply(Caller.superUser()))
                .allMatch(result -> result.outcome() == Outcome.DONE);

        KafkaAuthorizer brokers = random.isOpen ? open : closed;
        Set<AclBinding> expected = random.ofFile();
        // A DENY ACL may stay if it restricts a foreign ALLOW ACL.
        acls.stream()
                .filter(acl -> random.foreign().stream().anyMatch(foreign -> restricts(acl, foreign)))
                .forEach(expected::add);
        assertThat(brokers.allowed(acls)).isEqualTo(brokers.allowed(expected));
        assertThat(random.policy().validate(random.state(acls)).violations())
                .allMatch(drift -> drift.steps().isEmpty());
    }

    @Property(tries = 300)
    void aPlanIsNeverStaleOnAnUnchangedCluster(@ForAll("seeds") long seed) {
        RandomAcls random = new RandomAcls(seed);
        Set<AclBinding> acls = new LinkedHashSet<>(random.existing);
        Caller caller = random.oneOf(List.of(Caller.superUser(), Caller.unknown(), Caller.of("User:a")));
        AccessChanges plan =
                random.policy().validate(random.state(acls)).plan(Mode.RECONCILE, random.consents(0.7), caller);

        assertThat(new AccessRun(writer(random, acls, 0, () -> {}), Optional::empty, random.state(acls), plan)
                        .apply(caller))
                .allMatch(result -> result.outcome() == Outcome.DONE);
    }

    private boolean restricts(AclBinding denial, AclBinding allow) {
        BitSet lost = closed.allowed(List.of(allow));
        lost.andNot(closed.allowed(Set.copyOf(List.of(allow, denial))));
        return !lost.isEmpty();
    }

    @Provide
    Arbitrary<Long> seeds() {
        return Arbitraries.randomValue(Random::nextLong);
    }

    /** Applies the steps of a request in any order. Half of those that fail take effect all the same, as after a time-out. */
    private static Function<List<AccessStep>, List<AccessStepResult>> writer(
            RandomAcls random, Set<AclBinding> acls, double failing, Runnable afterEach) {
        return request -> {
            List<AccessStep> steps = new ArrayList<>(request);
            Collections.shuffle(steps, random.random);
            List<AccessStepResult> results = new ArrayList<>();
            for (AccessStep step : steps) {
                boolean fails = random.random.nextDouble() < failing;
                if (!fails || random.random.nextBoolean()) {
                    if (step instanceof AccessStep.CreateAcl created) {
                        acls.add(created.acl());
                    } else {
                        acls.remove(((AccessStep.RemoveAcl) step).acl());
                    }
                    afterEach.run();
                }
                results.add(new AccessStepResult(step, fails ? Outcome.UNREACHABLE : Outcome.DONE, Optional.empty()));
            }
            return results;
        };
    }
}
