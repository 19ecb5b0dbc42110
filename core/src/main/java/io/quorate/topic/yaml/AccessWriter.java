// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.access.AccessGrant;
import io.quorate.access.AccessPolicy;
import io.quorate.backup.QuotaBackup;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Converts an {@link AccessPolicy} to the sections that {@link AccessSections} reads. */
final class AccessWriter {
    private static final String USER = "User:";

    private AccessWriter() {}

    /** Adds the sections that are not empty to {@code root}. */
    static void write(AccessPolicy policy, Map<String, Object> root) {
        put(root, "owns", List.copyOf(policy.owned().names()));
        put(root, "access", policy.grants().stream().map(AccessWriter::grant).toList());
        put(root, "quotas", policy.quotas().stream().map(AccessWriter::quota).toList());
        if (!policy.users().isEmpty()) {
            Map<String, Object> users = new LinkedHashMap<>();
            policy.users().forEach((name, mechanisms) -> users.put(name, List.copyOf(mechanisms)));
            root.put("users", users);
        }
    }

    private static void put(Map<String, Object> root, String section, List<?> entries) {
        if (!entries.isEmpty()) {
            root.put(section, entries);
        }
    }

    private static Map<String, Object> grant(AccessGrant grant) {
        Map<String, Object> words = new LinkedHashMap<>();
        String principal = grant.principal();
        boolean isUser = principal.startsWith(USER);
        words.put(isUser ? "user" : "principal", isUser ? principal.substring(USER.length()) : principal);
        if (!grant.hosts().equals(Set.of("*"))) {
            words.put("hosts", List.copyOf(grant.hosts()));
        }
        grant.roles()
                .forEach((role, names) -> words.put(role.word(), role.isClusterWide() ? true : List.copyOf(names)));
        put(
                words,
                "acls",
                grant.rawAcls().stream()
                        .map(acl -> AclEntryFormat.write(acl, grant.hosts()))
                        .toList());
        return words;
    }

    private static Map<String, Object> quota(QuotaBackup quota) {
        Map<String, Object> words = new LinkedHashMap<>();
        // Sorted, because the order of Map.of differs from one JVM to the next. In reverse, the user comes first.
        new TreeMap<>(AccessSections.ENTITIES).descendingMap().forEach((word, type) -> {
            if (quota.entity().containsKey(type)) {
                words.put(word, quota.entity().get(type).orElse(AccessSections.DEFAULT));
            }
        });
        new TreeMap<>(AccessSections.LIMITS).forEach((word, key) -> {
            Double limit = quota.limits().get(key);
            if (limit != null) {
                boolean isWhole = limit == Math.rint(limit) && Math.abs(limit) < 1L << 53;
                words.put(word, isWhole ? (Object) limit.longValue() : limit);
            }
        });
        return words;
    }
}
