// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.DynamicMBean;
import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import javax.management.MBeanServer;
import javax.management.MBeanServerDelegate;
import javax.management.MBeanServerNotification;
import javax.management.Notification;
import javax.management.NotificationListener;
import javax.management.ObjectName;
import javax.management.ReflectionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one of our clients away from the app-info MBean of an application's client with the same id. Every Kafka client registers that
 * MBean if it is absent and removes it on closing, whoever registered it, and no setting prevents either. Without this class, closing our
 * client would remove the application's MBean.
 *
 * <p>{@link KafkaClients} runs the creation and the closing of each client under a guard of its own. Meanwhile the guard listens to the
 * MBean server and undoes what our client does: it removes an MBean that the client registered, and registers a copy of one that the client
 * removed.
 *
 * <p>The MBean server notifies on the thread that made the change, which still holds Kafka's lock on these MBeans. Undoing the change there
 * is therefore atomic for all other clients.
 */
final class AppInfoGuard implements NotificationListener {
    private static final Logger LOGGER = LoggerFactory.getLogger(AppInfoGuard.class);

    /**
     * The guard whose client this thread works for, which tells our client's changes from the application's. It is inherited, because an
     * {@code Admin} removes the MBean on the thread that its constructor starts.
     */
    private static final ThreadLocal<AppInfoGuard> GUARD_OF_THREAD = new InheritableThreadLocal<>();

    private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    private final Map<ObjectName, Copy> copies = new ConcurrentHashMap<>();
    /** The forms that the shared id can have in the name of an MBean: plain and quoted. */
    private final List<String> idSpellings;

    /** Overlapping calls share one listener, so that each change is undone once. */
    private int activeWatches;

    /** An empty id is shared with nobody, so nothing is guarded. */
    AppInfoGuard(String sharedId) {
        idSpellings = sharedId.isEmpty() ? List.of() : List.of(sharedId, ObjectName.quote(sharedId));
    }

    boolean isNeeded() {
        return !idSpellings.isEmpty();
    }

    /** Runs the creation or closing of our client on this thread, and undoes its changes to the shared MBeans. */
    <T> T runGuarded(Supplier<T> action) {
        // Calls nest if one close() calls another, or if a reporter opens a client of its own.
        AppInfoGuard outer = GUARD_OF_THREAD.get();
        Runnable stopWatching = startWatching();
        GUARD_OF_THREAD.set(this);
        try {
            return action.get();
        } finally {
            if (outer == null) {
                GUARD_OF_THREAD.remove();
            } else {
                GUARD_OF_THREAD.set(outer);
            }
            stopWatching.run();
        }
    }

    void closeGuarded(Runnable closing) {
        var _ = runGuarded(() -> {
            closing.run();
            return true;
        });
    }

    /** Copies the shared MBeans that exist now, and starts listening for changes. The caller runs the result to stop listening. */
    synchronized Runnable startWatching() {
        if (!isNeeded()) {
            return () -> {};
        }
        runIgnoringFailure(() -> {
            if (activeWatches++ == 0) {
                server.addNotificationListener(MBeanServerDelegate.DELEGATE_NAME, this, null, null);
            }
            server.queryNames(new ObjectName("kafka.*:type=app-info,id=*"), null).stream()
                    .filter(this::isShared)
                    .forEach(this::saveCopy);
        });
        return this::unwatch;
    }

    private synchronized void unwatch() {
        if (--activeWatches == 0) {
            runIgnoringFailure(
                    () -> server.removeNotificationListener(MBeanServerDelegate.DELEGATE_NAME, this, null, null));
        }
    }

    private boolean isShared(ObjectName name) {
        return "app-info".equals(name.getKeyProperty("type"))
                && idSpellings.stream().anyMatch(id -> id.equals(name.getKeyProperty("id")));
    }

    private void saveCopy(ObjectName name) {
        runIgnoringFailure(() -> {
            MBeanInfo info = server.getMBeanInfo(name);
            Map<String, Object> values = new HashMap<>();
            for (MBeanAttributeInfo attribute : info.getAttributes()) {
                values.put(attribute.getName(), server.getAttribute(name, attribute.getName()));
            }
            copies.put(name, new Copy(info, values));
        });
    }

    @Override
    public void handleNotification(Notification notification, @Nullable Object handback) {
        if (notification instanceof MBeanServerNotification change && isShared(change.getMBeanName())) {
            boolean registered = change.getType().equals(MBeanServerNotification.REGISTRATION_NOTIFICATION);
            if (equals(GUARD_OF_THREAD.get())) {
                undo(change.getMBeanName(), registered);
            } else if (registered) {
                // The application has created a client meanwhile, whose MBean may have to be put back too.
                saveCopy(change.getMBeanName());
            }
        }
    }

    private void undo(ObjectName name, boolean registered) {
        // The correction causes a notification too. GUARD_OF_THREAD is cleared meanwhile, so that handleNotification
        // does not take the correction for our client's change and undo it.
        GUARD_OF_THREAD.remove();
        Copy copy = copies.get(name);
        if (registered) {
            runIgnoringFailure(() -> server.unregisterMBean(name));
        } else if (copy != null) {
            runIgnoringFailure(() -> server.registerMBean(copy, name));
        }
        GUARD_OF_THREAD.set(this);
    }

    /**
     * Runs a JMX call, and only logs its failure. The application may close its client at any time, and monitoring is no reason to fail an
     * operation.
     */
    private static void runIgnoringFailure(JmxCall call) {
        try {
            call.run();
        } catch (JMException | SecurityException e) {
            LOGGER.debug("Could not preserve an app-info MBean", e);
        }
    }

    private interface JmxCall {
        void run() throws JMException;
    }

    /** A read-only stand-in for the application's MBean. The server does not hand out the original, but its attributes never change. */
    private record Copy(MBeanInfo info, Map<String, Object> values) implements DynamicMBean {
        @Override
        public MBeanInfo getMBeanInfo() {
            return info;
        }

        @Override
        public Object getAttribute(String name) throws AttributeNotFoundException {
            return Optional.ofNullable(values.get(name)).orElseThrow(() -> new AttributeNotFoundException(name));
        }

        @Override
        public AttributeList getAttributes(String[] names) {
            return new AttributeList(Stream.of(names)
                    .filter(values::containsKey)
                    .map(name -> new Attribute(name, values.get(name)))
                    .toList());
        }

        @Override
        public void setAttribute(Attribute attribute) throws AttributeNotFoundException {
            throw new AttributeNotFoundException(attribute.getName() + " is read-only");
        }

        @Override
        public AttributeList setAttributes(AttributeList attributes) {
            return new AttributeList();
        }

        @Override
        public Object invoke(String action, Object[] arguments, String[] signature) throws ReflectionException {
            throw new ReflectionException(new NoSuchMethodException(action));
        }
    }
}
