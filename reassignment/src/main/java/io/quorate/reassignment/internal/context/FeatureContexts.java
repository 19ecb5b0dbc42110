// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.context;

import io.quorate.Quorate;
import io.quorate.internal.context.FeatureContext;

/** Gives this module's entry points the context of a {@link Quorate}, which no public method of core may return. */
public final class FeatureContexts {
    private FeatureContexts() {}

    public static FeatureContext of(Quorate quorate) {
        return new FeatureContext(
                quorate.admin(), quorate.callTimeout(), quorate.time(), quorate.assumesAllTopicsVisible());
    }
}
