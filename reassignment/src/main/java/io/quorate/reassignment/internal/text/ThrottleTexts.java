// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.text;

import io.quorate.result.Plan;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/** Lets {@code Reassignments} call the package-private {@code withThrottleText} of reassignment plans and durability plans. */
public final class ThrottleTexts {
    private static final Map<Class<?>, BiFunction<Plan, String, Plan>> COPIERS = new ConcurrentHashMap<>();

    private ThrottleTexts() {}

    /** Called once by each class of plans, when it is initialized. */
    public static <P extends Plan> void register(Class<P> type, BiFunction<P, String, P> copier) {
        COPIERS.put(type, (plan, text) -> copier.apply(type.cast(plan), text));
    }

    /** Returns a copy of the plan whose text has the sentence about the throttle. */
    public static <P extends Plan> P addTo(Class<P> type, P plan, String sentence) {
        return type.cast(Objects.requireNonNull(COPIERS.get(type)).apply(plan, sentence));
    }
}
