// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.access.AccessGrant;
import io.quorate.access.AccessPolicy;
import io.quorate.access.AccessRole;
import io.quorate.backup.QuotaBackup;
import io.quorate.internal.acl.AclHosts;
import io.quorate.internal.acl.LikelyMistakes;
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

/**
 * Reads the sections {@code access}, {@code quotas}, {@code users} and {@code owns} of a policy file into an {@link AccessPolicy}, for
 * {@link PolicyReader}.
 */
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
    static final String DEFAULT = LikelyMistakes.DEFAULT_NAME;

    private static final Set<AccessRole> TOPIC_ROLES =
            Set.of(AccessRole.READ_TOPICS, AccessRole.WRITE_TOPICS, AccessRole.MANAGE_TOPICS);

    private final DeclarationReader values;
    private final PolicyFileInventory inventory;
    private final AccessPolicy.Builder policy = AccessPolicy.builder();
    /** The owned names from all documents of the file. */
    private final Set<String> owned = new TreeSet<>();

    AccessSections(DeclarationReader values, PolicyFileInventory inventory) {
        this.values = values;
        this.inventory = inventory;
    }

    AccessPolicy build() {
        return policy.owned(owned()).build();
    }

    Ownership owned() {
        return new Ownership(owned);
    }

    void read(String section, Declared value) {
        switch (section) {
            case "access" -> forEachEntry(value, section, this::readGrant);
            case "quotas" -> forEachEntry(value, section, this::readQuota);
            case "users" -> readUsers(value);
            default -> readOwnedNames(value);
        }
    }

    private void readOwnedNames(Declared value) {
        for (Declared name : list(value, "owns")) {
            values.text(
                            name,
                            "owns",
                            text -> LikelyMistakes.mistakeInResourceName(ResourceType.ANY, text)
                                    .filter(_ -> !text.isEmpty() && !text.contains("=")))
                    .ifPresent(text -> values.applyOrReport(name, text, t -> {
                        inventory.addOwnedName(t, name);
                        owned.add(t);
                    }));
        }
    }

    /** Calls {@code read} for each entry of a section, which is either a list of mappings or a mapping by user name. */
    private void forEachEntry(Declared value, String section, BiConsumer<Declared, Map<String, Declared>> read) {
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
                values.addProblem(value, section + " must be a list (lines that begin with '-'), or a mapping by user");
            }
        }
    }

    private void readGrant(Declared at, Map<String, Declared> entries) {
        reportUnknownKeys(entries, GRANT_KEYS, "an entry of access");
        Optional<String> user =
                text(entries, "user", LikelyMistakes::mistakeInAclUser).map(name -> "User:" + name);
        Optional<String> principal = text(entries, "principal", LikelyMistakes::mistakeInPrincipal);
        if (user.isPresent() == principal.isPresent()) {
            values.addProblem(at, "an entry of access needs either 'user' or 'principal'");
            return;
        }
        values.applyOrReport(at, user.or(() -> principal).orElse(""), who -> {
            AccessGrant.Builder grant = AccessGrant.to(who);
            Set<String> hosts = hosts(entries.get("hosts"));
            hosts.forEach(grant::host);
            for (AccessRole role : AccessRole.values()) {
                addRole(grant, role, entries.get(role.word()), who);
            }
            Declared raw = entries.get("acls");
            if (raw != null) {
                for (Declared item : list(raw, "acls")) {
                    acls(item, who, hosts)
                            .forEach(acl -> values.applyOrReport(item, acl, a -> {
                                grant.acl(a.pattern(), a.entry());
                                inventory.addDeclaration("an ACL of " + who, item, owned -> owned.owns(a.pattern()));
                            }));
                }
            }
            policy.grant(grant.build());
        });
    }

    private Set<AclBinding> acls(Declared item, String principal, Set<String> hosts) {
        return new HashSet<>(new AclEntryFormat(values).read(item, principal, hosts.isEmpty() ? Set.of("*") : hosts));
    }

    private void addRole(AccessGrant.Builder grant, AccessRole role, @Nullable Declared value, String who) {
        if (value == null) {
            return;
        }
        if (role.isClusterWide()) {
            if (values.readBoolean(value, role.word())) {
                grant.role(role, "*");
            }
            return;
        }
        ResourceType type = TOPIC_ROLES.contains(role) ? ResourceType.TOPIC : ResourceType.ANY;
        for (Declared item : list(value, role.word())) {
            values.text(item, role.word(), name -> LikelyMistakes.mistakeInResourceName(type, name))
                    .ifPresent(name -> values.applyOrReport(item, name, n -> {
                        grant.role(role, n);
                        inventory.addDeclaration(
                                "'" + role.word() + " " + n + "' of " + who,
                                item,
                                owned -> role.acls(who, "*", n).stream().anyMatch(acl -> owned.owns(acl.pattern())));
                    }));
        }
    }

    private void readQuota(Declared at, Map<String, Declared> entries) {
        reportUnknownKeys(entries, QUOTA_KEYS, "an entry of quotas");
        // An empty name stands for the default of all users, client ids or addresses, which no file owns.
        Map<String, Optional<String>> entity = new TreeMap<>();
        Map<String, Double> limits = new TreeMap<>();
        new TreeMap<>(ENTITIES)
                .forEach((word, type) -> text(
                                entries,
                                word,
                                word.equals("user")
                                        ? LikelyMistakes::mistakeInQuotaUser
                                        : LikelyMistakes::mistakeInClientId)
                        .ifPresent(name -> entity.put(type, Optional.of(name).filter(n -> !n.equals(DEFAULT)))));
        new TreeMap<>(LIMITS).forEach((word, key) -> {
            Declared value = entries.get(word);
            if (value != null) {
                number(value, word).ifPresent(limit -> limits.put(key, limit));
            }
        });
        if (entity.isEmpty() || LIMITS.keySet().stream().noneMatch(entries::containsKey)) {
            values.addProblem(
                    at,
                    "an entry of quotas needs one of " + new TreeSet<>(ENTITIES.keySet()) + ", and one of "
                            + new TreeSet<>(LIMITS.keySet()));
            return;
        }
        if (limits.isEmpty()) {
            // Every limit was invalid, and has been reported as a problem.
            return;
        }
        QuotaBackup quota = new QuotaBackup(entity, limits);
        values.applyOrReport(at, quota, policy::quota);
        inventory.addUniqueDeclaration(
                "the " + quota.subject(),
                at,
                owned -> entity.values().stream()
                        .allMatch(name -> name.filter(owned::owns).isPresent()));
    }

    private Optional<Double> number(Declared value, String word) {
        // .inf is YAML's infinity, which an export writes for an infinite limit.
        Optional<String> text = values.text(value, word).map(t -> t.equals(".inf") ? "Infinity" : t);
        try {
            return text.map(t -> Double.valueOf(
                    word.endsWith("ByteRate")
                            ? Sizes.bytes(t.replaceFirst("/s$", "")).orElse(t)
                            : t));
        } catch (NumberFormatException _) {
            values.addProblem(
                    value,
                    word + " must be a number" + (word.endsWith("ByteRate") ? " or a size like 10 MB" : "") + ", not '"
                            + text.orElse("") + "'");
            return Optional.empty();
        }
    }

    private void readUsers(Declared value) {
        if (value.members().isPresent()) {
            for (Declared.Member member : value.members().get()) {
                boolean isAny = member.value().text().filter(String::isBlank).isPresent();
                readUser(member.key(), isAny ? List.of() : list(member.value(), "the mechanism of a user"));
            }
        } else {
            list(value, "users").forEach(name -> readUser(name, List.of()));
        }
    }

    private void readUser(Declared at, List<Declared> mechanisms) {
        String[] wanted = mechanisms.stream()
                .flatMap(mechanism -> values.text(mechanism, "a mechanism").stream())
                .toArray(String[]::new);
        values.text(at, "user", LikelyMistakes::mistakeInUserName).ifPresent(name -> {
            values.applyOrReport(at, name, n -> policy.user(n, wanted));
            inventory.addDeclaration("user " + name, at, owned -> owned.owns(name));
        });
    }

    private void reportUnknownKeys(Map<String, Declared> entries, Set<String> known, String what) {
        entries.forEach((key, value) -> {
            if (!known.contains(key) && !key.startsWith("x-")) {
                values.addProblem(value, what + " has unknown key '" + key + "'; expected one of " + known);
            }
        });
    }

    private Optional<String> text(
            Map<String, Declared> entries, String key, Function<String, Optional<String>> findMistake) {
        return Optional.ofNullable(entries.get(key)).flatMap(value -> values.text(value, key, findMistake));
    }

    private Set<String> hosts(@Nullable Declared value) {
        Set<String> hosts = new TreeSet<>();
        if (value != null) {
            if (value.items().filter(List::isEmpty).isPresent()) {
                values.addProblem(
                        value,
                        "'hosts: []' would mean every host; list the addresses, or remove 'hosts' if every host is meant");
            }
            list(value, "hosts")
                    .forEach(item ->
                            values.text(item, "host", AclHosts::likelyMistake).ifPresent(hosts::add));
        }
        return hosts;
    }

    /** Returns the items of a list. A single value counts as a list with one item. */
    private List<Declared> list(Declared value, String what) {
        if (value.text().isEmpty() && value.items().isEmpty() && value.members().isEmpty()) {
            values.addProblem(value, what + " must be a list");
        }
        return value.items().orElse(List.of(value));
    }
}
