// SPDX-License-Identifier: Apache-2.0
package io.quorate.client.internal;

import io.quorate.internal.file.PropertiesEntry;
import java.util.List;

/**
 * The settings of one document of a properties file, decoded as ISO-8859-1. They are kept because only the keys of all files tell which
 * program will load them, and so which encoding applies.
 *
 * @param file the name of the file
 * @param entries the settings as they are written
 */
public record SavedProperties(String file, List<PropertiesEntry> entries) {
    static final SavedProperties NONE = new SavedProperties("", List.of());
}
