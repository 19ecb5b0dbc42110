// SPDX-License-Identifier: Apache-2.0
package io.quorate.client.internal;

import java.util.regex.Pattern;

/**
 * Recognizes what a tool replaces before the application reads its file: Maven's {@code @name@}, and the double braces of Ansible, Helm
 * and others. The client audit treats a value with such a token as unknown.
 */
public final class BuildTokens {
    /** After a letter, a digit or a quote, an {@code @} is more likely to be part of a user name or a password. */
    private static final Pattern OF_MAVEN = Pattern.compile("(?<![A-Za-z0-9\"'])@[\\w.-]++@");

    private static final Pattern UNQUOTED_IN_YAML =
            Pattern.compile("(?m)(?<=[:-]) ++(@[\\w.-]++@[^\\s'\"]*+)(?= *+(?:#|$))");

    private BuildTokens() {}

    /**
     * Looks for a token.
     *
     * @param value the value of a setting
     * @return whether a tool still has to fill in a part of it
     */
    public static boolean occurIn(String value) {
        return (value.contains("{{") && value.contains("}}"))
                || OF_MAVEN.matcher(value).find();
    }

    /** Quotes the values that begin with a token of Maven, because YAML allows no {@code @} at the start of an unquoted value. */
    static String quoteInYaml(String text) {
        return UNQUOTED_IN_YAML.matcher(text).replaceAll(" '$1'");
    }
}
