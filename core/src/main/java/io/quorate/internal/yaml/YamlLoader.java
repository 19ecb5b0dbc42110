// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.yaml;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjIntConsumer;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.parser.Parser;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/** Reads YAML within limits. Check {@link io.quorate.internal.jar.OptionalJar#SNAKEYAML_ENGINE} before you call it. */
public final class YamlLoader {
    private static final LoadSettings SETTINGS = LoadSettings.builder()
            .setCodePointLimit(Integer.MAX_VALUE)
            .setBufferSize(YamlInput.CHUNK)
            .build();

    private YamlLoader() {}

    /** Decodes a file as YAML parsers do: as UTF-8, unless a byte order mark names UTF-16 or UTF-32. The mark is dropped. */
    public static String decode(byte[] file) throws CharacterCodingException {
        try (Reader text = new YamlUnicodeReader(new ByteArrayInputStream(file))) {
            // A buffer that grows would need more heap than docs/input-limits.md allows.
            StringWriter all = new StringWriter(file.length);
            text.transferTo(all);
            return all.toString();
        } catch (CharacterCodingException e) {
            throw e;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns all documents of a text, including empty ones. A caller may walk them recursively: the limits hold with aliases
     * expanded.
     *
     * @throws YamlException if the text is not YAML or exceeds a limit
     */
    public static List<YamlNode> load(String text, YamlLimits limits) {
        if (text.length() > limits.characters()) {
            throw new YamlException(1, "the file has more than " + limits.characters() + " characters");
        }
        // Two passes, so that refusing a text needs no memory for its values.
        parse(text, new YamlMeasure(limits)::accept);
        YamlTree tree = new YamlTree();
        parse(text, tree::accept);
        return tree.documents();
    }

    private static void parse(String text, ObjIntConsumer<Event> consumer) {
        YamlInput input = new YamlInput(text);
        try {
            Parser parser = new ParserImpl(SETTINGS, new StreamReader(SETTINGS, input));
            while (parser.hasNext()) {
                Event event = parser.next();
                input.eventAt(line(event.getStartMark(), input));
                consumer.accept(event, input.line());
            }
        } catch (MarkedYamlEngineException e) {
            throw YamlException.ofSyntax(line(e.getProblemMark(), input), e.getProblem());
        } catch (ReaderException e) {
            int position = text.indexOf(e.getCodePoint());
            throw YamlException.ofSyntax(
                    (int) text.substring(0, position + 1).lines().count(),
                    "character U+%04X is not allowed".formatted(e.getCodePoint()));
        } catch (YamlEngineException | NumberFormatException e) {
            throw YamlException.ofSyntax(input.line(), String.valueOf(e.getMessage()));
        }
    }

    private static int line(Optional<Mark> mark, YamlInput input) {
        return mark.isPresent() ? mark.get().getLine() + 1 : input.line();
    }
}
