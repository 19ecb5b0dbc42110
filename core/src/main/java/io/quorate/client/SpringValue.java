// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.client.internal.WrittenSetting;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How Spring Boot converts the text of a setting before a client, or Spring itself, gets it. */
enum SpringValue {
    TEXT {
        @Override
        String convert(String text) {
            return text;
        }
    },
    CLASS {
        @Override
        String convert(String text) {
            return text.strip();
        }
    },
    /** A leading zero does not make it octal (NumberUtils). */
    NUMBER {
        @Override
        String convert(String text) {
            String digits = withoutSpaces(text);
            try {
                return String.valueOf(
                        digits.matches("-?(0[xX]|#).*") ? Integer.decode(digits) : Integer.valueOf(digits));
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException("it is not an integer", e);
            }
        }
    },
    FLAG {
        @Override
        String convert(String text) {
            String word = text.strip().toLowerCase(Locale.ROOT);
            if (!TRUE.contains(word) && !FALSE.contains(word)) {
                throw new IllegalArgumentException("it is neither true nor false");
            }
            return String.valueOf(TRUE.contains(word));
        }
    },
    /** {@code 64KB}; a number alone is of bytes, and spaces are ignored (DataSize). */
    SIZE {
        @Override
        String convert(String text) {
            return amount(withoutSpaces(text), SIZES, "B", "it is not a size such as 64KB");
        }
    },
    /** {@code 30s} or {@code PT30S}; a number alone is of milliseconds, and no space is allowed (DurationStyle). */
    TIME {
        @Override
        String convert(String text) {
            if (text.matches("[-+]?[Pp].*")) {
                try {
                    return String.valueOf(Duration.parse(text).toMillis());
                } catch (DateTimeParseException e) {
                    throw new IllegalArgumentException("it is not a duration such as 30s", e);
                }
            }
            return amount(text.toLowerCase(Locale.ROOT), MILLIS, "ms", "it is not a duration such as 30s");
        }
    },
    ISOLATION {
        @Override
        String convert(String text) {
            return switch (enumName(text)) {
                case "readcommitted" -> "read_committed";
                case "readuncommitted" -> "read_uncommitted";
                default -> throw new IllegalArgumentException("it is neither read-committed nor read-uncommitted");
            };
        }
    },
    ACK_MODE {
        @Override
        String convert(String text) {
            return oneOf(text, "record", "batch", "time", "count", "count_time", "manual", "manual_immediate");
        }
    },
    LISTENER_TYPE {
        @Override
        String convert(String text) {
            return oneOf(text, "single", "batch");
        }
    },
    CONTROL_FLAG {
        @Override
        String convert(String text) {
            return oneOf(text, "required", "requisite", "sufficient", "optional");
        }
    },
    /** A resource of Spring, of which the client gets the path. */
    FILE {
        @Override
        String convert(String text) {
            if (text.strip().startsWith("/")) {
                throw new IllegalArgumentException(
                        "without the 'file:' prefix, the path is resolved on the class path");
            }
            return text.strip().replaceFirst("^file:(//(?=/))?", "");
        }
    };

    private static final Set<String> TRUE = Set.of("true", "on", "yes", "1");
    private static final Set<String> FALSE = Set.of("false", "off", "no", "0");
    private static final Pattern AMOUNT = Pattern.compile("([-+]?[0-9]+)([a-zA-Z]{0,2})");
    private static final Map<String, BigDecimal> SIZES = Map.of(
            "B", BigDecimal.ONE,
            "KB", BigDecimal.valueOf(1L << 10),
            "MB", BigDecimal.valueOf(1L << 20),
            "GB", BigDecimal.valueOf(1L << 30),
            "TB", BigDecimal.valueOf(1L << 40));
    private static final Map<String, BigDecimal> MILLIS = Map.of(
            "ns", new BigDecimal("0.000001"),
            "us", new BigDecimal("0.001"),
            "ms", BigDecimal.ONE,
            "s", BigDecimal.valueOf(1_000),
            "m", BigDecimal.valueOf(60_000),
            "h", BigDecimal.valueOf(3_600_000),
            "d", BigDecimal.valueOf(86_400_000));

    /**
     * Converts a text.
     *
     * @throws IllegalArgumentException says why Spring refuses it
     */
    abstract String convert(String text);

    /** Converts the value of a setting, given its text with the placeholders filled in. */
    String convert(WrittenSetting setting, String text) {
        boolean isTruncated = this == NUMBER && setting.isYamlFloat();
        return convert(isTruncated ? String.valueOf((long) Double.parseDouble(text)) : text);
    }

    /** Whether Spring converts the text to null, so that the property keeps its default. */
    boolean leavesUnset(String text) {
        return switch (this) {
            case TEXT -> false;
            case CLASS, NUMBER, FLAG, FILE -> text.isBlank();
            case SIZE, TIME, ISOLATION, ACK_MODE, LISTENER_TYPE, CONTROL_FLAG -> text.isEmpty();
        };
    }

    /** Returns the remedy for a text that was refused. It names a space at the end, which an editor does not show. */
    String fix(String text) {
        return this == TIME && !text.equals(withoutSpaces(text))
                ? "Write it without spaces, also at the end of the line"
                : "Correct the value";
    }

    private static String withoutSpaces(String text) {
        return text.replaceAll("\\p{javaWhitespace}", "");
    }

    /** Spring Boot compares the names of enum constants by their letters and digits alone. */
    private static String enumName(String text) {
        return text.toLowerCase(Locale.ROOT).replaceAll("[^\\p{javaLetterOrDigit}]", "");
    }

    private static String oneOf(String text, String... constants) {
        return Arrays.stream(constants)
                .filter(constant -> enumName(constant).equals(enumName(text)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("it is none of " + String.join(", ", constants)));
    }

    private static String amount(String text, Map<String, BigDecimal> units, String usual, String problem) {
        Matcher amount = AMOUNT.matcher(text);
        BigDecimal unit = !amount.matches() ? null : units.get(amount.group(2).isEmpty() ? usual : amount.group(2));
        if (unit == null) {
            throw new IllegalArgumentException(problem);
        }
        return new BigDecimal(amount.group(1)).multiply(unit).toBigInteger().toString();
    }
}
