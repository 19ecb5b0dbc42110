// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.internal.admin.AdminErrors;
import io.quorate.result.OperationResult;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.progress.UpgradeResult;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;

/**
 * What one call of a run has done to the nodes and the cluster, for {@link UpgradeResult#changed()}. It watches the calls themselves,
 * because an intent in the journal may be followed by no action. Thread-safe.
 */
public final class RunEffects {
    /** The methods of a lifecycle that take a fence, but only keep a note or a copy. Every other one with a fence changes a node. */
    private static final Set<String> BOOKKEEPING = Set.of("recordRelease", "recordPreviousRelease", "keepSettings");

    private static final Set<String> CLUSTER_WRITES =
            Set.of("changePin", "changeFeature", "setClusterMinIsr", "electPreferredLeaders");

    private volatile boolean hasChanged;

    /** Whether the latest attempt at a change has failed in a way that leaves open whether it took effect. */
    private volatile boolean isUnconfirmed;

    public BrokerLifecycle watch(BrokerLifecycle lifecycle) {
        return watch(
                BrokerLifecycle.class,
                lifecycle,
                (name, arguments) ->
                        !BOOKKEEPING.contains(name) && arguments.stream().anyMatch(Fence.class::isInstance));
    }

    public ClusterGateway watch(ClusterGateway gateway) {
        return watch(
                ClusterGateway.class,
                gateway,
                (name, arguments) ->
                        CLUSTER_WRITES.contains(name) && !arguments.contains(ClusterGateway.FeatureChange.TRY));
    }

    private <T> T watch(Class<T> type, T target, BiPredicate<String, List<Object>> isChange) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, new Watcher(this, target, isChange)));
    }

    /** Returns the caller's own lifecycle, whose class a watched one hides. */
    public static BrokerLifecycle unwatched(BrokerLifecycle lifecycle) {
        return Proxy.isProxyClass(lifecycle.getClass())
                        && Proxy.getInvocationHandler(lifecycle) instanceof Watcher watcher
                ? (BrokerLifecycle) watcher.target()
                : lifecycle;
    }

    private record Watcher(RunEffects effects, Object target, BiPredicate<String, List<Object>> isChange)
            implements InvocationHandler {
        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            boolean changes = arguments != null && isChange.test(method.getName(), Arrays.asList(arguments));
            try {
                Object result = method.invoke(target, arguments);
                if (changes) {
                    effects.recordChange();
                }
                return result;
            } catch (InvocationTargetException e) {
                Throwable failure = Objects.requireNonNull(e.getCause());
                if (changes && !isRefusal(failure)) {
                    effects.isUnconfirmed = true;
                }
                throw failure;
            }
        }
    }

    private static boolean isRefusal(Throwable failure) {
        return failure instanceof FencedException
                || (failure instanceof ApiException
                        && AdminErrors.classify(failure) != AdminErrors.Kind.OUTCOME_UNKNOWN
                        && !AdminErrors.isUnknownServerError(failure));
    }

    /** Makes a change that goes through neither the lifecycle nor the gateway, such as a write to ZooKeeper. */
    public <T> T change(Supplier<T> write) {
        isUnconfirmed = true;
        T result = write.get();
        recordChange();
        return result;
    }

    private void recordChange() {
        hasChanged = true;
        isUnconfirmed = false;
    }

    /**
     * Says what the call has changed.
     *
     * @param isInMidStep whether the call has given up a restart that was under way, without looking at the node again
     */
    public OperationResult.Changed changed(boolean isSuccess, boolean isInMidStep) {
        if (!hasChanged && !isUnconfirmed) {
            return OperationResult.Changed.NOTHING;
        } else if (isSuccess) {
            return OperationResult.Changed.ALL;
        }
        return isUnconfirmed || isInMidStep ? OperationResult.Changed.UNKNOWN : OperationResult.Changed.PART;
    }
}
