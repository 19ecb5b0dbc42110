// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

/**
 * The name and text of a file to be checked.
 *
 * @param name the file name, whose extension, in any case, determines the format. Files ending in {@code .yaml}, {@code .yml} or {@code .json} are read
 *     as YAML. A {@code .properties} file is read as broker configs, and an {@code .env} file as environment variables
 * @param content its text
 */
public record ManifestFile(String name, String content) {
    /** {@return the name, without the content, which may hold passwords} */
    @Override
    public String toString() {
        return "ManifestFile " + name;
    }
}
