// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.config.PrefixedKeys;
import io.quorate.internal.file.DataFile;
import java.util.List;
import java.util.Map;

/** One section of {@code images.properties}, which describes how an image behaves. The head of that file explains each key. */
record ImageFacts(Map<String, String> all) {
    private static final Map<String, String> FILE = DataFile.read(ImageFacts.class, "images.properties");

    static ImageFacts of(String section) {
        return new ImageFacts(PrefixedKeys.below(section + ".", FILE));
    }

    String text(String name) {
        return all.getOrDefault(name, "");
    }

    List<String> words(String name) {
        String text = text(name);
        return text.isEmpty() ? List.of() : List.of(text.split("\\s+", -1));
    }

    boolean isTrue(String name) {
        return text(name).equals("true");
    }

    /** Returns the facts whose keys start with {@code name} and a dot, with that prefix removed. */
    Map<String, String> below(String name) {
        return PrefixedKeys.below(name + ".", all);
    }
}
