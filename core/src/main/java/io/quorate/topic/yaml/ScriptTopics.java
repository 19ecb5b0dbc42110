// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.topic.yaml.ShellText.Command;
import io.quorate.topic.yaml.ShellText.Word;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Translates the literal {@code kafka-topics --create} commands of scripts into the topics of a policy document, for {@link PolicyDocuments}.
 * Nothing is executed. Any other command that may create or change a topic is recorded as a problem, so that no topic is silently lost.
 *
 * <p>{@link ShellText} splits a script into commands, {@link ShellConditions} passes them to this class in the order in which they would
 * run, and {@link TopicsCommand} parses the arguments.
 */
final class ScriptTopics {
    private static final Pattern TOOL = Pattern.compile("[^\\s=]*kafka-topics(\\.sh|\\.bat)?");
    private static final Pattern SHELL = Pattern.compile("(\\S*/)?(ba|a|da|z)?sh|eval|ssh");
    private static final Pattern RUNS_NEXT = Pattern.compile("-[a-z]*c[a-z]*");
    private static final Pattern ARGUMENT = Pattern.compile("\\s*[-$`{]");
    private static final Pattern CHANGES = Pattern.compile("--(create|alter)(?![\\w-])|\\btopic create\\b");
    private static final Pattern CONFIGURES = Pattern.compile("--(alter|(add|delete)-config(-file)?)(?![\\w-])");
    private static final Pattern DELETES = Pattern.compile("--delete(?![\\w-])");
    private static final Pattern OTHER_TOOL = Pattern.compile(
            "\\btopic create\\b|(rpk|kafka|\\$\\S++) topic (alter-config|add-partitions|update|delete)\\b");
    private static final Pattern TOPIC = Pattern.compile("kafka-topics|--topic|--entity-type\\W++topic");
    private static final Pattern OTHER_ENTITY = Pattern.compile("--(entity-type\\W++)?(user|client|broker|ip|group)");
    private static final Pattern OPTION = Pattern.compile("--(topic|partitions?|replication-factor|config)(=.*)?");
    private static final Pattern NO_PROGRAM = Pattern.compile("\\w+\\+?=|\\$\\(|`");
    private static final Set<String> PRINTS = Set.of("echo", "printf", "cat");
    private static final int MAX_NESTING = 8;

    /** About 10,000 commands. */
    private static final int MAX_SCRIPT_LENGTH = 2 << 20;

    private final DeclarationReader values;
    private final Mentions mentions;
    private final List<Declared> topics = new ArrayList<>();
    private final Set<List<List<String>>> declarations = new HashSet<>();
    private final Set<String> createdTopicNames = new HashSet<>();
    private ShellConditions conditions = new ShellConditions(Optional.empty(), this::readCommand);
    private int depth;

    ScriptTopics(DeclarationReader values, Mentions mentions) {
        this.values = values;
        this.mentions = mentions;
    }

    List<Declared> topics() {
        return topics;
    }

    /** Reads a script that begins in a line of the file. */
    void readScript(String text, int line) {
        readScript(new Word(text, mentions.before(line)));
    }

    /** Reads a command that is split into words already, as that of a container. */
    void readArguments(List<Word> words) {
        readCommand(new Command(words, List.of(), ShellText.Link.NONE, false), words);
    }

    private void readScript(Word script) {
        if (!Mentions.areIn(script.text())) {
            return;
        }
        depth++;
        if (script.text().length() > MAX_SCRIPT_LENGTH) {
            addProblem(script, "the script has more than " + MAX_SCRIPT_LENGTH + " characters");
        } else if (depth > MAX_NESTING) {
            reportNeedsShell(script, "scripts are nested more than " + MAX_NESTING + " deep");
        } else if (!readCommands(script) && CHANGES.matcher(script.text()).find()) {
            addProblem(script, "the script at this line has an unclosed quote or substitution");
        }
        depth--;
    }

