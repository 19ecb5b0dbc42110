// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.run;

import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the listener of a run. A listener only watches, so its failure must not end the run halfway. */
public final class Listeners {
    private static final Logger LOGGER = LoggerFactory.getLogger(Listeners.class);

    private Listeners() {}

    /** Passes the event to the listener, and logs what the listener throws. */
    public static <E> void deliver(E event, Consumer<? super E> listener, Function<? super E, String> describe) {
        try {
            listener.accept(event);
        } catch (RuntimeException e) {
            LOGGER.warn("A listener failed; the run continues (event: {})", describe.apply(event), e);
        }
    }
}
