// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.internal;

import static org.apache.kafka.common.quota.ClientQuotaEntity.CLIENT_ID;
import static org.apache.kafka.common.quota.ClientQuotaEntity.IP;
import static org.apache.kafka.common.quota.ClientQuotaEntity.USER;

import io.quorate.backup.QuotaBackup;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds out whether a quota step tightens the effective limit of any client. Of the entities that match a client, Kafka takes the first
 * that has the key: user and client id, user and default client id, user, the same three for the default user, client id, default
 * client id.
 *
 * <p>The verdict holds whichever other steps are applied, so it does not depend on consents, order or failures.
 */
public final class QuotaEffect {
    /** Stands for every user, client id or address without a quota of its own. Kafka rejects the empty name. */
    private static final String UNNAMED = "";

    private final Map<String, Limits> byKey = new HashMap<>();

    /** A part of an entity: a name, or the default. */
    private record Part(String type, Optional<String> name) {}

    private record Limit(List<Part> entity, double value) {
        /** All clients with the same values for the entity's types share one limit, so fewer types mean more sharing. */
        boolean isTighterThan(Limit old) {
            return value < old.value || !types().containsAll(old.types());
        }

        private List<String> types() {
            return entity.stream().map(Part::type).toList();
        }

        String describe() {
            Map<String, Optional<String>> names = new HashMap<>();
            entity.forEach(part -> names.put(part.type(), part.name()));
            return value + " (" + new QuotaBackup(names, Map.of()).subject() + ")";
        }
    }

    /** The limits for one key. */
    private static final class Limits {
        private final Map<List<Part>, Limit> before = new HashMap<>();
        private final Map<List<Part>, Optional<Double>> changed = new HashMap<>();
        private final Map<String, Set<String>> names = new HashMap<>();

        boolean willHave(List<Part> entity) {
            return changed.containsKey(entity) ? changed.get(entity).isPresent() : before.containsKey(entity);
        }

        /** The names to check for one entity type: the entity's own name if it has one, otherwise every known name and {@code UNNAMED}. */
        Collection<String> matching(Map<String, Optional<String>> entity, String type) {
            return entity.getOrDefault(type, Optional.empty())
                    .map(Set::of)
                    .orElseGet(() -> names.getOrDefault(type, Set.of(UNNAMED)));
        }
    }

    public QuotaEffect(List<QuotaBackup> quotas, Collection<QuotaChange> steps) {
        for (QuotaBackup quota : quotas) {
            List<Part> entity = parts(quota.entity());
            quota.limits()
                    .forEach((key, value) ->
                            registerAndGetLimits(key, entity).before.put(entity, new Limit(entity, value)));
        }
        for (QuotaChange change : steps) {
            List<Part> entity = parts(change.entity());
            registerAndGetLimits(change.key(), entity).changed.put(entity, change.to());
        }
    }

    private Limits registerAndGetLimits(String key, List<Part> entity) {
        Limits limits = byKey.computeIfAbsent(key, _ -> new Limits());
        entity.forEach(part -> part.name()
                .ifPresent(name -> limits.names
                        .computeIfAbsent(part.type(), _ -> new TreeSet<>(Set.of(UNNAMED)))
                        .add(name)));
        return limits;
    }

    /**
     * Warns if the step sets a quota of a client id that the default user's quota overrides, or creates that overriding quota. Unlike
     * {@link #tightening}, this assumes that all steps are applied.
     */
    public Optional<String> precedenceWarning(QuotaChange step) {
        Limits limits = registerAndGetLimits(step.key(), List.of());
        List<Part> entity = parts(step.entity());
        Part anybody = new Part(USER, Optional.empty());
        List<List<Part>> defaults = List.of(List.of(anybody), List.of(new Part(CLIENT_ID, Optional.empty()), anybody));
        if (step.to().isEmpty() || defaults.stream().noneMatch(limits::willHave)) {
            return Optional.empty();
        }
        // A new quota of the default user may override any existing quota. Any other step can only be overridden
        // itself.
        Set<List<Part>> affected =
                defaults.contains(entity) && step.from().isEmpty() ? limits.before.keySet() : Set.of(entity);
        List<String> clientIds = affected.stream()
                .filter(each -> each.size() == 1 && limits.willHave(each))
                .map(each -> each.getFirst())
                .filter(part -> part.type().equals(CLIENT_ID) && !limits.willHave(List.of(part, anybody)))
                .map(part -> part.name().orElse("<default>"))
                .sorted()
                .toList();
        return clientIds.isEmpty()
                ? Optional.empty()
                : Optional.of("the " + step.key() + " of " + Text.named("client-id", clientIds)
                        + " will have no effect, because the quota of user <default> takes precedence;"
                        + " declare it for both the client id and user <default>");
    }