    /**
     * Reads the commands of a script, and returns false if a quote or a substitution is not closed. A nested script gets its own
     * {@link ShellConditions}, because it has its own functions and its exit ends only itself.
     */
    private boolean readCommands(Word script) {
        ShellConditions outer = conditions;
        conditions = new ShellConditions(outer.whyMayNotRun(), this::readCommand);
        boolean isClosed = ShellText.split(script, conditions::next);
        conditions.end();
        conditions = outer;
        return isClosed;
    }

    private void readCommand(Command command, List<Word> words) {
        List<String> texts = words.stream().map(Word::text).toList();
        if (words.isEmpty()) {
            command.documents().forEach(this::reportIndirectTopicChange);
            return;
        }
        boolean isPrinted = PRINTS.contains(texts.get(0)) && !command.isCaptured();
        if (isPrinted) {
            // Text that is only printed creates no topic, unless it contains a command substitution.
            Stream.concat(words.stream(), command.documents().stream())
                    .filter(word -> word.text().contains("$(") || word.text().contains("`"))
                    .forEach(this::reportIndirectTopicChange);
            return;
        }
        // A container may have the tool's name too, but options follow only the tool.
        int tool = IntStream.range(0, texts.size() - 1)
                .filter(index -> TOOL.matcher(texts.get(index)).matches()
                        && ARGUMENT.matcher(texts.get(index + 1)).lookingAt())
                .findFirst()
                .orElse(-1);
        if (tool >= 0) {
            readKafkaTopicsCommand(
                    words.get(tool), texts.subList(0, tool), TopicsCommand.of(texts.subList(tool + 1, texts.size())));
        } else {
            readOtherCommand(words, texts, command.documents());
        }
    }

    /**
     * Handles a command that does not call {@code kafka-topics} directly. Reads the scripts that it passes to a shell, and checks its
     * remaining words for topic changes.
     */
    private void readOtherCommand(List<Word> words, List<String> texts, List<Word> documents) {
        // A command that consists of kafka-topics options continues the previous line, which lacks its backslash.
        if (texts.get(0).startsWith("--")
                && texts.stream().anyMatch(OPTION.asMatchPredicate())
                && !texts.contains("--create")
                && !topics.isEmpty()) {
            // This line has no mention by which to find it, so the problem is reported at the last topic.
            values.addProblem(
                    topics.getLast(),
                    "a later line begins with " + texts.get(0) + "; end the line before it with a backslash");
            return;
        }
        boolean hasShell = texts.stream().anyMatch(text -> SHELL.matcher(text).matches());
        // ssh and eval run their last argument, and an option like -c runs the argument after it.
        boolean runsLast = texts.contains("ssh") || texts.contains("eval");
        boolean runsNext = false;
        List<Word> rest = new ArrayList<>();
        for (int index = 0; index < words.size(); index++) {
            String text = texts.get(index);
            // Compose users put a whole script in quotes, as the one argument of the entry point.
            boolean isRun = words.size() == 1
                    ? !NO_PROGRAM.matcher(text).lookingAt()
                    : runsNext || (runsLast && index == words.size() - 1);
            if (isRun && text.chars().anyMatch(Character::isWhitespace)) {
                readScript(words.get(index));
            } else {
                rest.add(words.get(index));
            }
            // Further options may stand between -c and its script.
            runsNext = RUNS_NEXT.matcher(text).matches() || (runsNext && text.startsWith("-"));
        }
        documents.forEach(hasShell ? this::readScript : this::reportIndirectTopicChange);
        if (!rest.isEmpty()) {
            reportIndirectTopicChange(new Word(
                    rest.stream().map(Word::text).collect(Collectors.joining(" ")),
                    rest.getFirst().mentions()));
        }
    }

