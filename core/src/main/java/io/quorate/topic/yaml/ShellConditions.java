// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.topic.yaml.ShellText.Command;
import io.quorate.topic.yaml.ShellText.Link;
import io.quorate.topic.yaml.ShellText.Word;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Passes the commands of a script to {@link ScriptTopics} in the order in which they would run, following function calls, and tracks
 * whether the current command is certain to run. Nothing is executed.
 *
 * <p>A command may be skipped if it depends on a <em>test</em>, as in {@code if [ "$ENV" = prod ]}, or follows an {@code exit} that may be
 * taken. {@link #whyMayNotRun} then gives the reason, and a {@code --create} is refused. A <em>probe</em>, which checks whether a broker is up or
 * a topic exists, does not count as such a condition, because it makes no difference to which topics the script declares.
 */
final class ShellConditions {
    private static final Set<String> KEYWORDS =
            Set.of("if", "elif", "then", "else", "do", "while", "until", "!", "{", "(", "time", "function");
    private static final Map<String, String> OPENERS = Map.of("fi", "if", "esac", "case", "}", "{", ")", "(");
    private static final Pattern TESTS = Pattern.compile("\\[\\[?|\\(\\(|test|false|e?grep");
    private static final Pattern PROBES = Pattern.compile(
            "kafka-(topics|broker-api-versions|cluster|ready)|/dev/tcp/|(^|/)(nc|kcat|kafkacat|wait-for[\\w.-]*)$");
    private static final Pattern RUNNERS =
            Pattern.compile("(?i)\\$\\{?[@*].*|(.*/)?((docker|podman)(-compose)?|nerdctl|kubectl|oc"
                    + "|minikube|microk8s|ssh|vagrant|sudo|runuser|gosu|env|exec|eval|command|nohup|nice|timeout|(ba|a|da|z)?sh"
                    + "|winpty|wsl|call|start|cmd)(\\.exe)?");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w+|\\?)");
    private static final Pattern ASSIGNMENT = Pattern.compile("(\\w+)=");
    private static final Pattern FAILURE = Pattern.compile("-?[1-9]\\d*|\\$.+");
    private static final String CONDITION = "it runs only under a condition";
    private static final int MAX_NESTING = 64;

    /** The kind of condition on which a command depends, from the weakest to the strongest. Only {@code TEST} makes it uncertain. */
    private enum Guard {
        NONE,
        PROBE,
        TEST;

        Guard and(Guard other) {
            return compareTo(other) >= 0 ? this : other;
        }
    }

    /** An open {@code if}, {@code case}, group, subshell or function call. The outermost block, with an empty opener, is the script. */
    private static final class Block {
        final String opener;
        final Guard chainGuard;
        Guard guard;
        /** Why the rest of the block may not run; empty if it does. */
        String whyMayNotRun;
        /** Whether this branch is for {@code --help}, after which nobody expects topics. */
        boolean isHelp;

        Block(String opener, Guard chain, Guard guard, String doubt) {
            this.opener = opener;
            this.chainGuard = chain;
            this.guard = guard;
            this.whyMayNotRun = doubt;
        }
    }

    private final BiConsumer<Command, List<Word>> reader;
    private final ShellFunctions functions = new ShellFunctions();
    /** A function is followed once for each kind of call, which also ends recursion. */
    private final Map<List<Object>, Guard> calls = new HashMap<>();

    private final Set<ShellFunctions.Body> called = new HashSet<>();
    /** The variables that hold the result of a probe. */
    private final Set<String> probeVariables = new HashSet<>();

    /** Whether each value of a variable begins with a program that runs its arguments. */
    private final Map<String, Boolean> isRunnerByVariable = new HashMap<>();

    private final Deque<Block> openBlocks = new ArrayDeque<>();
    private boolean isInCondition;
    private boolean isDefining;
    private boolean isTooDeep;
    /** The condition that the earlier commands of the current {@code &&} or {@code ||} list impose. */
    private Guard chainGuard = Guard.NONE;
    /** What the exit status of the previous command depends on. */
    private Guard lastStatusGuard = Guard.NONE;
    /** The kinds of the commands that the current function has run so far. */
    private Set<Guard> guardsInFunction = new HashSet<>();

    /** {@code reader} gets each command with its words from the program on; {@code doubt} is why the whole script may not run. */
    ShellConditions(Optional<String> doubt, BiConsumer<Command, List<Word>> reader) {
        this.reader = reader;
        openBlocks.push(new Block("", Guard.NONE, Guard.NONE, doubt.orElse("")));
    }

    /** Takes the next command of the text. */
    void next(Command command) {
        if (!functions.storeIfInDefinition(command)) {
            followCommand(command);
        }
    }

    /** Passes on the commands of the functions that were never called, marked as uncertain. Called at the end of the script. */
    void end() {
        for (ShellFunctions.Body body : functions.all()) {
            if (!called.contains(body)) {
                openBlocks.clear();
                openBlocks.push(
                        new Block("", Guard.NONE, Guard.NONE, "it is in a function that is never called directly"));
                followCall(body);
            }
        }
    }

    /** Why the current command may not run. */
    Optional<String> whyMayNotRun() {
        if (isTooDeep) {
            return Optional.of("blocks are nested more than " + MAX_NESTING + " deep");
        }
        return Optional.of(openBlocks.element().whyMayNotRun)
                .filter(doubt -> !doubt.isEmpty())
                .or(() -> Optional.of(CONDITION).filter(_ -> currentGuard() == Guard.TEST));
    }

    /** Whether a program, or a function of the script, is known to run its arguments as a command. */
    boolean runsArguments(String program) {
        Matcher variable = VARIABLE.matcher(program);
        if (variable.lookingAt() && !program.contains("/")) {
            return isRunnerByVariable.getOrDefault(variable.group(1), false);
        }
        return functions
                .named(program)
                .map(body -> body.commands.stream()
                        .map(command -> command.words().stream()
                                .map(Word::text)
                                .dropWhile(KEYWORDS::contains)
                                .toList())
                        .anyMatch(words -> words.stream().anyMatch(word -> word.matches(".*\\$\\{?[@*].*"))
                                && RUNNERS.matcher(words.getFirst()).matches()))
                .orElseGet(() -> RUNNERS.matcher(program).matches());
    }

    private void followCommand(Command command) {
        Link link = command.link();
        // After &&, a command depends on the same condition as the previous status. After ||, it runs only on a
        // failure, which counts as a test unless a probe failed.
        chainGuard = switch (link) {
            case AND -> chainGuard.and(lastStatusGuard);
            case OR -> chainGuard.and(lastStatusGuard == Guard.PROBE ? Guard.PROBE : Guard.TEST);
            case PIPE -> chainGuard;
            case BRANCH, NONE -> Guard.NONE;
        };
        openBlocks.element().isHelp &= link != Link.BRANCH;
        List<Word> all = command.words();
        int start = 0;
        for (; start < all.size() && KEYWORDS.contains(all.get(start).syntax()); start++) {
            handleKeyword(all.get(start).text());
            // Skip the function's name, which follows the keyword.
            start += all.get(start).text().equals("function") && start + 1 < all.size() ? 1 : 0;
        }
        List<Word> words = all.subList(start, all.size());
        List<String> texts = words.stream().map(Word::text).toList();
        // For each assignment NAME=value, note whether the value begins with a program that runs its arguments.
        texts.stream()
                .map(text -> text.split("[= ]", 3))
                .filter(parts -> parts.length > 1)
                .forEach(parts -> isRunnerByVariable.merge(
                        parts[0], RUNNERS.matcher(parts[1]).matches(), Boolean::logicalAnd));
        reader.accept(command, words);
        if (texts.isEmpty()) {
            return;
        }
        String program = texts.getFirst();
        if (OPENERS.containsKey(words.getFirst().syntax())) {
            close(program);
        } else if (program.equals("case")) {
            push(program).guard = Guard.TEST;
        } else if (Set.of("exit", "return", "goto").contains(program)) {
            handleExit(texts, link);
        } else {
            Guard kind = functions.named(program).map(this::followCall).orElseGet(() -> classifyCommand(texts));
            // A pipeline that filters the output of a probe, as with grep, is still a probe.
            lastStatusGuard = link == Link.PIPE && lastStatusGuard == Guard.PROBE ? lastStatusGuard : kind;
            guardsInFunction.add(lastStatusGuard);
            Block block = openBlocks.element();
            // An if condition or a case pattern that names --help or -h begins the help branch.
            block.isHelp |= (isInCondition || (block.opener.equals("case") && texts.size() == 1))
                    && (texts.contains("--help") || texts.contains("-h"));
            if (isInCondition && !program.equals("true")) {
                addCondition(lastStatusGuard == Guard.PROBE ? lastStatusGuard : Guard.TEST);
            }
        }
    }

    private void handleKeyword(String keyword) {
        if (keyword.equals("if") || keyword.equals("{") || keyword.equals("(")) {
            Block block = push(keyword);
            if (isDefining) {
                block.whyMayNotRun = "it is in a function that is defined inside another command";
            }
        }
        isDefining = keyword.equals("function");
        openBlocks.element().isHelp &= !keyword.equals("else") && !keyword.equals("elif");
        isInCondition = keyword.endsWith("if") || (isInCondition && !keyword.equals("then"));
    }

    /** Adds a condition to the innermost {@code if} block, and to the blocks that are open inside it. */
    private void addCondition(Guard guard) {
        for (Block block : openBlocks) {
            block.guard = block.guard.and(guard);
            if (block.opener.equals("if")) {
                return;
            }
        }
    }

    private Block push(String opener) {
        Block outer = openBlocks.element();
        Block block = new Block(opener, chainGuard, currentGuard(), outer.whyMayNotRun);
        block.isHelp = outer.isHelp;
        isTooDeep |= openBlocks.size() > MAX_NESTING;
        if (!isTooDeep) {
            openBlocks.push(block);
        }
        return block;
    }

    /** A {@code )} may also end the pattern of a {@code case}. */
    private void close(String closer) {
        if (openBlocks.element().opener.equals(OPENERS.get(closer))) {
            chainGuard = openBlocks.pop().chainGuard;
            lastStatusGuard = closer.equals("fi") || closer.equals("esac") ? Guard.NONE : lastStatusGuard;
        }
    }

    /**
     * Handles {@code exit}, {@code return} and {@code goto}: marks the rest of the open blocks as uncertain, up to the subshell or function
     * that the command leaves. A conditional exit is ignored if it reports a failure, depends only on a probe, or ends a help branch.
     */
    private void handleExit(List<String> texts, Link link) {
        String program = texts.get(0);
        // Without a status argument, exit and return pass on the status of the previous command. After ||, that is a
        // failure. A failed test, as in '[ -n "$X" ] || exit', counts as a condition instead.
        boolean isFailure = (texts.size() > 1 && !program.equals("goto"))
                ? FAILURE.matcher(texts.get(1)).matches()
                : link == Link.OR && lastStatusGuard != Guard.TEST;
        // An unconditional exit at the top level ends the script, whatever its status.
        boolean isCertain = openBlocks.size() == 1 && link == Link.NONE;
        if (isCertain || !(isFailure || currentGuard() == Guard.PROBE || openBlocks.element().isHelp)) {
            for (Block block : openBlocks) {
                if (block.whyMayNotRun.isEmpty()) {
                    block.whyMayNotRun = "an earlier '" + String.join(" ", texts) + "' can skip it";
                }
                if (block.opener.equals("(") || (block.opener.equals("function") && program.equals("return"))) {
                    return;
                }
            }
        }
    }

    /** Follows a function, and returns what its status depends on. */
    private Guard followCall(ShellFunctions.Body body) {
        List<Object> key = List.of(body, currentGuard(), whyMayNotRun().isPresent(), openBlocks.element().isHelp);
        Guard known = calls.putIfAbsent(key, Guard.NONE);
        // Do not follow a call that was followed before or is in progress, nor a nested one beyond the depth limit.
        if (known != null || (isTooDeep && !openBlocks.element().opener.isEmpty())) {
            return known == null ? Guard.NONE : known;
        }
        called.add(body);
        int depth = openBlocks.size();
        boolean wasInCondition = isInCondition;
        Set<Guard> outer = guardsInFunction;
        // The block is pushed even beyond the depth limit, so that the limit also ends nested calls.
        Block block = push("function");
        if (isTooDeep) {
            openBlocks.push(block);
        }
        isInCondition = false;
        guardsInFunction = new HashSet<>();
        body.commands.forEach(this::followCommand);
        while (openBlocks.size() > depth) {
            openBlocks.pop();
        }
        // A function that contains a probe counts as a probe, even if it also has tests.
        Guard kind = guardsInFunction.contains(Guard.PROBE)
                ? Guard.PROBE
                : guardsInFunction.contains(Guard.TEST) ? Guard.TEST : Guard.NONE;
        calls.put(key, kind);
        chainGuard = block.chainGuard;
        isInCondition = wasInCondition;
        guardsInFunction = outer;
        return kind;
    }

    /** Classifies a command as a probe, a test or neither, and remembers the variables to which it assigns the result of a probe. */
    private Guard classifyCommand(List<String> texts) {
        if (texts.stream().anyMatch(this::isProbe)) {
            for (String text : texts) {
                Matcher assignment = ASSIGNMENT.matcher(text);
                if (assignment.lookingAt() && isProbe(text)) {
                    probeVariables.add(assignment.group(1));
                }
            }
            return Guard.PROBE;
        }
        String program = texts.getFirst();
        return TESTS.matcher(program).matches() || (texts.size() == 1 && program.startsWith("$"))
                ? Guard.TEST
                : Guard.NONE;
    }

    private boolean isProbe(String word) {
        return PROBES.matcher(word).find()
                || VARIABLE.matcher(word)
                        .results()
                        .map(variable -> variable.group(1))
                        .anyMatch(name ->
                                name.equals("?") ? lastStatusGuard == Guard.PROBE : probeVariables.contains(name));
    }

    private Guard currentGuard() {
        return openBlocks.element().guard.and(chainGuard);
    }
}
