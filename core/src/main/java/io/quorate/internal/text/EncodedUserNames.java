// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.text;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;

/**
 * The percent-encoded form in which Kafka stores the name of a user in ZooKeeper, such as {@code ops%40corp} for {@code ops@corp}. Older
 * brokers, such as 3.3, list SCRAM users in this form, and stored backups and exported policies can have it.
 */
public final class EncodedUserNames {
    private EncodedUserNames() {}

    /** Returns the name that Kafka would encode as this text, or nothing if there is none. A name such as {@code shop} encodes as itself. */
    public static Optional<String> decode(String text) {
        try {
            return Optional.of(URLDecoder.decode(text, StandardCharsets.UTF_8))
                    .filter(name -> encode(name).equals(text));
        } catch (IllegalArgumentException malformedEscape) {
            return Optional.empty();
        }
    }

    /** Returns the name that a backup or a policy has for a user, decoded if only its decoded form is the name of an existing user. */
    public static String resolveStoredName(String storedName, Set<String> existingUsers) {
        return existingUsers.contains(storedName)
                ? storedName
                : decode(storedName).filter(existingUsers::contains).orElse(storedName);
    }

    public static String encode(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8)
                .replace("*", "%2A")
                .replace("+", "%20");
    }
}
