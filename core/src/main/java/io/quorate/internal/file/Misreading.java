// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

/**
 * Why a program does not get a setting of a properties file as it was typed. The lint, the audit and {@code connect} share these words.
 *
 * @param reason what happens to the setting
 * @param remedy how to save the file
 */
public record Misreading(String reason, String remedy) {
    static final String SAVE = "Save the file as UTF-8 without a byte order mark";

    public static final Misreading BYTE_ORDER_MARK = new Misreading("a byte order mark becomes part of the key", SAVE);
    public static final Misreading AS_UTF_8 = new Misreading("the file is read as UTF-8, so characters are lost", SAVE);
    public static final Misreading AS_ISO_8859_1 = new Misreading(
            "the file is read as ISO-8859-1, so in any other encoding this setting gets other characters than were typed",
            "Write each character outside ASCII as an escape, such as \\u00fc");

    public String describe(int line) {
        return "in line " + line + ", " + reason + ". " + remedy;
    }
}
