// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.link.internal;

import java.util.function.Predicate;

/** A handle to an active network fault. Thread-safe. */
public final class Suffering implements AutoCloseable {
    private final LinkLoop loop;
    private final Predicate<ProxiedLink> which;
    private final LinkCondition condition;

    Suffering(LinkLoop loop, Predicate<ProxiedLink> which, LinkCondition condition) {
        this.loop = loop;
        this.which = which;
        this.condition = condition;
    }

    boolean concerns(ProxiedLink link) {
        return which.test(link);
    }

    LinkCondition condition() {
        return condition;
    }

    /** Removes the fault. Does nothing if the fault was already removed, or if the network proxies ({@link Links}) are closed. */
    @Override
    public void close() {
        loop.lift(this);
    }
}
