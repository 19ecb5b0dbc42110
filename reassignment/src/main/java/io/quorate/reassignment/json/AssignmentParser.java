// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.TargetReplicas;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import org.jspecify.annotations.Nullable;

/**
 * Parses one JSON document of {@code kafka-reassign-partitions} as a stream. A structural error throws at once, with its line and column.
 * Invalid values are collected, so that all of them are reported together. Used by {@link GeneratedAssignments}.
 */
final class AssignmentParser {
    private static final JsonFactory JSON = JsonTree.parserFactoryBuilder()
            .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
            .build();
    private static final String SHAPE = "{\"version\":1,\"partitions\":[{\"topic\":\"orders\",\"partition\":0,"
            + "\"replicas\":[1,2,3],\"log_dirs\":[\"any\",\"any\",\"any\"]}]}";

    private final JsonParser json;
    private final int linesBefore;
    private final Problems problems = new Problems();
    private final ReadEntries entries = new ReadEntries();
    private final IntBuffer replicas = new IntBuffer();
    private final IntBuffer logDirs = new IntBuffer();

    /** {@code linesBefore}: how many lines of the file came before the JSON. */
    AssignmentParser(Reader in, int linesBefore) throws IOException {
        this.json = JSON.createParser(in);
        this.linesBefore = linesBefore;
    }

    PartitionAssignment read() throws IOException {
        try {
            return readDocument();
        } catch (JsonProcessingException e) {
            throw parseError("invalid JSON: " + e.getOriginalMessage(), e);
        }
    }

    /** Writes the characters that the parser has buffered but not used to {@code rest}. Returns the number of lines before them. */
    int release(Writer rest) throws IOException {
        json.releaseBuffered(rest);
        return linesBefore + json.currentLocation().getLineNr() - 1;
    }

    /** Fails if anything but white space follows. */
    void requireEnd() throws IOException {
        try {
            if (json.nextToken() != null) {
                throw parseError("unexpected content after the JSON document; a file must contain only one");
            }
        } catch (JsonProcessingException e) {
            throw parseError("unexpected content after the JSON document; a file must contain only one", e);
        }
    }

