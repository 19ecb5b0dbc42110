// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.internal.acl.AclHosts;
import io.quorate.internal.acl.AclText;
import io.quorate.internal.acl.LikelyMistakes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Reads and writes the entries of a grant's {@code acls} list, the individual ACLs that no role covers:
 * {@code {deny: [WRITE], topic: audit.*}}.
 */
final class AclEntryFormat {
    private static final Map<String, ResourceType> RESOURCES = resources();
    static final Set<String> KEYS = keys();

    private static final Set<String> NEGATIVE_VALUES = Set.of("false", "no", "n", "off", "0", "none", "null", "~", "");

    private final DeclarationReader values;

    AclEntryFormat(DeclarationReader values) {
        this.values = values;
    }

    private static Map<String, ResourceType> resources() {
        Map<String, ResourceType> resources = new LinkedHashMap<>();
        resources.put("topic", ResourceType.TOPIC);
        resources.put("group", ResourceType.GROUP);
        resources.put("transactionalId", ResourceType.TRANSACTIONAL_ID);
        resources.put("cluster", ResourceType.CLUSTER);
        resources.put("delegationToken", ResourceType.DELEGATION_TOKEN);
        resources.put("userName", ResourceType.USER);
        return resources;
    }

    private static Set<String> keys() {
        Set<String> keys = new TreeSet<>(RESOURCES.keySet());
        keys.addAll(Set.of("allow", "deny", "host", "pattern"));
        return keys;
    }

    /** Returns the ACLs that one entry declares, one for each operation and host. Records a problem for an invalid entry. */
    List<AclBinding> read(Declared item, String principal, Set<String> hosts) {
        Map<String, Declared> entries = values.mapping(item, "an ACL", KEYS);
        List<String> types =
                RESOURCES.keySet().stream().filter(entries::containsKey).toList();
        Declared allowed = entries.get("allow");
        Declared denied = entries.get("deny");
        if (types.size() != 1 || (allowed == null) == (denied == null)) {
            values.addProblem(item, "an ACL needs either 'allow' or 'deny', and one of " + RESOURCES.keySet());
            return List.of();
        }
        String type = types.getFirst();
        Declared named = entries.getOrDefault(type, item);
        Set<String> effectiveHosts = Optional.ofNullable(entries.get("host"))
                .flatMap(host -> values.text(host, "host", AclHosts::likelyMistake))
                .map(Set::of)
                .orElse(hosts);
        // Without the key 'pattern', the name decides: a trailing star makes it a prefix.
        String patternType = text(entries, "pattern").orElse("");
        List<ResourcePattern> patterns = new ArrayList<>();
        values.text(named, type, name -> likelyMistake(type, name, patternType))
                .ifPresent(name -> values.applyOrReport(named, name, n -> patterns.add(pattern(type, n, patternType))));
        Declared operations = allowed != null ? allowed : denied;
        AclPermissionType permission = allowed != null ? AclPermissionType.ALLOW : AclPermissionType.DENY;
        if (operations != null && operations.items().filter(List::isEmpty).isPresent()) {
            values.addProblem(
                    operations, "an ACL with no operation has no effect; list operations, write ALL, or remove it");
        }
        List<AclBinding> acls = new ArrayList<>();
        for (Declared word :
                operations == null ? List.<Declared>of() : operations.items().orElse(List.of(operations))) {
            AclOperation operation =
                    AclOperation.fromString(values.text(word, "an operation").orElse(""));
            if (operation.isUnknown() || operation == AclOperation.ANY) {
                values.addProblem(
                        word,
                        "expected an ACL operation such as READ or ALTER_CONFIGS, found '"
                                + word.text().orElse("") + "'; write several as [READ, WRITE]");
            } else {
                if (denied != null) {
                    flagIneffectiveDenial(word, operation, type);
                }
                patterns.forEach(pattern -> effectiveHosts.forEach(host -> acls.add(
                        new AclBinding(pattern, new AccessControlEntry(principal, host, operation, permission)))));
            }
        }
        return acls;
    }

    private void flagIneffectiveDenial(Declared at, AclOperation operation, String type) {
        List<String> checked = LikelyMistakes.checkedOperations(RESOURCES.getOrDefault(type, ResourceType.UNKNOWN));
        if (operation != AclOperation.ALL && !checked.contains(operation.name())) {
            values.verbatim()
                    .addLikelyMistake(
                            at,
                            "deny",
                            operation.name() + " on " + type,
                            "denies nothing, because brokers check only " + checked + " there; deny one of these"
                                    + (type.equals("cluster") ? ", or write topic: '*' for all topics" : ""));
        }
    }

    private static Optional<String> likelyMistake(String word, String name, String patternType) {
        ResourceType type = RESOURCES.getOrDefault(word, ResourceType.UNKNOWN);
        if (type == ResourceType.CLUSTER || (type == ResourceType.USER && !name.isBlank())) {
            return LikelyMistakes.mistakeInAnyName(name);
        }
        if (patternType.equals("prefixed")) {
            return LikelyMistakes.mistakeInPrefix(type, name);
        }
        // 'pattern: literal' is how a file says that a name really ends with a star.
        return patternType.equals("literal") && name.endsWith("*")
                ? LikelyMistakes.mistakeInAnyName(name)
                : LikelyMistakes.mistakeInResourceName(type, name);
    }

    private static ResourcePattern pattern(String word, String name, String patternType) {
        ResourceType type = RESOURCES.getOrDefault(word, ResourceType.UNKNOWN);
        if (type == ResourceType.CLUSTER) {
            if (NEGATIVE_VALUES.contains(name.toLowerCase(Locale.ROOT))) {
                throw new IllegalArgumentException("'cluster: " + name
                        + "' names no resource; write 'cluster: true', name a topic or group, or remove the ACL");
            }
            return new ResourcePattern(
                    type,
                    Resource.CLUSTER_NAME,
                    patternType.equals("prefixed") ? PatternType.PREFIXED : PatternType.LITERAL);
        }
        return switch (patternType) {
            case "" -> AclText.pattern(type, name);
            case "literal" -> new ResourcePattern(type, name, PatternType.LITERAL);
            case "prefixed" -> new ResourcePattern(type, name, PatternType.PREFIXED);
            default ->
                throw new IllegalArgumentException("pattern must be literal or prefixed, not '" + patternType + "'");
        };
    }

    private Optional<String> text(Map<String, Declared> entries, String key) {
        Declared value = entries.get(key);
        return value == null ? Optional.empty() : values.text(value, key);
    }

    /** Writes what {@link #read} reads, in the same words. */
    static Map<String, Object> write(AclBinding acl, Set<String> hosts) {
        Map<String, Object> words = new LinkedHashMap<>();
        words.put(
                acl.entry().permissionType().name().toLowerCase(Locale.ROOT),
                acl.entry().operation().name());
        ResourcePattern pattern = acl.pattern();
        RESOURCES.forEach((word, type) -> {
            if (type == pattern.resourceType()) {
                words.put(
                        word,
                        type == ResourceType.CLUSTER
                                ? true
                                : AclText.name(pattern).orElse(pattern.name()));
            }
        });
        // Write 'pattern' only if the name alone would not be read back as the same pattern.
        if (pattern.resourceType() == ResourceType.CLUSTER
                ? pattern.patternType() == PatternType.PREFIXED
                : AclText.name(pattern).isEmpty()) {
            words.put("pattern", pattern.patternType().name().toLowerCase(Locale.ROOT));
        }
        if (!hosts.equals(Set.of(acl.entry().host()))) {
            words.put("host", acl.entry().host());
        }
        return words;
    }
}
