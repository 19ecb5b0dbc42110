// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.access.AccessGrant;
import io.quorate.access.AccessPolicy;
import io.quorate.access.AccessRole;
import io.quorate.backup.QuotaBackup;
import io.quorate.internal.AclHosts;
import io.quorate.internal.Slips;
import io.quorate.topic.Ownership;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Reads who may do what, and how much of it: the sections {@code access}, {@code quotas}, {@code users} and {@code owns}. */
final class AccessSections {
    static final Set<String> KEYS = Set.of("access", "quotas", "users", "owns");

    /** Kafka's names of entities and limits, by the words in files. */
    static final Map<String, String> ENTITIES = Map.of("user", "user", "clientId", "client-id", "ip", "ip");

    static final Map<String, String> LIMITS = Map.of(
            "producerByteRate", "producer_byte_rate",
            "consumerByteRate", "consumer_byte_rate",
            "requestPercentage", "request_percentage",
            "controllerMutationRate", "controller_mutation_rate",
            "connectionCreationRate", "connection_creation_rate");

    static final Set<String> GRANT_KEYS = Stream.concat(
                    Stream.of("user", "principal", "hosts", "acls"),
                    Arrays.stream(AccessRole.values()).map(AccessRole::word))
            .collect(Collectors.toCollection(TreeSet::new));

    static final Set<String> QUOTA_KEYS = Stream.of(ENTITIES, LIMITS)
            .flatMap(words -> words.keySet().stream())
            .collect(Collectors.toCollection(TreeSet::new));

    /** The default of all users, client ids or addresses. */
    static final String DEFAULT = Slips.DEFAULT_NAME;

    private static final Set<AccessRole> OF_TOPICS =
            Set.of(AccessRole.READ_TOPICS, AccessRole.WRITE_TOPICS, AccessRole.MANAGE_TOPICS);

    private final DeclarationReader values;
    private final Claims claims;
    private final AccessPolicy.Builder policy = AccessPolicy.builder();
    /** Of all documents of a file. */
    private final Set<String> owned = new TreeSet<>();

    AccessSections(DeclarationReader values, Claims claims) {
        this.values = values;
        this.claims = claims;
    }

    AccessPolicy build() {
        return policy.owned(owned()).build();
    }

    Ownership owned() {
        return new Ownership(owned);
    }

    void read(String section, Declared value) {
        switch (section) {
            case "access" -> each(value, section, this::grant);
            case "quotas" -> each(value, section, this::quota);
            case "users" -> users(value);
            default -> owns(value);
        }
    }

    private void owns(Declared value) {
        for (Declared name : list(value, "owns")) {
            values.text(name, "owns", text -> Slips.name(ResourceType.ANY, text)
                            .filter(any -> !text.isEmpty() && !text.contains("=")))
                    .ifPresent(text -> values.checked(name, text, t -> {
                        claims.owns(t, name);
                        owned.add(t);
                    }));
        }
    }

    /** A list of mappings, or a mapping by the name of the user. */
    private void each(Declared value, String section, BiConsumer<Declared, Map<String, Declared>> read) {
        Optional<List<Declared>> items = value.items();
        if (items.isPresent()) {
            items.get().forEach(item -> read.accept(item, values.mapping(item, "an entry of " + section, Set.of())));
        } else {
            for (Declared.Member member : value.members().orElse(List.of())) {
                Map<String, Declared> entries =
                        new LinkedHashMap<>(values.mapping(member.value(), "an entry of " + section, Set.of()));
                if (!entries.containsKey("user") && !entries.containsKey("principal")) {
                    entries.put("user", member.key());
                }
                read.accept(member.key(), entries);
            }
            if (value.members().isEmpty()) {
                values.problem(value, section + " must be a list (lines that begin with '-'), or a mapping by user");
            }
        }
    }

    private void grant(Declared at, Map<String, Declared> entries) {
        known(entries, GRANT_KEYS, "an entry of access");
        Optional<String> user = text(entries, "user", Slips::aclUser).map(name -> "User:" + name);
        Optional<String> principal = text(entries, "principal", Slips::principal);
        if (user.isPresent() == principal.isPresent()) {
            values.problem(at, "an entry of access needs either 'user' or 'principal'");
            return;
        }
        values.checked(at, user.or(() -> principal).orElse(""), who -> {
            AccessGrant.Builder grant = AccessGrant.to(who);
            Set<String> hosts = hosts(entries.get("hosts"));
            hosts.forEach(grant::host);
            for (AccessRole role : AccessRole.values()) {
                role(grant, role, entries.get(role.word()), who);
            }
            Declared raw = entries.get("acls");
            if (raw != null) {
                for (Declared item : list(raw, "acls")) {
                    acls(item, who, hosts)
                            .forEach(acl -> values.checked(item, acl, a -> {
                                grant.acl(a.pattern(), a.entry());
                                claims.says("an ACL of " + who, item, owned -> owned.owns(a.pattern()));
                            }));
                }
            }
            policy.grant(grant.build());
        });
    }

    private Set<AclBinding> acls(Declared item, String principal, Set<String> hosts) {
        return new HashSet<>(new AclWords(values).read(item, principal, hosts.isEmpty() ? Set.of("*") : hosts));
    }

