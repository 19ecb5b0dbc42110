// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.acl;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Finds names in ACLs, quotas and topic patterns that are valid but almost certainly mistakes, because they match nothing. Kafka would
 * accept such an ACL or quota, and it would silently have no effect.
 *
 * <p>The readers of policy files call these checks for the values that they read, and direct edits of ACLs call some of them. Each check
 * returns what is wrong and what was probably meant, as a clause whose subject is the value, or nothing if the value is plausible. A
 * cluster can really hold such a value, so a file can insist on it under {@code verbatim}.
 */
public final class LikelyMistakes {
    /** How a declaration names the default entity of a quota. */
    public static final String DEFAULT_NAME = "<default>";

    private static final Set<String> YAML_WORDS = Set.of("true", "false", "null", "~");
    private static final Pattern LEGAL_TOPIC_NAME = Pattern.compile("[a-zA-Z0-9._-]+");
    private static final Pattern PRINCIPAL_WITH_TYPE = Pattern.compile("(?is)(user|group):.*");

    /** Matches a space after a comma that separates the parts of a certificate's subject, as in {@code CN=a, OU=b}. */
    private static final Pattern SPACED_DN = Pattern.compile("(?<!\\\\), +[A-Za-z]+=");

    /** Matches a shell pattern such as {@code orders*}, which means something else as a regular expression. */
    private static final Pattern GLOB = Pattern.compile("[\\w.-]*[\\w-]\\*");

    private static final Pattern ANY_FORM_OF_DEFAULT = Pattern.compile("(?i)<?default>?");
    private static final Pattern MISSPELT_USER_TYPE = Pattern.compile("(?i)users?|usr|uesr|usre|user[_-]?name");

