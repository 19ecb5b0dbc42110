// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Finds values that Kafka accepts but that are almost certainly mistakes, because they match nothing. Each method returns what is wrong
 * and what was probably meant. A cluster can really hold such a value, so a file can insist on it under {@code verbatim}.
 */
public final class Slips {
    /** How a declaration names the default entity of a quota. */
    public static final String DEFAULT_NAME = "<default>";

    private static final Set<String> YAML_WORDS = Set.of("true", "false", "null", "~");
    private static final Pattern TOPIC = Pattern.compile("[a-zA-Z0-9._-]+");
    private static final Pattern PRINCIPAL = Pattern.compile("(?is)(user|group):.*");
    private static final Pattern SPACED_DN = Pattern.compile("(?<!\\\\), +[A-Za-z]+=");
    private static final Pattern GLOB = Pattern.compile("[\\w.-]*[\\w-]\\*");
    private static final Pattern DEFAULT = Pattern.compile("(?i)<?default>?");
    private static final Pattern ALMOST_USER = Pattern.compile("(?i)users?|usr|uesr|usre|user[_-]?name");
    /** Not {@code $Default} or {@code $ConnectionString}, which Event Hubs has. */
    private static final Pattern TEMPLATE = Pattern.compile("\\$[{(]|\\{\\{|\\$[A-Z][A-Z0-9_]+\\b");

    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Z}&&[^ ]]");

    /** Kafka's {@code AclEntry.supportedOperations}, and DELETE on the cluster, which the controller checks to delete topics. */
    private static final Map<ResourceType, List<String>> CHECKED = Map.of(
            ResourceType.TOPIC,
                    List.of(
                            "READ",
                            "WRITE",
                            "CREATE",
                            "DELETE",
                            "ALTER",
                            "DESCRIBE",
                            "DESCRIBE_CONFIGS",
                            "ALTER_CONFIGS"),
            ResourceType.GROUP, List.of("READ", "DELETE", "DESCRIBE", "DESCRIBE_CONFIGS", "ALTER_CONFIGS"),
            ResourceType.TRANSACTIONAL_ID, List.of("WRITE", "DESCRIBE", "TWO_PHASE_COMMIT"),
            ResourceType.CLUSTER,
                    List.of(
                            "CREATE",
                            "DELETE",
                            "ALTER",
                            "DESCRIBE",
                            "CLUSTER_ACTION",
                            "DESCRIBE_CONFIGS",
                            "ALTER_CONFIGS",
                            "IDEMPOTENT_WRITE"),
            ResourceType.DELEGATION_TOKEN, List.of("DESCRIBE"),
            ResourceType.USER, List.of("CREATE_TOKENS", "DESCRIBE_TOKENS"));

    private Slips() {}

    /** The names of the operations that brokers check on a type of resource. */
    public static List<String> checkedOperations(ResourceType type) {
        return CHECKED.getOrDefault(type, List.of());
    }

    /** What no kind of name is meant to have. */
    public static Optional<String> anyName(String name) {
        if (TEMPLATE.matcher(name).find()) {
            return Optional.of("is taken literally, because variables are not expanded; render the template first");
        }
        return INVISIBLE
                .matcher(name)
                .results()
                .findFirst()
                .map(found -> String.format(
                        Locale.ROOT,
                        "has the invisible character U+%04X at position %d; remove it",
                        name.codePointAt(found.start()),
                        found.start() + 1));
    }

    /** A resource name in which a final {@code *} stands for a prefix. */
    public static Optional<String> name(ResourceType type, String name) {
        if (name.equals("*")) {
            return Optional.empty();
        }
        if (name.equals(".*")) {
            return Optional.of("is not a regular expression here, but the prefix '.'; write '*' for all names");
        }
        if (YAML_WORDS.contains(name.toLowerCase(Locale.ROOT))) {
            return Optional.of("would be treated as a name; list the names, write '*' for all, or remove the key");
        }
        return exact(type, name.endsWith("*") ? name.substring(0, name.length() - 1) : name, name);
    }

    /** A name beside {@code pattern: prefixed}. */
    public static Optional<String> prefix(ResourceType type, String name) {
        return name.endsWith("*")
                ? Optional.of("with 'pattern: prefixed' makes the * part of the prefix; remove 'pattern'")
                : exact(type, name, name);
    }

    private static Optional<String> exact(ResourceType type, String stem, String name) {
        if (anyName(stem).isPresent()) {
            return anyName(stem);
        }
        if (stem.contains(",")) {
            return Optional.of("is one name with a comma in it; for several, write [" + name + "]");
        }
        if (stem.contains("*")) {
            return Optional.of(
                    "has a * that is not a wildcard, because Kafka matches only full names and prefixes; list the"
                            + " names, or write a prefix such as 'shop.*'");
        }
        if (type == ResourceType.TOPIC && !TOPIC.matcher(stem).matches()) {
            return Optional.of("matches no topic, because topic names have only letters, digits, '.', '_' and '-';"
                    + " write a name, a prefix such as 'shop.*', or a list of them");
        }
        return blanks(stem);
    }

    /** A principal with its type. */
    public static Optional<String> principal(String principal) {
        int colon = principal.indexOf(':');
        String type = principal.substring(0, Math.max(0, colon));
        String name = principal.substring(colon + 1);
        if (!type.equals("User") && ALMOST_USER.matcher(type.strip()).matches()) {
            return Optional.of(
                    "matches no principal, because the type is spelled 'User'; write 'User:" + name.strip() + "'");
        }
        return anyName(principal).or(() -> aclUser(name));
    }

    /** The user of an ACL, where {@code *} is everybody. */
    public static Optional<String> aclUser(String name) {
        return name.equals("*") ? Optional.empty() : user(name);
    }

    /** The user of a quota. */
    public static Optional<String> quotaUser(String name) {
        return name.equals("*") || DEFAULT.matcher(name).matches() ? clientId(name) : user(name);
    }

    public static Optional<String> user(String name) {
        if (name.equals(DEFAULT_NAME)) {
            return Optional.of(
                    "is treated as a name, because only quotas have a default; name the user, or write '*' for all"
                            + " users in access");
        }
        if (PRINCIPAL.matcher(name).matches()) {
            return Optional.of("is a principal where a user name is expected; write '"
                    + name.substring(name.indexOf(':') + 1).strip() + "', or use the key 'principal' in access");
        }
        if (name.equals("~") || name.equals("null")) {
            return Optional.of("would be treated as a user name; name the user");
        }
        // The subject of a certificate has commas, and may have a star.
        if (name.contains("=")) {
            return SPACED_DN.matcher(name).find()
                    ? Optional.of("does not match a certificate, whose subject Kafka writes without spaces after"
                            + " the commas; remove them")
                    : blanks(name);
        }
        if (name.contains(",")) {
            return Optional.of("is one user with a comma in its name; write an entry for each user");
        }
        return name.contains("*")
                ? Optional.of(
                        "has a * that is not a wildcard, because Kafka matches only full user names; name each user")
                : blanks(name);
    }

    public static Optional<String> clientId(String id) {
        if (DEFAULT.matcher(id).matches() && !id.equals(DEFAULT_NAME)) {
            return Optional.of(
                    "is treated as a name; write " + DEFAULT_NAME + " for all that have no quota of their own");
        }
        if (id.contains("*") || id.contains(",")) {
            return Optional.of("is taken literally, because a quota has no wildcards or lists; write an entry for"
                    + " each name, or " + DEFAULT_NAME + " for all that have no quota of their own");
        }
        return blanks(id);
    }

    /** A regular expression for whole topic names. */
    public static Optional<String> regex(String regex) {
        if (GLOB.matcher(regex).matches()) {
            return Optional.of("is a regular expression, in which * repeats the last character; for a prefix, write '"
                    + regex.substring(0, regex.length() - 1).replace(".", "\\.") + ".*'");
        }
        if (regex.isBlank() || regex.startsWith("/")) {
            return Optional.of("matches no topic; write a regular expression without slashes around it");
        }
        return regex.contains(",") && !regex.contains("{") && !regex.contains("[")
                ? Optional.of("matches no topic, because no name has a comma; separate alternatives with |")
                : Optional.empty();
    }

    private static Optional<String> blanks(String name) {
        if (name.isBlank()) {
            return Optional.of("is empty; write a name");
        }
        return name.equals(name.strip())
                ? anyName(name)
                : Optional.of("begins or ends with a space; write '" + name.strip() + "'");
    }
}
