// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Ends a run early. Users never see it: the executors translate it to one of their public exceptions. */
public final class HaltException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ArrayList<String> reasons;
    private boolean blind;

    /** Takes the activity that cannot continue, or {@code null} if the whole plan no longer fits the cluster. */
    public HaltException(@Nullable String activity, List<String> reasons) {
        super(activity);
        this.reasons = new ArrayList<>(reasons);
    }

    public static HaltException stalePlan(List<String> changes) {
        return new HaltException(null, changes);
    }

    /** Ends a run that could not observe its copies. */
    static HaltException blind(String activity, List<String> reasons) {
        HaltException halt = new HaltException(activity, reasons);
        halt.blind = true;
        return halt;
    }

    boolean isBlind() {
        return blind;
    }

    public List<String> reasons() {
        return reasons;
    }
}
