// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.planning;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.internal.document.JsonReader;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.file.TextFile;
import io.quorate.internal.text.Text;
import java.io.IOException;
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

/**
 * Reads the fields of a stored plan, the JSON that a plan's {@code toJson()} wrote (also called a ticket). It is used to rebuild a plan
 * that is to be applied or resumed ({@link #readApplicablePlan}), and to get single fields, as {@link Approval} does to compare a ticket with a new
 * plan ({@link #read}). Both methods pass an instance to the caller's function, and turn a malformed field into an
 * {@code IllegalArgumentException} that says what to do.
 *
 * <p>A large plan would exceed the limits of a {@link JsonTree}, so the document is never held as a tree. An instance holds only the text.
 * <em>Each access parses the whole text again</em>, and skips all top-level fields but the requested one. {@link #list} and {@link #stringMap}
 * also convert each entry as soon as it has been read, so that those limits apply to one entry at a time. Not thread-safe.
 */
public final class StoredPlanJson {
    /** The version in the field {@code format}. Raise it when a reader of the current format would misread what is written. */
    public static final int FORMAT = 1;

    private static final JsonFactory PARSER_FACTORY = JsonTree.parserFactoryBuilder()
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .build();

    /**
     * Bounds the entries of a field by the length of the document, once there are more than {@link JsonReader#MAX_VALUES}. No real plan has
     * more than one fact or change per 40 characters, and denser entries would take many times the memory of their text.
     */
    private static final int MIN_CHARACTERS_PER_ENTRY = 40;

    private final String json;
    /** The entries read so far of the field that is being parsed. */
    private int entryCount;

    private StoredPlanJson(String json) {
        this.json = json;
    }

