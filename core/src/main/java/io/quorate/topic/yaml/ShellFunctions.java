// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.topic.yaml.ShellText.Command;
import io.quorate.topic.yaml.ShellText.Word;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Keeps the commands of a script's functions, which run where they are called and not where they stand. */
final class ShellFunctions {
    /** One definition; a name may have several in turn. */
    static final class Body {
        final List<Command> commands = new ArrayList<>();
    }

    private final Map<String, Body> byName = new HashMap<>();
    private final List<Body> all = new ArrayList<>();
    private @Nullable Body open;
    private String opener = "";
    private int depth;

    /** If the command begins or continues a function definition, stores it in that function's body and returns true. */
    boolean storeIfInDefinition(Command command) {
        List<Word> words = command.words();
        Body body = open;
        if (body == null) {
            if (words.size() < 2 || !words.get(0).text().equals("function")) {
                return false;
            }
            body = new Body();
            open = body;
            opener = "";
            byName.put(words.get(1).text(), body);
            all.add(body);
            words = words.subList(2, words.size());
        }
        if (!words.isEmpty()) {
            body.commands.add(new Command(words, command.documents(), command.link(), command.isCaptured()));
            if (opener.isEmpty()) {
                opener = words.get(0).text().equals("(") ? "(" : "{";
            }
            // The definition ends when the brace or parenthesis that opened its body is closed.
            String closer = opener.equals("(") ? ")" : "}";
            for (Word word : words) {
                // A brace after another command may open a block of PowerShell, as in try {.
                if (word.text().equals("echo") || word.text().equals("printf")) {
                    break;
                }
                depth += word.syntax().equals(opener) ? 1 : 0;
            }
            depth -= words.get(0).syntax().equals(closer) ? 1 : 0;
            if (depth <= 0) {
                open = null;
                depth = 0;
            }
        }
        return true;
    }

    Optional<Body> named(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    List<Body> all() {
        return all;
    }
}