    /** Records a problem if text that is not a literal {@code kafka-topics} command may still create, change or delete topics. */
    private void reportIndirectTopicChange(Word word) {
        String text = word.text();
        boolean namesTopic = TOPIC.matcher(text).find();
        boolean creates = CHANGES.matcher(text).find() && text.contains("--create");
        if (OTHER_TOOL.matcher(text).find()) {
            addProblem(
                    word, "only kafka-topics --create is read, not the commands of other tools; " + OtherTools.EXPORT);
        } else if ((creates && (namesTopic || TopicsCommand.needsShell(text)))
                || (namesTopic && DELETES.matcher(text).find())) {
            reportNeedsShell(word, "the command is in a variable, a substitution or the input of another command");
        } else if (CONFIGURES.matcher(text).find()
                && (namesTopic || !OTHER_ENTITY.matcher(text).find())) {
            addProblem(
                    word,
                    "this command changes a topic after its creation; move the change to --create, or "
                            + OtherTools.EXPORT);
        }
    }

    private void readKafkaTopicsCommand(Word at, List<String> wordsBeforeTool, TopicsCommand command) {
        List<String> expansions = command.expansions();
        if (Stream.of("list", "describe", "help", "version").anyMatch(command::has)) {
            return;
        }
        if (command.has("alter")) {
            addProblem(
                    at,
                    "kafka-topics --alter changes a topic after its creation; move the change to --create, or "
                            + OtherTools.EXPORT);
        } else if (command.has("delete")) {
            // Deleting a topic before it is created only resets it. A deletion is a problem if it names a topic that
            // was created above, or may match one through a variable or a pattern.
            if (!createdTopicNames.isEmpty()
                    && (!expansions.isEmpty()
                            || command.values("topic").stream()
                                    .anyMatch(name -> createdTopicNames.contains(name) || !name.matches("[\\w.-]+")))) {
                addProblem(
                        at,
                        "kafka-topics --delete may remove a topic that was created above; remove one of the commands");
            }
        } else if (!expansions.isEmpty()) {
            reportNeedsShell(at, "it contains " + String.join(", ", expansions));
        } else if (command.has("create")) {
            readCreateCommand(at, wordsBeforeTool, command);
        } else if (command.others().stream().anyMatch(word -> word.contains("--create"))) {
            addProblem(at, command.problem().orElse(""));
        }
    }

    /**
     * Declares the topic of a {@code --create} command, or records why the command cannot be taken literally. An identical repetition is
     * ignored.
     */
    private void readCreateCommand(Word at, List<String> wordsBeforeTool, TopicsCommand command) {
        // The program in front of kafka-topics, after any variable assignments, must be known to run its arguments. A
        // variable followed by exec, as in "$COMPOSE exec", is accepted too.
        Optional<String> unknownProgram = wordsBeforeTool.stream()
                .filter(word -> !word.matches("(?s)\\w+=.*"))
                .findFirst()
                .filter(program -> !conditions.runsArguments(program))
                .filter(program -> !(program.startsWith("$") && wordsBeforeTool.contains("exec")));
        if (wordsBeforeTool.stream()
                .anyMatch(word -> word.equals("xargs") || word.equals("parallel") || PRINTS.contains(word))) {
            reportNeedsShell(at, "its arguments or its text pass through another command");
        } else if (conditions.whyMayNotRun().isPresent()) {
            reportNeedsShell(at, conditions.whyMayNotRun().get());
        } else if (unknownProgram.isPresent()) {
            addProblem(
                    at,
                    "cannot tell whether '" + unknownProgram.get()
                            + "' runs this command; begin the line with kafka-topics, or with # to skip it");
        } else if (command.problem().isPresent()) {
            addProblem(at, command.problem().get());
        } else if (declarations.add(command.declaration())) {
            createdTopicNames.addAll(command.values("topic"));
            topics.add(command.topic(mentions.place(at.mentions())));
        }
    }

    private void reportNeedsShell(Word at, String why) {
        addProblem(at, "this command needs a shell: " + why + "; write it out for each topic, or " + OtherTools.EXPORT);
    }

    private void addProblem(Word at, String text) {
        values.addProblem(Translated.text(mentions.place(at.mentions()), ""), text);
    }
}