    /**
     * Matches a template's variable that was not expanded, but not {@code $Default} or {@code $ConnectionString}, which Event Hubs uses as
     * names.
     */
    private static final Pattern TEMPLATE_VARIABLE = Pattern.compile("\\$[{(]|\\{\\{|\\$[A-Z][A-Z0-9_]+\\b");

    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Z}&&[^ ]]");

    /** Kafka's {@code AclEntry.supportedOperations}, and DELETE on the cluster, which the controller checks to delete topics. */
    private static final Map<ResourceType, List<String>> CHECKED_OPERATIONS = Map.of(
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

    private LikelyMistakes() {}

    /** Returns the names of the operations that brokers check on a type of resource. An ACL for another one, except ALL, has no effect. */
    public static List<String> checkedOperations(ResourceType type) {
        return CHECKED_OPERATIONS.getOrDefault(type, List.of());
    }

    /** Checks for what no kind of name should have: a variable that was not expanded, or an invisible character. */
    public static Optional<String> mistakeInAnyName(String name) {
        if (TEMPLATE_VARIABLE.matcher(name).find()) {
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

    /** Checks a resource name in which a final {@code *} stands for a prefix. */
    public static Optional<String> mistakeInResourceName(ResourceType type, String name) {
        if (name.equals("*")) {
            return Optional.empty();
        }
        if (name.equals(".*")) {
            return Optional.of("is not a regular expression here, but the prefix '.'; write '*' for all names");
        }
        if (YAML_WORDS.contains(name.toLowerCase(Locale.ROOT))) {
            return Optional.of("would be treated as a name; list the names, write '*' for all, or remove the key");
        }
        return mistakeInLiteralPart(type, name.endsWith("*") ? name.substring(0, name.length() - 1) : name, name);
    }

    /** Checks a resource name that is declared with {@code pattern: prefixed}, where a final {@code *} would be taken literally. */
    public static Optional<String> mistakeInPrefix(ResourceType type, String name) {
        return name.endsWith("*")
                ? Optional.of("with 'pattern: prefixed' makes the * part of the prefix; remove 'pattern'")
                : mistakeInLiteralPart(type, name, name);
    }

    /**
     * Checks the text that Kafka compares literally.
     *
     * @param literalPart the name without the final {@code *} that marks a prefix
     * @param writtenName the name as it was written, for the message
     */
    private static Optional<String> mistakeInLiteralPart(ResourceType type, String literalPart, String writtenName) {
        if (mistakeInAnyName(literalPart).isPresent()) {
            return mistakeInAnyName(literalPart);
        }
        if (literalPart.contains(",")) {
            return Optional.of("is one name with a comma in it; for several, write [" + writtenName + "]");
        }
        if (literalPart.contains("*")) {
            return Optional.of(
                    "has a * that is not a wildcard, because Kafka matches only full names and prefixes; list the"
                            + " names, or write a prefix such as 'shop.*'");
        }
        if (type == ResourceType.TOPIC && !LEGAL_TOPIC_NAME.matcher(literalPart).matches()) {
            return Optional.of("matches no topic, because topic names have only letters, digits, '.', '_' and '-';"
                    + " write a name, a prefix such as 'shop.*', or a list of them");
        }
        return mistakeInSpacingOrAnyName(literalPart);
    }

    /** Checks a principal with its type, such as {@code User:shop}. */
    public static Optional<String> mistakeInPrincipal(String principal) {
        int colon = principal.indexOf(':');
        String type = principal.substring(0, Math.max(0, colon));
        String name = principal.substring(colon + 1);
        if (!type.equals("User") && MISSPELT_USER_TYPE.matcher(type.strip()).matches()) {
            return Optional.of(
                    "matches no principal, because the type is spelled 'User'; write 'User:" + name.strip() + "'");
        }
        return mistakeInAnyName(principal).or(() -> mistakeInAclUser(name));
    }

    /** Checks the user of an ACL, where {@code *} stands for all users. */
    public static Optional<String> mistakeInAclUser(String name) {
        return name.equals("*") ? Optional.empty() : mistakeInUserName(name);
    }

    /** Checks the user of a quota. For a {@code *} or a form of {@code default}, the rules and the advice for client ids apply. */
    public static Optional<String> mistakeInQuotaUser(String name) {
        return name.equals("*") || ANY_FORM_OF_DEFAULT.matcher(name).matches()
                ? mistakeInClientId(name)
                : mistakeInUserName(name);
    }

    /** Checks the name of a single user, which has no type prefix and no wildcard. */
    public static Optional<String> mistakeInUserName(String name) {
        if (name.equals(DEFAULT_NAME)) {
            return Optional.of(
                    "is treated as a name, because only quotas have a default; name the user, or write '*' for all"
                            + " users in access");
        }
        if (PRINCIPAL_WITH_TYPE.matcher(name).matches()) {
            return Optional.of("is a principal where a user name is expected; write '"
                    + name.substring(name.indexOf(':') + 1).strip() + "', or use the key 'principal' in access");
        }
        if (name.equals("~") || name.equals("null")) {
            return Optional.of("would be treated as a user name; name the user");
        }
        // A name with = is taken as the subject of a certificate, which has commas and may have a star.
        if (name.contains("=")) {
            return SPACED_DN.matcher(name).find()
                    ? Optional.of("does not match a certificate, whose subject Kafka writes without spaces after"
                            + " the commas; remove them")
                    : mistakeInSpacingOrAnyName(name);
        }
        if (name.contains(",")) {
            return Optional.of("is one user with a comma in its name; write an entry for each user");
        }
        return name.contains("*")
                ? Optional.of(
                        "has a * that is not a wildcard, because Kafka matches only full user names; name each user")
                : mistakeInSpacingOrAnyName(name);
    }

    /** Checks the client id of a quota. */
    public static Optional<String> mistakeInClientId(String id) {
        if (ANY_FORM_OF_DEFAULT.matcher(id).matches() && !id.equals(DEFAULT_NAME)) {
            return Optional.of(
                    "is treated as a name; write " + DEFAULT_NAME + " for all that have no quota of their own");
        }
        if (id.contains("*") || id.contains(",")) {
            return Optional.of("is taken literally, because a quota has no wildcards or lists; write an entry for"
                    + " each name, or " + DEFAULT_NAME + " for all that have no quota of their own");
        }
        return mistakeInSpacingOrAnyName(id);
    }

    /** Checks a regular expression that must match whole topic names. */
    public static Optional<String> mistakeInTopicRegex(String regex) {
        if (GLOB.matcher(regex).matches()) {
            return Optional.of("is a regular expression, in which * repeats the last character; for a prefix, write '"
                    + regex.substring(0, regex.length() - 1).replace(".", "\\.") + ".*'");
        }
        if (regex.isBlank() || regex.startsWith("/")) {
            return Optional.of("matches no topic; write a regular expression without slashes around it");
        }
        // A comma is legitimate in a quantifier such as {1,3}, or in a character class.
        return regex.contains(",") && !regex.contains("{") && !regex.contains("[")
                ? Optional.of("matches no topic, because no name has a comma; separate alternatives with |")
                : Optional.empty();
    }

    /** Checks for an empty name or spaces around it, and then for the mistakes of {@link #mistakeInAnyName}. */
    private static Optional<String> mistakeInSpacingOrAnyName(String name) {
        if (name.isBlank()) {
            return Optional.of("is empty; write a name");
        }
        return name.equals(name.strip())
                ? mistakeInAnyName(name)
                : Optional.of("begins or ends with a space; write '" + name.strip() + "'");
    }
}
