// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;

/** Changes stored plans as people and tools do, without the reader under test. */
public final class JsonEdits {
    private static final Pattern TOKEN = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|[\\w.-]+|[\\[\\]{}]");

    private JsonEdits() {}

    /** Changes and removes each value in turn, and adds to each list. Returns the top-level keys in which the reader accepted that. */
    public static Set<String> unnoticed(String json, ThrowingConsumer<String> reader) {
        reader.accept(json);
        reader.accept(reformatted(json));
        Map<?, ?> document = (Map<?, ?>) parse(json);
        Set<String> keys = new TreeSet<>();
        for (Object key : document.keySet()) {
            for (Object edited : edits(document, key)) {
                Throwable refusal = catchThrowable(() -> reader.acceptThrows(write(edited)));
                if (refusal == null) {
                    keys.add(key.toString().replace("\"", ""));
                } else {
                    assertThat(refusal).hasMessageFindingMatch("Could not read the|not the one that was approved");
                }
            }
        }
        return keys;
    }

    /** With the keys in another order, other white space and escapes, a byte order mark, and a key of the service's own. */
    public static String reformatted(String json) {
        return "\uFEFF{\"approvedBy\": null,\r\n"
                + write(parse(json)).substring(1).replace("/", "\\/") + "\r\n";
    }

    private static List<Object> edits(Map<?, ?> object, Object key) {
        List<Object> all = new ArrayList<>();
        Map<Object, Object> without = new HashMap<>(object);
        for (Object value : edits(Objects.requireNonNull(without.remove(key)))) {
            Map<Object, Object> copy = new HashMap<>(without);
            copy.put(key, value);
            all.add(copy);
        }
        all.add(without);
        return all;
    }

    private static List<Object> edits(Object value) {
        List<Object> all = new ArrayList<>();
        if (value instanceof Map<?, ?> object) {
            object.keySet().forEach(key -> all.addAll(edits(object, key)));
        } else if (value instanceof List<?> list) {
            for (int i = 0; i < list.size(); i++) {
                for (Object element : edits(list.get(i))) {
                    List<Object> copy = new ArrayList<>(list);
                    copy.set(i, element);
                    all.add(copy);
                }
            }
            all.add(Stream.<Object>concat(list.stream(), Stream.of(list.isEmpty() ? "1" : list.get(0)))
                    .toList());
        } else if (value.equals("true") || value.equals("false")) {
            all.add(String.valueOf(value.equals("false")));
        } else {
            String text = value.toString();
            all.add(
                    text.startsWith("\"")
                            ? text.substring(0, text.length() - 1) + "1\""
                            : String.valueOf(Long.parseLong(text) + 1));
        }
        return all;
    }

    private static Object parse(String json) {
        Iterator<String> tokens =
                TOKEN.matcher(json).results().map(MatchResult::group).iterator();
        return parse(tokens.next(), tokens);
    }

    private static Object parse(String first, Iterator<String> rest) {
        if (first.equals("{")) {
            Map<String, Object> object = new HashMap<>();
            for (String key = rest.next(); !key.equals("}"); key = rest.next()) {
                object.put(key, parse(rest.next(), rest));
            }
            return object;
        } else if (first.equals("[")) {
            List<Object> list = new ArrayList<>();
            for (String next = rest.next(); !next.equals("]"); next = rest.next()) {
                list.add(parse(next, rest));
            }
            return list;
        }
        return first;
    }

    private static String write(Object value) {
        if (value instanceof Map<?, ?> object) {
            return object.entrySet().stream()
                    .map(field -> field.getKey() + ":" + write(field.getValue()))
                    .collect(Collectors.joining(",", "{", "}"));
        }
        return value instanceof List<?> list
                ? list.stream().map(JsonEdits::write).collect(Collectors.joining(",", "[", "]"))
                : value.toString();
    }
}