    /**
     * Lets the function read fields of a JSON object, and returns its result. Checks neither the kind of plan nor the format.
     *
     * @throws IllegalArgumentException if the JSON is malformed, or the function refuses a field
     */
    public static <T> T read(String json, Function<StoredPlanJson, T> reader) {
        try {
            return reader.apply(new StoredPlanJson(json));
        } catch (UncheckedIOException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "Could not read the stored plan: " + e.getMessage()
                            + ". Store the result of toJson() unchanged, or plan again.",
                    e);
        }
    }

    /** Returns the facts of a stored plan of any kind, after checking them against its fingerprint. */
    public static SortedMap<String, String> facts(String json) {
        return read(json, StoredPlanJson::facts);
    }

    /**
     * Lets the function rebuild a stored plan, after checking that the plan may be applied. Does not verify the checksums.
     *
     * @param kind the expected value of the fact "plan", which names the kind of plan
     * @throws IllegalArgumentException if the plan is malformed, is of another kind or format, or had problems when it was made, unless it
     *     only {@linkplain #awaitsStop awaits the stop} of its group
     */
    public static <T> T readApplicablePlan(String json, String kind, Function<StoredPlanJson, T> reader) {
        // Thrown outside of read(), which would report a well-formed plan with problems as unreadable.
        read(json, stored -> stored.requireKind(kind).describeBlockingProblems())
                .ifPresent(problems -> {
                    throw new IllegalArgumentException(
                            "The stored plan had problems when it was made. Correct them, and plan again: " + problems);
                });
        return read(json, stored -> reader.apply(stored.requireFormat()));
    }

    private StoredPlanJson requireKind(String kind) {
        String storedKind = facts().get("plan");
        if (!kind.equals(storedKind)) {
            throw new IllegalArgumentException(
                    "expected a plan of the kind '" + kind + "', found '" + storedKind + "'");
        }
        return this;
    }

    /**
     * Describes the first three problems of a plan that was stored as not executable. Empty if the plan is executable, or only waits for
     * its consumers to stop.
     */
    private Optional<String> describeBlockingProblems() {
        if (booleanField("executable") || awaitsStop()) {
            return Optional.empty();
        }
        List<String> problems = list("problems", String.class, StoredPlanJson::describeProblem);
        if (problems.isEmpty()) {
            throw new IllegalArgumentException("it is not executable, but names no problem");
        }
        return Optional.of(Text.clauses(problems, 3));
    }

    /** Durability and reset plans store a problem as an object, and the others as a string. */
    private static String describeProblem(JsonTree stored) {
        return stored.isObject()
                ? stored.optional("text", JsonTree::text)
                        .orElseGet(() -> stored.get("subject").text() + ": "
                                + stored.get("detail").text())
                : stored.text();
    }

    /** Throws unless the field {@code format} equals {@link #FORMAT}, and returns this instance. */
    @CanIgnoreReturnValue
    public StoredPlanJson requireFormat() {
        int format = get("format").integer();
        if (format != FORMAT) {
            throw new IllegalArgumentException("it has format " + format + ", which needs a newer release of Quorate");
        }
        return this;
    }

    /** Returns the values of the facts by subject ({@link PlanFacts}). Throws if they do not match the stored fingerprint. */
    public SortedMap<String, String> facts() {
        SortedMap<String, String> facts = stringMap("facts");
        if (!PlanFacts.fingerprint(facts).equals(get("fingerprint").text())) {
            throw new IllegalArgumentException("its facts do not match its fingerprint");
        }
        return facts;
    }

    /** Returns a top-level field that is an object of strings; empty if the field is missing. */
    SortedMap<String, String> stringMap(String fieldName) {
        SortedMap<String, String> strings = new TreeMap<>();
        JsonTree field = parseField(fieldName, Map.of(fieldName + ".*", withEntryLimit(JsonTree::text)));
        if (field.isPresent()) {
            Map<?, ?> fields = field.valueAs(Map.class);
            fields.keySet()
                    .forEach(key -> strings.put(
                            key.toString(), field.get(key.toString()).text()));
        }
        return strings;
    }

    /** Returns whether the plan is an offset reset that was stored while its group was running, to be applied once the group has stopped. */
    public boolean awaitsStop() {
        return Boolean.TRUE.equals(get("awaitsStop").value());
    }

    /** Returns a top-level field as a tree, which has no value if the field is missing. Use {@link #list} for an array that can be long. */
    public JsonTree get(String fieldName) {
        return parseField(fieldName, Map.of());
    }

    /** Returns a top-level field that must be a boolean. */
    public boolean booleanField(String fieldName) {
        return get(fieldName).valueAs(Boolean.class);
    }

    /** Returns a top-level field that must be an array. Each element is converted as soon as it has been read. */
    public <T> List<T> list(String fieldName, Class<T> type, Function<JsonTree, T> convertElement) {
        return parseField(fieldName, Map.of(fieldName + ".[]", withEntryLimit(convertElement)))
                .list(converted -> converted.valueAs(type));
    }

    /** Returns the ids that the topics had when the plan was made, by topic name. */
    public Map<String, Uuid> topicIds() {
        return get("topicIds").fields(id -> id.parse(Uuid::fromString, "a topic id"));
    }

    /** Converts an object with the fields {@code topic} and {@code partition}. */
    public static TopicPartition toPartition(JsonTree json) {
        return new TopicPartition(
                json.get("topic").text(), json.get("partition").integer());
    }

    /** Converts an offset that may be missing. */
    public static OptionalLong toOptionalOffset(JsonTree json) {
        return json.isPresent() ? OptionalLong.of(json.number()) : OptionalLong.empty();
    }

    /**
     * Resets the count of entries, and wraps the translator of a field's entries so that too many of them abort the parse. Translated
     * entries do not count against the limits of {@link JsonReader}, so nothing else bounds their number.
     */
    private Function<JsonTree, ?> withEntryLimit(Function<JsonTree, ?> translator) {
        int maxEntries = Math.max(JsonReader.MAX_VALUES, json.length() / MIN_CHARACTERS_PER_ENTRY);
        entryCount = 0;
        return entry -> {
            if (++entryCount > maxEntries) {
                // Not an IllegalArgumentException, which JsonReader would store for later while it reads on.
                throw unchecked(new IOException("a field has more than " + maxEntries + " entries"));
            }
            return translator.apply(entry);
        };
    }

    static UncheckedIOException unchecked(IOException cause) {
        return new UncheckedIOException(cause.getMessage(), cause);
    }

    /** Opens a new parser at the start of the text, after the byte order mark if there is one. */
    JsonParser newParser() throws IOException {
        return PARSER_FACTORY.createParser(TextFile.withoutByteOrderMark(json));
    }

    /**
     * Parses the whole text, and returns one top-level field, which has no value if it is missing.
     *
     * @param entryTranslators the functions that convert the field's entries while they are read, by path; empty to get a plain tree
     */
    private JsonTree parseField(String fieldName, Map<String, Function<JsonTree, ?>> entryTranslators) {
        Map<String, Function<JsonTree, ?>> allTranslators = new HashMap<>(entryTranslators);
        // Skip every top-level field ("*") except the requested one. Registering the identity as its translator exempts
        // the requested field from "*".
        allTranslators.put("*", JsonReader.SKIP);
        allTranslators.put(fieldName, field -> field);
        try (JsonParser parser = newParser()) {
            JsonTree field = JsonTree.parse(parser, allTranslators).get(fieldName);
            // The identity translator has stored the field's JsonTree as the field's value, so unwrap it.
            return field.isPresent() ? field.valueAs(JsonTree.class) : field;
        } catch (IOException e) {
            throw unchecked(e);
        }
    }
}
