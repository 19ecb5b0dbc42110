// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.progress;

import io.quorate.internal.document.JsonObject;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.durability.DurabilityStep;
import java.time.Duration;
import java.util.List;

/** An event in the execution of a {@link io.quorate.reassignment.durability.DurabilityPlan}, which makes a cluster tolerate failures. */
public sealed interface DurabilityEvent {
    /** {@return the event as human-readable text} */
    String describe();

    /** {@return the step that this event refers to} */
    Position position();

    /** {@return a JSON object with {@code event}, {@code step}, {@code steps} and {@code text}} */
    default String toJson() {
        String name = switch (this) {
            case StepStarted _ -> "StepStarted";
            case StepAdvanced _ -> "StepAdvanced";
            case StepWaiting _ -> "StepWaiting";
            case StepFinished _ -> "StepFinished";
        };
        return JsonWriter.lines(JsonObject.of("event", name)
                .put("step", position().number())
                .put("steps", position().of())
                .put("text", describe()));
    }

    /**
     * The position of a step in its plan.
     *
     * @param number the step number, starting at 1
     * @param of how many steps the plan has
     * @param step the step
     */
    record Position(int number, int of, DurabilityStep step) {
        private String label() {
            return "step " + number + " of " + of;
        }
    }

    /**
     * A step began.
     *
     * @param position the step and its position
     */
    record StepStarted(Position position) implements DurabilityEvent {
        @Override
        public String describe() {
            return position.label() + ": " + position.step().describe();
        }
    }

    /**
     * A step made progress.
     *
     * @param position the step and its position
     * @param progress its progress
     */
    record StepAdvanced(Position position, StepProgress progress) implements DurabilityEvent {
        @Override
        public String describe() {
            return position.label() + ": " + progress.done() + " of " + progress.total() + " done, "
                    + Math.round(progress.fraction() * 100) + " %";
        }
    }

    /**
     * A step is waiting for conditions to be met. If a step fails, execution ends with a {@code StepWaiting} event that gives the cause.
     *
     * @param position the step and its position
     * @param missing the unmet conditions
     */
    record StepWaiting(Position position, List<String> missing) implements DurabilityEvent {
        /** Copies the list. */
        public StepWaiting {
            missing = List.copyOf(missing);
        }

        @Override
        public String describe() {
            return position.label() + ": waiting: " + missing.getFirst()
                    + (missing.size() > 1 ? Text.more(missing.size() - 1, " (") + ")" : "");
        }
    }

    /**
     * A step is done.
     *
     * @param position the step and its position
     * @param took how long it took
     */
    record StepFinished(Position position, Duration took) implements DurabilityEvent {
        @Override
        public String describe() {
            return position.label() + ": done in " + Text.duration(took);
        }
    }
}
