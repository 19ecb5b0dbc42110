// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.access.AccessStep.ChangeLimit;
import io.quorate.backup.QuotaBackup;
import io.quorate.topic.Mode;
import io.quorate.topic.Ownership;
import io.quorate.topic.Risk;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** The risk of quota steps, judged by the quota manager of Kafka's brokers. */
class QuotaProperties {
    private static final String KEY = "producer_byte_rate";

    private final KafkaQuotas kafka = new KafkaQuotas();

    @Provide
    Arbitrary<Long> seeds() {
        return Arbitraries.randomValue(Random::nextLong);
    }

    @Property(tries = 500)
    void withoutConsentToAvailabilityNoClientEverGetsATighterLimit(@ForAll("seeds") long seed) {
        Random random = new Random(seed);
        var existing = limits(random);
        AccessReport report = policy(limits(random)).validate(state(existing));
        Set<AccessConsent> consents = report.drifts().stream()
                .map(drift -> new AccessConsent(drift.subject(), Risk.UNKNOWN_OWNER))
                .collect(Collectors.toSet());
        AccessChanges plan = report.plan(Mode.RECONCILE, consents, Caller.superUser());
        assertThat(plan.waiting(state(existing), List.of())).isEmpty();
        if (random.nextBoolean()) {
            // A colleague changes other quotas between planning and applying.
            var changed = limits(random);
            existing.keySet().forEach(entity -> changed.putIfAbsent(entity, random.nextBoolean() ? 100.0 : 300.0));
            plan.steps()
                    .forEach(step ->
                            changed.compute(((ChangeLimit) step).entity(), (entity, _) -> existing.get(entity)));
            existing.clear();
            existing.putAll(changed);
        }
        List<AccessStep> steps = new ArrayList<>(plan.steps());
        steps.removeAll(plan.waiting(state(existing), List.of()).keySet());
        Collections.shuffle(steps, random);

        kafka.load(existing);
        List<KafkaQuotas.Effective> before = clients();
        for (AccessStep step : steps) {
            assertThat(tightens((ChangeLimit) step, before))
                    .as(() -> existing + "\n" + step.describe() + "\n" + plan.describe())
                    .isFalse();
        }
    }

    @Property(tries = 500)
    void aSingleNewOrRemovedLimitNeedsThatConsentExactlyIfItTightensOne(@ForAll("seeds") long seed) {
        Random random = new Random(seed);
        var existing = limits(random);
        var declared = new LinkedHashMap<>(existing);
        declared.compute(entity(random), (entity, limit) -> limit == null ? Double.valueOf(200) : null);
        AccessDrift drift = policy(declared).validate(state(existing)).drifts().getFirst();

        kafka.load(existing);

        assertThat(drift.risks().contains(Risk.AVAILABILITY))
                .as(() -> existing + "\n" + drift)
                .isEqualTo(tightens((ChangeLimit) drift.steps().getFirst(), clients()));
    }

    private boolean tightens(ChangeLimit step, List<KafkaQuotas.Effective> before) {
        kafka.set(step.entity(), step.to());
        List<KafkaQuotas.Effective> after = clients();
        return IntStream.range(0, after.size())
                .anyMatch(client -> after.get(client).isTighterThan(before.get(client)));
    }

    private List<KafkaQuotas.Effective> clients() {
        List<String> names = List.of("a", "b", "other");
        return names.stream()
                .flatMap(user -> names.stream().map(clientId -> kafka.of(user, clientId)))
                .toList();
    }

    private static Map<Map<String, Optional<String>>, Double> limits(Random random) {
        Map<Map<String, Optional<String>>, Double> limits = new LinkedHashMap<>();
        for (int left = random.nextInt(6); left > 0; left--) {
            limits.put(entity(random), 100.0 * (1 + random.nextInt(3)));
        }
        return limits;
    }

    private static Map<String, Optional<String>> entity(Random random) {
        List<Optional<String>> names = List.of(Optional.empty(), Optional.of("a"), Optional.of("b"));
        Map<String, Optional<String>> entity = new HashMap<>();
        List.of(List.of("user"), List.of("client-id"), List.of("user", "client-id"))
                .get(random.nextInt(3))
                .forEach(type -> entity.put(type, names.get(random.nextInt(3))));
        return entity;
    }

    private static AccessPolicy policy(Map<Map<String, Optional<String>>, Double> limits) {
        AccessPolicy.Builder policy = AccessPolicy.builder().owned(Ownership.of("*"));
        quotas(limits).forEach(policy::quota);
        return policy.build();
    }

    private static AccessState state(Map<Map<String, Optional<String>>, Double> limits) {
        return Seen.state(List.of(), quotas(limits), AccessState.WithoutAcls.DENIED);
    }

    private static List<QuotaBackup> quotas(Map<Map<String, Optional<String>>, Double> limits) {
        return limits.entrySet().stream()
                .map(limit -> new QuotaBackup(limit.getKey(), Map.of(KEY, limit.getValue())))
                .toList();
    }
}
