// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.facade;

import io.quorate.Quorate;
import io.quorate.internal.context.FeatureContext;

/** Gives the entry points of other modules the context of a {@link Quorate}, which none of its public methods may return. */
public final class FeatureContexts {
    private FeatureContexts() {}

    public static FeatureContext of(Quorate quorate) {
        return new FeatureContext(
                quorate.admin(), quorate.callTimeout(), quorate.time(), quorate.assumesAllTopicsVisible());
    }
}