    /** How the step would tighten a client's limit; empty if it does so for none. */
    public Optional<String> tightening(QuotaChange step) {
        Limits limits = registerAndGetLimits(step.key(), List.of());
        List<Part> entity = parts(step.entity());
        String type = step.entity().containsKey(IP) ? IP : USER;
        for (String name : limits.matching(step.entity(), type)) {
            for (String clientId : limits.matching(step.entity(), CLIENT_ID)) {
                Optional<String> found = tightening(limits, precedence(type, name, clientId), entity, step.to());
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> tightening(
            Limits limits, List<List<Part>> precedence, List<Part> entity, Optional<Double> to) {
        Optional<Limit> old = precedence.stream()
                .flatMap(each -> Optional.ofNullable(limits.before.get(each)).stream())
                .findFirst();
        int rank = precedence.indexOf(entity);
        if (old.isEmpty()) {
            return to.map(value -> "clients without a quota would get " + new Limit(entity, value).describe());
        }
        Limit effective = old.get();
        // An entity of higher precedence sets this client's limit, so the step does not affect the client.
        if (precedence.indexOf(effective.entity()) < rank) {
            return Optional.empty();
        }
        // A step without a value removes the limit, and the client falls back to an entity of lower precedence.
        List<Limit> next = to.map(value -> List.of(new Limit(entity, value)))
                .orElseGet(() -> fallbacks(limits, precedence.subList(rank + 1, precedence.size())));
        return next.stream()
                .filter(limit -> limit.isTighterThan(effective))
                .findFirst()
                .map(limit -> "clients limited to " + effective.describe() + " would "
                        + (limit.value() < effective.value() ? "get " : "share ") + limit.describe());
    }

    /** Every limit that may apply after a removal, whether or not the other steps are applied. */
    private static List<Limit> fallbacks(Limits limits, List<List<Part>> precedence) {
        List<Limit> possible = new ArrayList<>();
        for (List<Part> entity : precedence) {
            Optional<Limit> old = Optional.ofNullable(limits.before.get(entity));
            Optional<Double> changed = limits.changed.getOrDefault(entity, old.map(Limit::value));
            old.ifPresent(possible::add);
            changed.ifPresent(value -> possible.add(new Limit(entity, value)));
            // This entity has a limit both before and after the plan, so no lower one can ever apply.
            if (old.isPresent() && changed.isPresent()) {
                break;
            }
        }
        return possible;
    }

    /** Addresses have keys of their own and no client id, so the same order serves for them. */
    private static List<List<Part>> precedence(String type, String name, String clientId) {
        Part named = new Part(type, Optional.of(name));
        Part anybody = new Part(type, Optional.empty());
        Part client = new Part(CLIENT_ID, Optional.of(clientId));
        Part anyClient = new Part(CLIENT_ID, Optional.empty());
        return List.of(
                List.of(client, named),
                List.of(anyClient, named),
                List.of(named),
                List.of(client, anybody),
                List.of(anyClient, anybody),
                List.of(anybody),
                List.of(client),
                List.of(anyClient));
    }

    /** Sorted by type: the client id comes first. */
    private static List<Part> parts(Map<String, Optional<String>> entity) {
        return entity.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(entry -> new Part(entry.getKey(), entry.getValue()))
                .toList();
    }
}