    private PartitionAssignment readDocument() throws IOException {
        json.nextToken();
        expect(JsonToken.START_OBJECT, "an object");
        boolean hasVersion = false;
        boolean hasPartitions = false;
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String field = json.currentName();
            json.nextToken();
            if (field.equals("version")) {
                hasVersion = requireFirstOccurrence(hasVersion, field);
                requireVersion();
            } else if (field.equals("partitions")) {
                hasPartitions = requireFirstOccurrence(hasPartitions, field);
                readPartitions();
            } else {
                json.skipChildren();
            }
        }
        if (entries.count() == 0) {
            problems.add("no partitions are listed. Expected " + SHAPE);
        }
        entries.sort(problems);
        problems.throwIfAny();
        return new PartitionAssignment(entries);
    }

    private void requireVersion() throws IOException {
        int version = integer("version");
        if (version != 1) {
            throw parseError("expected version 1, found " + version);
        }
    }

    private void readPartitions() throws IOException {
        expect(JsonToken.START_ARRAY, "a list of partitions");
        while (json.nextToken() != JsonToken.END_ARRAY) {
            readPartition();
            requireWithinLimits();
        }
    }

    private void requireWithinLimits() {
        String exceeded = replicas.size() > Short.MAX_VALUE || logDirs.size() > Short.MAX_VALUE
                ? "a partition has more than " + Short.MAX_VALUE + " replicas"
                : entries.exceeded();
        if (!exceeded.isEmpty()) {
            throw parseError(exceeded);
        }
    }

    private void readPartition() throws IOException {
        expect(JsonToken.START_OBJECT, "an object with topic, partition and replicas");
        int line = line();
        int column = json.currentTokenLocation().getColumnNr();
        String topic = "";
        int partition = -1;
        int seenFieldBits = 0;
        logDirs.clear();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String field = json.currentName();
            json.nextToken();
            int bit = bit(field);
            if ((seenFieldBits & bit) != 0) {
                throw parseError(field + " is given twice for one partition");
            }
            seenFieldBits |= bit;
            switch (bit) {
                case 1 -> topic = topic();
                case 2 -> partition = integer(field);
                case 4 -> readReplicas();
                case 8 -> readLogDirs();
                default -> json.skipChildren();
            }
        }
        // The bits 1, 2 and 4 stand for the required fields: topic, partition and replicas.
        if ((seenFieldBits & 7) != 7) {
            throw parseError("a partition is missing "
                    + ((seenFieldBits & 1) == 0 ? "topic" : (seenFieldBits & 2) == 0 ? "partition" : "replicas")
                    + ". It needs topic, partition and replicas");
        }
        String problem = problem(partition, (seenFieldBits & 8) != 0);
        if (problem.isEmpty()) {
            entries.add(topic, partition, replicas, logDirs);
        } else {
            problems.add("line " + line + ", column " + column + ": " + topic + "-" + partition + " " + problem);
            // Keep the invalid entry, so that it still counts as listed and is checked for duplicates.
            entries.add(topic, Math.max(0, partition), replicas, new IntBuffer());
        }
    }

    private static int bit(String field) {
        return switch (field) {
            case "topic" -> 1;
            case "partition" -> 2;
            case "replicas" -> 4;
            case "log_dirs" -> 8;
            default -> 0;
        };
    }

    private String problem(int partition, boolean hasLogDirs) {
        if (partition < 0) {
            return "is not a valid partition: partitions are numbered from 0.";
        }
        if (replicas.size() == 0) {
            return "has no replicas. Give at least one broker.";
        }
        if (replicas.hasNegative()) {
            return "has replicas " + replicas + ": broker ids must not be negative.";
        }
        if (replicas.repeats()) {
            return "lists a broker twice: " + replicas + ". List each broker once.";
        }
        if (hasLogDirs && logDirs.size() != replicas.size()) {
            return "has " + Text.count(replicas.size(), "replica") + " and " + logDirs.size()
                    + " log_dirs. Give one for each replica, \"" + TargetReplicas.ANY_LOG_DIR
                    + "\" for no preference, or omit log_dirs.";
        }
        return "";
    }

    private String topic() throws IOException {
        String topic = text("topic");
        if (topic.isEmpty() || topic.length() > Short.MAX_VALUE) {
            throw parseError(topic.isEmpty() ? "topic is empty" : "topic has " + topic.length() + " characters");
        }
        return topic;
    }

    private void readReplicas() throws IOException {
        expect(JsonToken.START_ARRAY, "replicas as a list of broker ids");
        replicas.clear();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            replicas.add(integer("a replica"));
            requireWithinLimits();
        }
    }

    private void readLogDirs() throws IOException {
        expect(JsonToken.START_ARRAY, "log_dirs as a list of paths");
        while (json.nextToken() != JsonToken.END_ARRAY) {
            String path = text("a log dir");
            logDirs.add(path.equals(TargetReplicas.ANY_LOG_DIR) ? 0 : entries.internLogDir(path));
            requireWithinLimits();
        }
    }

    private int integer(String what) throws IOException {
        expect(JsonToken.VALUE_NUMBER_INT, what + " as an integer");
        // Long.MAX_VALUE marks a number that does not fit an int.
        long value = json.getNumberType() == JsonParser.NumberType.INT ? json.getIntValue() : Long.MAX_VALUE;
        if (value == Long.MAX_VALUE) {
            throw parseError(what + " is " + json.getText() + ", but must be at most " + Integer.MAX_VALUE);
        }
        return (int) value;
    }

    private String text(String what) throws IOException {
        expect(JsonToken.VALUE_STRING, what + " as a string");
        return json.getText();
    }

    private boolean requireFirstOccurrence(boolean seen, String field) {
        if (seen) {
            throw parseError(field + " is given twice");
        }
        return true;
    }

    private void expect(JsonToken token, String what) throws IOException {
        if (json.currentToken() != token) {
            String found = json.currentToken() == null ? "the end of the file" : json.getText();
            boolean isString = json.currentToken() == JsonToken.VALUE_STRING;
            throw parseError("expected " + what + ", found " + (isString ? '"' + found + '"' : found));
        }
    }

    private int line() {
        return linesBefore + json.currentTokenLocation().getLineNr();
    }

    private ReassignmentJsonException parseError(String what) {
        return parseError(what, null);
    }

    private ReassignmentJsonException parseError(String what, @Nullable JsonProcessingException cause) {
        var at = cause == null || cause.getLocation() == null ? json.currentTokenLocation() : cause.getLocation();
        String text = "line " + (linesBefore + at.getLineNr()) + ", column " + at.getColumnNr() + ": " + what
                + ". Expected " + SHAPE;
        return new ReassignmentJsonException(text, cause);
    }
}
