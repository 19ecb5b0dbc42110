// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * Reads the resources in which Quorate keeps tables of facts, such as the known keys of topics, and parses any text in the format of
 * {@link Properties} into a sorted map.
 */
public final class DataFile {
    private DataFile() {}

    /**
     * Reads a resource of properties in UTF-8.
     *
     * @param classInPackage a class in the resource's package
     * @param name the resource's file name
     * @return all properties, by name
     * @throws IllegalStateException if the resource is missing
     */
    public static Map<String, String> read(Class<?> classInPackage, String name) {
        return parse(readText(classInPackage, name));
    }

    public static String readText(Class<?> classInPackage, String name) {
        try (InputStream resource = classInPackage.getResourceAsStream(name)) {
            if (resource == null) {
                throw new IllegalStateException(
                        "Resource " + name + " is missing from the package of " + classInPackage.getName());
            }
            return new String(resource.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + name, e);
        }
    }

    /**
     * Parses properties as {@code Properties.load} does.
     *
     * @param text one or more lines of a properties file
     * @return all properties, by name
     * @throws IllegalArgumentException if a Unicode escape lacks its four hexadecimal digits
     */
    public static Map<String, String> parse(String text) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the text", e);
        }
        Map<String, String> all = new TreeMap<>();
        properties.stringPropertyNames().forEach(key -> all.put(key, properties.getProperty(key)));
        return all;
    }
}
