// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Splits a script into commands and words for {@link ScriptTopics}, by the common rules of shell syntax. Nothing is expanded: variables and
 * substitutions stay in their word.
 */
final class ShellText {
    /**
     * A word without its quotes, and how many {@link Mentions} precede it in the file.
     *
     * @param isQuotedBracket whether it is a brace or parenthesis that is quoted or escaped, and so opens and closes nothing
     */
    record Word(String text, int mentions, boolean isQuotedBracket) {
        Word(String text, int mentions) {
            this(text, mentions, false);
        }

        /** Returns the text to compare with keywords and brackets, which is empty for a quoted bracket. */
        String syntax() {
            return isQuotedBracket ? "" : text;
        }
    }

    /** What precedes a command: {@code &&}, {@code ||}, {@code |}, {@code ;;} or none of them. */
    enum Link {
        AND,
        OR,
        PIPE,
        BRANCH,
        NONE
    }

    /**
     * A simple command. A parenthesis is a command of its own, and {@code name()} becomes {@code function name}.
     *
     * @param documents its here-documents
     * @param isCaptured whether its output goes to a pipe or a file
     */
    record Command(List<Word> words, List<Word> documents, Link link, boolean isCaptured) {}

    private record HereDocument(String end, List<Word> owner) {}

    private static final String ENDS_WORD = " \t\n;&|()<>";

    private final String text;
    private final int mentionsBefore;
    private final int[] mentions;
    private final Consumer<Command> commands;
    private final List<Command> pendingCommands = new ArrayList<>();
    private final List<HereDocument> pendingHereDocuments = new ArrayList<>();
    private List<Word> words = new ArrayList<>();
    private List<Word> documents = new ArrayList<>();
    private Link link = Link.NONE;
    private boolean isCaptured;
    private boolean isClosed = true;
    private int position;

    private ShellText(Word script, Consumer<Command> commands) {
        this.text = script.text();
        this.mentionsBefore = script.mentions();
        this.mentions = Mentions.offsets(text);
        this.commands = commands;
    }

    /** Passes each command to the consumer, in order. Returns false if a quote or a substitution is not closed. */
    static boolean split(Word script, Consumer<Command> commands) {
        ShellText shell = new ShellText(script, commands);
        while (shell.position < shell.text.length()) {
            shell.readToken();
        }
        shell.endLine();
        return shell.isClosed;
    }

    private void readToken() {
        char next = text.charAt(position);
        if (skip(" ") || skip("\t") || skip("\\\n") || skip("<<<")) {
            return;
        }
        if (next == '#') {
            position = endOfLine();
        } else if (skip("<#")) {
            // A block comment of PowerShell; no shell has these characters together.
            int end = text.indexOf("#>", position);
            isClosed &= end >= 0;
            position = end < 0 ? text.length() : end + 2;
        } else if (skip("\n")) {
            endLine();
        } else if (skip("&&") || skip("||")) {
            endCommand();
            link = next == '&' ? Link.AND : Link.OR;
        } else if (skip(";;")) {
            endCommand();
            link = Link.BRANCH;
        } else if (next == '(' || next == ')') {
            readParenthesis();
        } else if (skip("<<-") || skip("<<")) {
            pendingHereDocuments.add(new HereDocument(readWord().text(), documents));
        } else if (next == '<' || next == '>' || text.startsWith("&>", position)) {
            readRedirection();
        } else if (ENDS_WORD.indexOf(next) >= 0) {
            position++;
            isCaptured |= next == '|';
            endCommand();
            link = next == '|' ? Link.PIPE : link;
        } else {
            Word word = readWord();
            // The 2 of 2>file belongs to the redirection, and is no argument.
            boolean isDescriptor = word.text().matches("\\d") && text.startsWith(">", position);
            if (!isDescriptor) {
                words.add(word);
            }
        }
    }

    private void readParenthesis() {
        int start = position;
        int before = mentionsBefore(start);
        if (text.startsWith("((", position)) {
            position++;
            skipPastClosingBracket('(', ')');
            // Arithmetic: the word (( stands as the program, so that ShellConditions recognises a test.
            words.add(new Word("((", before));
            words.add(new Word(text.substring(start, position), before));
        } else if (skip("()") || skip("( )")) {
            // name() defines a function, but name=() assigns an empty array.
            int name = words.size() - 1;
            boolean hasKeyword = name > 0 && words.get(name - 1).text().equals("function");
            if (name >= 0 && !hasKeyword && !words.get(name).text().endsWith("=")) {
                words.add(name, new Word("function", before));
            }
            endCommand();
        } else {
            endCommand();
            words.add(new Word(text.substring(start, ++position), before));
            endCommand();
        }
    }

