// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.plan.PreflightCheck;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The result of asking the lifecycle to save a node's configuration file, for {@link PreviousSettings}. A lifecycle that keeps no copies
 * differs from one that failed to make this one, for example because a reply was lost: the latter must not cost the way back.
 *
 * @param failure why there is no copy, if there is none
 */
record SettingsCopy(RunContext context, int nodeId, Optional<LifecycleException> failure) {
    private static final int MAX_ATTEMPTS = 3;

    /** Saves the file, and repeats the call if it fails. That is harmless, because a lifecycle never replaces a copy. */
    static SettingsCopy save(RunContext context, int nodeId, String name) {
        return context.signals()
                .poller((polls, elapsed) -> context.settings().polling().longestPause())
                .maxPolls(MAX_ATTEMPTS)
                .until(
                        "the copy of a node's settings",
                        () -> saveOnce(context, nodeId, name),
                        copy -> !copy.hasFailed())
                .last();
    }

    private static SettingsCopy saveOnce(RunContext context, int nodeId, String name) {
        try {
            context.lifecycle().keepSettings(context.journal().fence(), nodeId, name);
            return new SettingsCopy(context, nodeId, Optional.empty());
        } catch (FencedException e) {
            throw e;
        } catch (LifecycleException e) {
            return new SettingsCopy(context, nodeId, Optional.of(e));
        }
    }

    boolean exists() {
        return failure.isEmpty();
    }

    private boolean hasFailed() {
        return underlyingCause()
                        .filter(UnsupportedOperationException.class::isInstance)
                        .isEmpty()
                && !exists();
    }

    /** Returns the first cause that is not a lifecycle's own exception, which a decorator may have wrapped. */
    private Optional<Throwable> underlyingCause() {
        return Stream.<Throwable>iterate(failure.orElse(null), Objects::nonNull, Throwable::getCause)
                .filter(thrown -> !(thrown instanceof LifecycleException))
                .findFirst();
    }

    /**
     * Ends the run before the node's stop if the copy has failed, and nothing else could restore these keys. A node that is down is not
     * held back, because the change may be its repair. An exception without a cause does not end the run either, because
     * {@code BrokerLifecycle.keepSettings} allows a lifecycle to say in that way that it keeps no copies.
     */
    void requireUnlessUnsupported(Set<String> keysWithUnknownValues) {
        if (!hasFailed()
                || underlyingCause().isEmpty()
                || keysWithUnknownValues.isEmpty()
                || context.status(nodeId).isStopped()) {
            return;
        }
        // An override that the run began with was given before anybody knew of this failure.
        String overrideReason = context.plan().request().overrides().get(PreflightCheck.HOSTS);
        if (overrideReason != null && !context.journal().beganWithOverride(PreflightCheck.HOSTS.id(), overrideReason)) {
            return;
        }
        throw RunStoppedException.blockedBy(
                RunProblems.causedBy(failure.orElseThrow(), RunProblems.node(nodeId)),
                List.of(
                        "Node " + nodeId
                                + " was not stopped, because its configuration could not be saved, so a change of "
                                + Text.and(keysWithUnknownValues) + " could not be undone.",
                        String.valueOf(failure.orElseThrow().getMessage()),
                        "Fix the cause, then repeat the call. To go on without a copy, start a new plan of the same request with"
                                + " override(PreflightCheck.HOSTS, reason)"
                                + (overrideReason == null ? "." : " and a new reason.")));
    }
}
