// SPDX-License-Identifier: Apache-2.0
package io.quorate.client.internal;

import java.math.BigInteger;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Converts an unquoted scalar to the text that Spring Boot gets under the rules of YAML 1.1: {@code off} is false, {@code 010} is 8,
 * {@code 1_000} is 1000 and {@code 2:30} is 150 (yaml.org/type/int.html, bool.html, float.html).
 */
final class YamlScalar {
    private static final Set<String> TRUE = Set.of("yes", "true", "on");
    private static final Set<String> FALSE = Set.of("no", "false", "off");
    private static final Set<String> NULL = Set.of("", "~", "null");

    private static final Pattern DECIMAL = Pattern.compile("[-+]?(0|[1-9][0-9_]*)");
    private static final Pattern OCTAL = Pattern.compile("[-+]?0_*[0-7][0-7_]*");
    private static final Pattern HEXADECIMAL = Pattern.compile("[-+]?0x_*[0-9a-fA-F][0-9a-fA-F_]*");
    private static final Pattern BINARY = Pattern.compile("[-+]?0b_*[01][01_]*");
    private static final Pattern BASE_60 = Pattern.compile("[-+]?[1-9][0-9_]*(?::[0-5]?[0-9])++");
    private static final Pattern FLOAT = Pattern.compile(
            "[-+]?[0-9][0-9_]*\\.[0-9_]*([eE][-+]?[0-9]+)?|[-+]?[0-9][0-9_]*[eE][-+]?[0-9]+|\\.[0-9][0-9_]*([eE][-+]?[0-9]+)?");

    /** SnakeYAML does not read a longer scalar as a number. */
    private static final int LONGEST_NUMBER = 1_024;

    private YamlScalar() {}

    static String text(String plain) {
        if (plain.length() > LONGEST_NUMBER) {
            return plain;
        }
        String word = hasKeywordCase(plain) ? plain.toLowerCase(Locale.ROOT) : plain;
        if (NULL.contains(word)) {
            return "";
        }
        if (TRUE.contains(word) || FALSE.contains(word)) {
            return String.valueOf(TRUE.contains(word));
        }
        String digits = plain.replace("_", "").replaceFirst("^[+]", "");
        if (DECIMAL.matcher(plain).matches()) {
            return new BigInteger(digits).toString();
        }
        if (OCTAL.matcher(plain).matches()) {
            return new BigInteger(digits, 8).toString();
        }
        if (HEXADECIMAL.matcher(plain).matches()) {
            return new BigInteger(digits.replaceFirst("0x", ""), 16).toString();
        }
        if (BINARY.matcher(plain).matches()) {
            return new BigInteger(digits.replaceFirst("0b", ""), 2).toString();
        }
        if (BASE_60.matcher(plain).matches()) {
            return parseBase60(digits);
        }
        return FLOAT.matcher(plain).matches() ? String.valueOf(Double.parseDouble(digits)) : plain;
    }

    static boolean isFloat(String plain) {
        return plain.length() <= LONGEST_NUMBER && FLOAT.matcher(plain).matches();
    }

    /** Whether the text is in lower case, capitalized or in upper case. {@code On} and {@code ON} are keywords, but {@code oN} is not. */
    private static boolean hasKeywordCase(String text) {
        String rest = text.isEmpty() ? "" : text.substring(1);
        return rest.equals(rest.toLowerCase(Locale.ROOT)) || text.equals(text.toUpperCase(Locale.ROOT));
    }

    private static String parseBase60(String digits) {
        boolean negative = digits.startsWith("-");
        BigInteger sum = BigInteger.ZERO;
        for (String part : digits.substring(negative ? 1 : 0).split(":", -1)) {
            sum = sum.multiply(BigInteger.valueOf(60)).add(new BigInteger(part));
        }
        return (negative ? sum.negate() : sum).toString();
    }
}
