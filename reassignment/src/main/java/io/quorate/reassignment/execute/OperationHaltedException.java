// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.internal.run.HaltException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * An operation, such as a reassignment, stopped early. The cluster is consistent, unless the message warns of its state. To continue, plan
 * again and run the new plan. If the call has no plan, such as {@code unregister}, repeat it.
 */
public final class OperationHaltedException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private static final String CONSISTENT =
            "The cluster is consistent; fix the cause, plan again, and run the new plan.";

    private static final String CONSISTENT_WITHOUT_PLAN =
            "The cluster is consistent; fix the cause, and repeat the call.";

    /** A sentence for each reason. */
    private final ArrayList<String> reasons;

    OperationHaltedException(String what, List<String> reasons, @Nullable Throwable cause) {
        this(what, reasons, cause, CONSISTENT);
    }

    private OperationHaltedException(String what, List<String> reasons, @Nullable Throwable cause, String remedy) {
        super(Reasons.from("Stopped while " + what + ". " + join(reasons) + ". " + remedy, reasons.stream()), cause);
        this.reasons = new ArrayList<>(reasons);
    }

    private OperationHaltedException(OperationHaltedException halted, String warning) {
        super(
                String.valueOf(halted.getMessage())
                        .replace(CONSISTENT, warning + ".")
                        .replace(CONSISTENT_WITHOUT_PLAN, warning + "."),
                halted.getCause());
        this.reasons = new ArrayList<>(halted.reasons);
        this.reasons.add(warning);
        setStackTrace(halted.getStackTrace());
    }

    /** Returns a copy that warns of the state in which the cluster is left, instead of calling it consistent. */
    OperationHaltedException withWarning(String warning) {
        return new OperationHaltedException(this, warning);
    }

    /** Joins reasons, some of which are sentences, into one sentence without its full stop. */
    static String join(List<String> reasons) {
        return String.join(
                "; ", Repeats.similar(reasons.stream().map(Text::withoutPeriod).toList()));
    }

    /** {@return why the operation stopped; a sentence for each reason} */
    public List<String> reasons() {
        return List.copyOf(reasons);
    }

    /** Translates whatever has ended an activity to the exception that users get. */
    static KafkaOperationException translate(String activity, Throwable error) {
        return translate(activity, error, CONSISTENT);
    }

    /** Like {@link #translate(String, Throwable)}, for a call that has no plan. */
    static KafkaOperationException translateWithoutPlan(String activity, Throwable error) {
        return translate(activity, error, CONSISTENT_WITHOUT_PLAN);
    }

    private static KafkaOperationException translate(String activity, Throwable error, String remedy) {
        if (error instanceof HaltException halt) {
            String halted = halt.getMessage();
            return halted == null
                    ? new StalePlanException(halt.reasons())
                    : new OperationHaltedException(halted, halt.reasons(), null, remedy);
        }
        String reason = (error instanceof KafkaException ? "Kafka returned an error: " : "Unexpected error: ") + error;
        return error instanceof KafkaOperationException known
                ? known
                : new OperationHaltedException(activity, List.of(reason), error, remedy);
    }
}
