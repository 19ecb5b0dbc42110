// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import io.quorate.Quorate;
import io.quorate.cluster.Observed;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.internal.FileDeletion;
import io.quorate.upgrade.Upgrades;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.testcluster.TestClusterLifecycle;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/** A lifecycle whose nodes on an {@code emptyDir} lose their data when it stops them, or starts them after a crash. */
final class ImitatedPods implements InvocationHandler {
    private final TestCluster cluster;
    private final BrokerLifecycle real;
    private final Set<Integer> onEmptyDir;
    private final Runnable afterFirstStop;
    private final List<Integer> stops = new CopyOnWriteArrayList<>();
    private final AtomicBoolean failsBeforeNextStop = new AtomicBoolean();

    ImitatedPods(TestCluster cluster, Set<Integer> onEmptyDir, Runnable afterFirstStop) {
        this.cluster = cluster;
        this.real = new TestClusterLifecycle(cluster);
        this.onEmptyDir = onEmptyDir;
        this.afterFirstStop = afterFirstStop;
    }

    List<Integer> stops() {
        return List.copyOf(stops);
    }

    /** Ends the run as a crash of its process would: the stop is in the journal, but the pod is untouched. */
    void failBeforeNextStop() {
        failsBeforeNextStop.set(true);
    }

    Upgrades upgrades() {
        BrokerLifecycle lifecycle = (BrokerLifecycle) Proxy.newProxyInstance(
                BrokerLifecycle.class.getClassLoader(), new Class<?>[] {BrokerLifecycle.class}, this);
        return Upgrades.of(Quorate.using(cluster.admin()), lifecycle, new MemoryUpgradeJournal())
                .gateTimeout(Duration.ofMinutes(1))
                .listener(event -> System.out.println(event.describe()));
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("stop") && failsBeforeNextStop.getAndSet(false)) {
            throw new IllegalStateException("The coordinator has crashed.");
        }
        if (method.getName().equals("nextStart") && arguments[0] instanceof Integer node && onEmptyDir.contains(node)) {
            NextStart.Builder next = NextStart.builder().ephemeral("/");
            Map<String, String> file = new HashMap<>(cluster.properties(node));
            file.keySet().retainAll((Set<?>) arguments[1]);
            file.forEach(next::setting);
            return Observed.present(next.build());
        }
        if (method.getName().equals("start")
                && arguments[1] instanceof Integer node
                && onEmptyDir.contains(node)
                && real.status(node).isStopped()) {
            FileDeletion.delete(cluster.node(node).dataDirectory());
        }
        try {
            Object result = method.invoke(real, arguments);
            if (method.getName().equals("stop") && arguments[1] instanceof Integer node) {
                stops.add(node);
                if (onEmptyDir.contains(node)) {
                    FileDeletion.delete(cluster.node(node).dataDirectory());
                }
                if (stops.size() == 1) {
                    afterFirstStop.run();
                }
            }
            return result;
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