    private void readRedirection() {
        boolean isToDescriptor = text.startsWith(">&", position);
        while (position < text.length() && "<>&".indexOf(text.charAt(position)) >= 0) {
            position++;
        }
        isCaptured |= !isToDescriptor;
        Word target = readWord();
        // After a placeholder such as <name>, this is the next option and no file.
        if (target.text().startsWith("--")) {
            words.add(target);
        }
    }

    private void endCommand() {
        if (!words.isEmpty()) {
            pendingCommands.add(new Command(words, documents, link, isCaptured));
            words = new ArrayList<>();
            documents = new ArrayList<>();
            link = Link.NONE;
        }
        isCaptured = false;
        // A command waits only for its here-document, which begins in the next line.
        if (pendingHereDocuments.isEmpty()) {
            pendingCommands.forEach(commands);
            pendingCommands.clear();
        }
    }

    private void endLine() {
        endCommand();
        for (HereDocument document : pendingHereDocuments) {
            int start = position;
            int end = text.length();
            while (position < end) {
                int from = position;
                position = Math.min(endOfLine() + 1, end);
                if (text.substring(from, position).strip().equals(document.end())) {
                    end = from;
                }
            }
            document.owner().add(new Word(text.substring(start, end), mentionsBefore(start)));
        }
        pendingHereDocuments.clear();
        endCommand();
    }

    private Word readWord() {
        while (skip(" ") || skip("\t")) {
            // up to the word
        }
        int start = position;
        StringBuilder word = new StringBuilder();
        boolean isQuoted = false;
        while (position < text.length() && (isQuoted || ENDS_WORD.indexOf(text.charAt(position)) < 0)) {
            int from = position;
            if (skip("\"")) {
                isQuoted = !isQuoted;
            } else if (!isQuoted && skip("'")) {
                word.append(readToClosingQuote('\''));
            } else if (skip("\\")) {
                appendEscaped(word, isQuoted);
            } else {
                if (skip("`")) {
                    readToClosingQuote('`');
                } else if (skip("$(")) {
                    skipPastClosingBracket('(', ')');
                } else if (skip("${")) {
                    skipPastClosingBracket('{', '}');
                } else {
                    position++;
                }
                word.append(text, from, position);
            }
        }
        isClosed &= !isQuoted;
        boolean isQuotedBracket =
                word.length() == 1 && "{}()".indexOf(word.charAt(0)) >= 0 && text.charAt(start) != word.charAt(0);
        return new Word(word.toString(), mentionsBefore(start), isQuotedBracket);
    }

    private void appendEscaped(StringBuilder word, boolean isQuoted) {
        if (position < text.length() && !skip("\n")) {
            char next = text.charAt(position++);
            word.append(isQuoted && "$`\"\\".indexOf(next) < 0 ? "\\" : "").append(next);
        }
    }

    /** Moves behind the bracket that closes the one just read. */
    private void skipPastClosingBracket(char open, char close) {
        int depth = 1;
        while (depth > 0 && position < text.length()) {
            char next = text.charAt(position++);
            if (next == '\\') {
                position = Math.min(position + 1, text.length());
            } else if (next == '\'' || next == '"') {
                readToClosingQuote(next);
            } else if (next == open || next == close) {
                depth += next == open ? 1 : -1;
            }
        }
        isClosed &= depth == 0;
    }

    /** Returns the text up to a quote, and moves behind that. */
    private String readToClosingQuote(char quote) {
        int start = position;
        while (position < text.length() && text.charAt(position) != quote) {
            position += quote != '\'' && text.charAt(position) == '\\' ? 2 : 1;
        }
        isClosed &= position < text.length();
        String quoted = text.substring(start, Math.min(position, text.length()));
        position = Math.min(position + 1, text.length());
        return quoted;
    }

    private boolean skip(String expected) {
        boolean isThere = text.startsWith(expected, position);
        position += isThere ? expected.length() : 0;
        return isThere;
    }

    private int endOfLine() {
        int end = text.indexOf('\n', position);
        return end < 0 ? text.length() : end;
    }

    private int mentionsBefore(int offset) {
        return mentionsBefore + Mentions.countBelow(mentions, offset);
    }
}
