// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.cluster.Gap;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.observe.ClusterObservationException;
import org.apache.kafka.common.KafkaException;

/**
 * Classifies the errors of Admin calls for a run: retriable ones, which the next poll may get past, and fatal ones, for which waiting
 * cannot help.
 */
public final class CallErrors {
    private CallErrors() {}

    /** Whether the next poll may succeed. A broker that does not know a partition may be lagging. */
    public static boolean isRetriable(Throwable error) {
        if (error instanceof ClusterObservationException unobserved) {
            return !isFatal(unobserved.gap());
        }
        return AdminErrors.isTransient(error) || AdminErrors.classify(error) == AdminErrors.Kind.NOT_FOUND;
    }

    /** Whether Kafka could not be reached, also by a journal in a topic. */
    static boolean isOutage(Throwable error) {
        Throwable cause = error.getCause();
        return isRetriable(error) || (cause != null && isOutage(cause));
    }

    /** Whether the call is denied or unsupported, or the client is closed, so that waiting cannot help. */
    public static boolean isFatal(Throwable error) {
        return isFatal(
                error instanceof ClusterObservationException unobserved
                        ? unobserved.gap()
                        : AdminErrors.gap("call", error));
    }

    public static boolean isFatal(Gap gap) {
        return gap.category() == Gap.Category.DENIED
                || gap.category() == Gap.Category.UNSUPPORTED
                || AdminErrors.isClientClosed(gap);
    }

    public static void throwIfFatal(KafkaException error) {
        if (isFatal(error)) {
            throw error;
        }
    }

    /** Makes a call for which one kind of error means that nothing is left to do. */
    public static void ignoring(AdminErrors.Kind harmless, Runnable call) {
        try {
            call.run();
        } catch (KafkaException e) {
            if (AdminErrors.classify(e) != harmless) {
                throw e;
            }
        }
    }
}
