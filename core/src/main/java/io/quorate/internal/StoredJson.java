// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.internal.text.Text;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** The JSON of a plan, read back. Each field is parsed when it is asked for, and a list element by element, so that size is no limit. */
public final class StoredJson {
    /** Rises when a reader of the older form would misread the newer one. */
    public static final int FORMAT = 1;

    private static final JsonFactory JSON =
            JsonTree.parsers().disable(JsonFactory.Feature.INTERN_FIELD_NAMES).build();

    /** No plan has more facts or changes than one in so many characters. More would take many times the memory of their text. */
    private static final int CHARACTERS_PER_ENTRY = 40;

    private final String json;
    private int entries;

    private StoredJson(String json) {
        this.json = json;
    }

    /** Reads any object; every fault in it becomes an {@code IllegalArgumentException}. */
    public static <T> T read(String json, Function<StoredJson, T> reader) {
        try {
            return reader.apply(new StoredJson(json));
        } catch (UncheckedIOException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "Could not read the stored plan: " + e.getMessage()
                            + ". Store the result of toJson() unchanged, or plan again.",
                    e);
        }
    }

    /** The facts of any plan. */
    public static SortedMap<String, String> facts(String json) {
        return read(json, StoredJson::facts);
    }

    /** Reads a plan of one kind that is executable, or will be once its consumers have stopped. */
    public static <T> T restore(String json, String kind, Function<StoredJson, T> reader) {
        read(json, stored -> stored.requireKind(kind).problems()).ifPresent(problems -> {
            throw new IllegalArgumentException(
                    "The stored plan had problems when it was made. Correct them, and plan again: " + problems);
        });
        return read(json, stored -> reader.apply(stored.requireFormat()));
    }

    private StoredJson requireKind(String kind) {
        String found = facts().get("plan");
        if (!kind.equals(found)) {
            throw new IllegalArgumentException("expected a plan of the kind '" + kind + "', found '" + found + "'");
        }
        return this;
    }

    /** The first few problems, if they keep the plan from being applied. */
    private Optional<String> problems() {
        if (flag("executable") || awaitsStop()) {
            return Optional.empty();
        }
        List<String> problems = list("problems", String.class, StoredJson::problem);
        if (problems.isEmpty()) {
            throw new IllegalArgumentException("it is not executable, but names no problem");
        }
        return Optional.of(Text.clauses(problems, 3));
    }

    /** Durability and reset plans store a problem as an object, and the others as a string. */
    private static String problem(JsonTree stored) {
        return stored.isObject()
                ? stored.optional("text", JsonTree::text)
                        .orElseGet(() -> stored.get("subject").text() + ": "
                                + stored.get("detail").text())
                : stored.text();
    }

    @CanIgnoreReturnValue
    public StoredJson requireFormat() {
        int format = get("format").integer();
        if (format != FORMAT) {
            throw new IllegalArgumentException("it has format " + format + ", which needs a newer release of Quorate");
        }
        return this;
    }

    public SortedMap<String, String> facts() {
        SortedMap<String, String> facts = texts("facts");
        if (!PlanFacts.fingerprint(facts).equals(get("fingerprint").text())) {
            throw new IllegalArgumentException("its facts do not match its fingerprint");
        }
        return facts;
    }

    /** An object of texts; empty if there is none. */
    SortedMap<String, String> texts(String name) {
        SortedMap<String, String> texts = new TreeMap<>();
        JsonTree all = parse(name, Map.of(name + ".*", counted(JsonTree::text)));
        if (all.isThere()) {
            Map<?, ?> fields = all.translated(Map.class);
            fields.keySet()
                    .forEach(key ->
                            texts.put(key.toString(), all.get(key.toString()).text()));
        }
        return texts;
    }

    public boolean awaitsStop() {
        return Boolean.TRUE.equals(get("awaitsStop").value());
    }

    public JsonTree get(String name) {
        return parse(name, Map.of());
    }

    public boolean flag(String name) {
        return get(name).translated(Boolean.class);
    }

    public <T> List<T> list(String name, Class<T> type, Function<JsonTree, T> element) {
        return parse(name, Map.of(name + ".[]", counted(element))).list(found -> found.translated(type));
    }

    public Map<String, Uuid> topicIds() {
        return get("topicIds").fields(id -> id.parse(Uuid::fromString, "a topic id"));
    }

    public static TopicPartition partition(JsonTree json) {
        return new TopicPartition(
                json.get("topic").text(), json.get("partition").integer());
    }

    public static OptionalLong offset(JsonTree json) {
        return json.isThere() ? OptionalLong.of(json.number()) : OptionalLong.empty();
    }

    private Function<JsonTree, ?> counted(Function<JsonTree, ?> translator) {
        int most = Math.max(JsonReader.VALUES, json.length() / CHARACTERS_PER_ENTRY);
        entries = 0;
        return entry -> {
            if (++entries > most) {
                // The reader would go on after an IllegalArgumentException.
                throw unreadable(new IOException("a field has more than " + most + " entries"));
            }
            return translator.apply(entry);
        };
    }

    static UncheckedIOException unreadable(IOException cause) {
        return new UncheckedIOException(cause.getMessage(), cause);
    }

    JsonParser parser() throws IOException {
        StringReader text = new StringReader(json);
        var unused = text.skip(json.startsWith("\uFEFF") ? 1 : 0);
        return JSON.createParser(text);
    }

    private JsonTree parse(String name, Map<String, Function<JsonTree, ?>> translators) {
        Map<String, Function<JsonTree, ?>> only = new HashMap<>(translators);
        only.put("*", JsonReader.SKIP);
        only.put(name, field -> field);
        try (JsonParser parser = parser()) {
            JsonTree field = JsonTree.parse(parser, only).get(name);
            return field.isThere() ? field.translated(JsonTree.class) : field;
        } catch (IOException e) {
            throw unreadable(e);
        }
    }
}
