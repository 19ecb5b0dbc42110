// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.wire;

import java.lang.reflect.Proxy;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;

/** Shows the calls of a client in the order in which they are made. The order in which brokers read the requests depends on chance. */
final class WatchedCalls {
    private WatchedCalls() {}

    /** Returns a client that passes the name of each called method to the listener, and then calls {@code admin}. */
    static Admin of(Admin admin, Consumer<String> listener) {
        return (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (_, method, arguments) -> {
                    listener.accept(method.getName());
                    return method.invoke(admin, arguments);
                });
    }
}
