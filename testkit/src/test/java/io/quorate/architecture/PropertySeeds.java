// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Fixes the seed of every jqwik property that has none of its own, in all modules; jqwik has no setting for that. {@code
 * -Dquorate.seed=random} explores fresh seeds, and {@code -Dquorate.seed=NUMBER} repeats the one that a failure reported. {@code
 * -Dquorate.tries.percent} scales the number of tries.
 */
public final class PropertySeeds implements AroundPropertyHook {
    private static final int JQWIK_DEFAULT_TRIES = 1000;

    @Override
    public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property) {
        String seed = System.getProperty("quorate.seed", "1");
        if (!seed.equals("random") && context.attributes().seed().isEmpty()) {
            context.attributes().setSeed(seed);
        }
        int tries = context.attributes().tries().orElse(JQWIK_DEFAULT_TRIES);
        context.attributes().setTries(Sweeps.share(tries));
        return property.execute();
    }

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }
}
