// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import io.quorate.problem.Finding;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The result of checking one {@link CutoverRule}, a precondition for switching clients to a mirror cluster (a cutover). */
public sealed interface CutoverItem extends Finding {
    /** {@return the rule} */
    CutoverRule rule();

    /** {@return the violations and read failures; empty if and only if the rule passed} */
    List<CutoverFinding> findings();

    /** {@return whether this item permits the cutover: the rule passed, or the caller accepted that it could not be verified} */
    boolean isGreen();

    /** {@return human-readable text: a summary line, and a line for each finding} */
    String describe();

    @Override
    default Level level() {
        if (!isGreen()) {
            return Level.ERROR;
        }
        return findings().isEmpty() ? Level.INFO : Level.WARNING;
    }

    @Override
    default String message() {
        String details = switch (this) {
            case Passed passed -> passed.seen();
            case Failed _, Unknown _, Accepted _ ->
                findings().stream().map(CutoverFinding::message).collect(Collectors.joining("; "));
        };
        return Text.printable(rule() + ": " + details);
    }

    @Override
    default String remedy() {
        return findings().stream().map(CutoverFinding::remedy).distinct().collect(Collectors.joining(" "));
    }

    private static String lines(String first, List<CutoverFinding> findings) {
        return Stream.concat(Stream.of(first), findings.stream().map(one -> "     - " + one.describe()))
                .collect(Lines.joining());
    }

    /**
     * The rule passed.
     *
     * @param rule the rule
     * @param seen a description of what the check observed
     */
    record Passed(CutoverRule rule, String seen) implements CutoverItem {
        @Override
        public List<CutoverFinding> findings() {
            return List.of();
        }

        @Override
        public boolean isGreen() {
            return true;
        }

        @Override
        public String describe() {
            return Text.printable("PASS     " + rule.text() + ": " + seen);
        }
    }

    /**
     * The rule is violated.
     *
     * @param rule the rule
     * @param findings the violations, followed by any read failures
     */
    record Failed(CutoverRule rule, List<CutoverFinding> findings) implements CutoverItem {
        /** Copies the findings. */
        public Failed {
            findings = List.copyOf(findings);
        }

        @Override
        public boolean isGreen() {
            return false;
        }

        @Override
        public String describe() {
            return lines("FAIL     " + rule.text() + " (risk: " + rule.consequence() + ")", findings);
        }
    }

    /**
     * The rule could not be verified.
     *
     * @param rule the rule
     * @param findings what could not be read
     */
    record Unknown(CutoverRule rule, List<CutoverFinding> findings) implements CutoverItem {
        /** Copies the findings. */
        public Unknown {
            findings = List.copyOf(findings);
        }

        @Override
        public boolean isGreen() {
            return false;
        }

        @Override
        public String describe() {
            return lines("UNKNOWN  " + rule.text() + " (risk: " + rule.consequence() + ")", findings);
        }
    }

    /**
     * The rule could not be verified, and the caller accepted that in advance.
     *
     * @param rule the rule
     * @param reason the caller's justification
     * @param findings what could not be read
     */
    record Accepted(CutoverRule rule, String reason, List<CutoverFinding> findings) implements CutoverItem {
        /** Copies the findings. */
        public Accepted {
            findings = List.copyOf(findings);
        }

        @Override
        public boolean isGreen() {
            return true;
        }

        @Override
        public String describe() {
            return lines("ACCEPTED " + rule.text() + ", unknown: " + reason, findings);
        }
    }
}