    private void role(AccessGrant.Builder grant, AccessRole role, @Nullable Declared value, String who) {
        if (value == null) {
            return;
        }
        if (role.isClusterWide()) {
            if (values.isTrue(value, role.word())) {
                grant.role(role, "*");
            }
            return;
        }
        ResourceType type = OF_TOPICS.contains(role) ? ResourceType.TOPIC : ResourceType.ANY;
        for (Declared item : list(value, role.word())) {
            values.text(item, role.word(), name -> Slips.name(type, name))
                    .ifPresent(name -> values.checked(item, name, n -> {
                        grant.role(role, n);
                        claims.says(
                                "'" + role.word() + " " + n + "' of " + who,
                                item,
                                owned -> role.acls(who, "*", n).stream().anyMatch(acl -> owned.owns(acl.pattern())));
                    }));
        }
    }

    private void quota(Declared at, Map<String, Declared> entries) {
        known(entries, QUOTA_KEYS, "an entry of quotas");
        Map<String, Optional<String>> entity = new TreeMap<>();
        Map<String, Double> limits = new TreeMap<>();
        new TreeMap<>(ENTITIES)
                .forEach((word, type) -> text(entries, word, word.equals("user") ? Slips::quotaUser : Slips::clientId)
                        .ifPresent(name -> entity.put(type, Optional.of(name).filter(n -> !n.equals(DEFAULT)))));
        new TreeMap<>(LIMITS).forEach((word, key) -> {
            Declared value = entries.get(word);
            if (value != null) {
                number(value, word).ifPresent(limit -> limits.put(key, limit));
            }
        });
        if (entity.isEmpty() || LIMITS.keySet().stream().noneMatch(entries::containsKey)) {
            values.problem(
                    at,
                    "an entry of quotas needs one of " + new TreeSet<>(ENTITIES.keySet()) + ", and one of "
                            + new TreeSet<>(LIMITS.keySet()));
            return;
        }
        if (limits.isEmpty()) {
            // Each of them has been refused.
            return;
        }
        QuotaBackup quota = new QuotaBackup(entity, limits);
        values.checked(at, quota, policy::quota);
        claims.saysOnce("the " + quota.subject(), at, owned -> entity.values().stream()
                .allMatch(name -> name.filter(owned::owns).isPresent()));
    }

    private Optional<Double> number(Declared value, String word) {
        // YAML's word for it, which is what an export has for an infinite limit.
        Optional<String> text = values.text(value, word).map(t -> t.equals(".inf") ? "Infinity" : t);
        try {
            return text.map(t -> Double.valueOf(
                    word.endsWith("ByteRate")
                            ? Sizes.bytes(t.replaceFirst("/s$", "")).orElse(t)
                            : t));
        } catch (NumberFormatException e) {
            values.problem(
                    value,
                    word + " must be a number" + (word.endsWith("ByteRate") ? " or a size like 10 MB" : "") + ", not '"
                            + text.orElse("") + "'");
            return Optional.empty();
        }
    }

    private void users(Declared value) {
        if (value.members().isPresent()) {
            for (Declared.Member member : value.members().get()) {
                boolean isAny = member.value().text().filter(String::isBlank).isPresent();
                user(member.key(), isAny ? List.of() : list(member.value(), "the mechanism of a user"));
            }
        } else {
            list(value, "users").forEach(name -> user(name, List.of()));
        }
    }

    private void user(Declared at, List<Declared> mechanisms) {
        String[] wanted = mechanisms.stream()
                .flatMap(mechanism -> values.text(mechanism, "a mechanism").stream())
                .toArray(String[]::new);
        values.text(at, "user", Slips::user).ifPresent(name -> {
            values.checked(at, name, n -> policy.user(n, wanted));
            claims.says("user " + name, at, owned -> owned.owns(name));
        });
    }

    private void known(Map<String, Declared> entries, Set<String> known, String what) {
        entries.forEach((key, value) -> {
            if (!known.contains(key) && !key.startsWith("x-")) {
                values.problem(value, what + " has unknown key '" + key + "'; expected one of " + known);
            }
        });
    }

    private Optional<String> text(Map<String, Declared> entries, String key, Function<String, Optional<String>> slip) {
        return Optional.ofNullable(entries.get(key)).flatMap(value -> values.text(value, key, slip));
    }

    private Set<String> hosts(@Nullable Declared value) {
        Set<String> hosts = new TreeSet<>();
        if (value != null) {
            if (value.items().filter(List::isEmpty).isPresent()) {
                values.problem(
                        value,
                        "'hosts: []' would mean every host; list the addresses, or remove 'hosts' if every host is meant");
            }
            list(value, "hosts")
                    .forEach(item -> values.text(item, "host", AclHosts::slip).ifPresent(hosts::add));
        }
        return hosts;
    }

    /** One value stands for a list of it. */
    private List<Declared> list(Declared value, String what) {
        if (value.text().isEmpty() && value.items().isEmpty() && value.members().isEmpty()) {
            values.problem(value, what + " must be a list");
        }
        return value.items().orElse(List.of(value));
    }
}
