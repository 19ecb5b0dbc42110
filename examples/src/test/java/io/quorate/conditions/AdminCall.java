// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.apache.kafka.clients.admin.AbstractOptions;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;

/** An intercepted call of a real client. */
record AdminCall(Admin real, Admin unanswered, Method method, List<Object> arguments) {
    interface Interceptor {
        Object answer(AdminCall call) throws Exception;
    }

    static User intercept(User user, Interceptor interceptor) throws IOException {
        Admin real = user.admin;
        // A second client, of a socket that never answers, gives results as Kafka's client makes them after a timeout.
        ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Admin unanswered =
                Admin.create(Map.of("bootstrap.servers", "localhost:" + silent.getLocalPort(), "retry.backoff.ms", 10));
        user.admin = (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, arguments) -> {
                    if (method.isDefault()) {
                        return InvocationHandler.invokeDefault(proxy, method, arguments);
                    }
                    if (method.getName().equals("close")) {
                        unanswered.close(Duration.ofMillis(1));
                        silent.close();
                    }
                    AdminCall call = new AdminCall(
                            real, unanswered, method, arguments == null ? List.of() : Arrays.asList(arguments));
                    try {
                        return method.getReturnType().getName().endsWith("Result")
                                ? interceptor.answer(call)
                                : call.send();
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        return user;
    }

    String name() {
        return method.getName();
    }

    /** The name and the arguments, without the options. */
    String signature() {
        return name()
                + arguments.subList(0, arguments.size() - 1).stream()
                        .map(argument -> argument instanceof TopicCollection.TopicNameCollection topics
                                ? topics.topicNames()
                                : argument)
                        .toList()
                        .toString()
                        // An OffsetSpec prints its identity, which would make a retry look like another read.
                        .replaceAll("Spec@\\p{XDigit}+", "Spec");
    }

    private AbstractOptions<?> options() {
        return (AbstractOptions<?>) arguments.getLast();
    }

    boolean writes() throws Exception {
        for (Method getter : options().getClass().getMethods()) {
            if (getter.getName().matches("shouldValidateOnly|validateOnly") && getter.getParameterCount() == 0) {
                return !(Boolean) getter.invoke(options());
            }
        }
        return !name().matches("(describe|list).*");
    }

    Object send() throws Exception {
        return method.invoke(real, arguments.toArray());
    }

    /** Waits until the cluster has handled the request, with or without an error. */
    void complete() throws Exception {
        rewrite(send(), (key, future) -> {
            future.toCompletionStage()
                    .handle((value, error) -> key)
                    .toCompletableFuture()
                    .join();
            return future;
        });
    }

    Object timeOut() throws Exception {
        options().timeoutMs(1);
        return method.invoke(unanswered, arguments.toArray());
    }

    Object fail(KafkaException error) throws Exception {
        return rewrite(timeOut(), (key, future) -> failed(error));
    }

    static KafkaFuture<?> failed(KafkaException error) {
        return KafkaFuture.completedFuture(error).thenApply(same -> {
            throw same;
        });
    }

    /** Replaces the futures of a result. Kafka's result classes have no common interface, and few public constructors. */
    static Object rewrite(Object result, BiFunction<Object, KafkaFuture<?>, KafkaFuture<?>> change)
            throws IllegalAccessException {
        for (Field field : result.getClass().getDeclaredFields()) {
            field.setAccessible(true);
            if (field.get(result) instanceof KafkaFuture<?> future) {
                field.set(result, change.apply(field.getName(), future));
            } else if (field.get(result) instanceof Map<?, ?> futures) {
                Map<Object, Object> changed = new HashMap<>();
                futures.forEach((key, future) -> changed.put(key, change.apply(key, (KafkaFuture<?>) future)));
                field.set(result, changed);
            }
        }
        return result;
    }
}
