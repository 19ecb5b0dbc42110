// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.reassignment.internal.run.ClusterGateway;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Records, in order, the names of the methods by which a run reads or changes a cluster in memory. */
final class RecordedCalls {
    private static final Set<String> WITHOUT_REQUEST =
            Set.of("clusterKey", "pinTo", "requireParentClaims", "requireFreshLoginAnswer");

    private final List<String> names = new ArrayList<>();

    ClusterGateway of(ModelGateway cluster) {
        return (ClusterGateway) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ClusterGateway.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("guarded")) {
                        return proxy;
                    }
                    if (!WITHOUT_REQUEST.contains(method.getName())) {
                        names.add(method.getName());
                    }
                    try {
                        return method.invoke(cluster, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }

    List<String> all() {
        return List.copyOf(names);
    }

    List<String> afterLast(String name) {
        return all().subList(names.lastIndexOf(name) + 1, names.size());
    }
}
