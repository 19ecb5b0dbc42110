// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import java.util.Locale;
import java.util.regex.Pattern;

/** Recognizes config keys whose values must not be shown. A misspelt key may hold a secret too, so its words decide. */
public final class SecretKeys {
    private static final Pattern SECRET = Pattern.compile(
            "passw|pasw|pwd|secret|jaas|jass|token(?!\\.endpoint)|credential|passphrase|keystore\\.key|user\\.info|api\\.?key");

    private SecretKeys() {}

    public static boolean isSecret(String key) {
        return SECRET.matcher(key.toLowerCase(Locale.ROOT)).find();
    }
}
