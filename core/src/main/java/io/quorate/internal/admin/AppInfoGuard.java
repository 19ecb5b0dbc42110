// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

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
 * Keeps one of our clients away from the app-info MBean of an application's client with the same id. Every Kafka client registers
 * that MBean if it is absent and removes it on closing, whoever registered it, and no setting prevents either.
 *
 * <p>The MBean server notifies on the thread that made the change, which still holds Kafka's lock on these MBeans. Undoing the change
 * there is therefore atomic for all other clients.
 */
final class AppInfoGuard implements NotificationListener {
    private static final Logger LOGGER = LoggerFactory.getLogger(AppInfoGuard.class);

    /** Inherited, because an Admin removes the MBean on the thread that its constructor starts. */
    private static final ThreadLocal<AppInfoGuard> ACTING = new InheritableThreadLocal<>();

    private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    private final Map<ObjectName, Copy> copies = new ConcurrentHashMap<>();
    private final List<String> spellings;

    /** Overlapping calls share one listener, so that each change is undone once. */
    private int watches;

    /** An empty id is shared with nobody, so nothing is guarded. */
    AppInfoGuard(String sharedId) {
        spellings = sharedId.isEmpty() ? List.of() : List.of(sharedId, ObjectName.quote(sharedId));
    }

    boolean isNeeded() {
        return !spellings.isEmpty();
    }

    <T> T create(Supplier<T> constructor) {
        // Calls nest if one close() calls another, or if a reporter opens a client of its own.
        AppInfoGuard outer = ACTING.get();
        Runnable stopWatching = watch();
        ACTING.set(this);
        try {
            return constructor.get();
        } finally {
            if (outer == null) {
                ACTING.remove();
            } else {
                ACTING.set(outer);
            }
            stopWatching.run();
        }
    }

    void close(Runnable closing) {
        var unused = create(() -> {
            closing.run();
            return true;
        });
    }

    /** Undoes the client's changes until the result is run. */
    synchronized Runnable watch() {
        if (!isNeeded()) {
            return () -> {};
        }
        attempt(() -> {
            if (watches++ == 0) {
                server.addNotificationListener(MBeanServerDelegate.DELEGATE_NAME, this, null, null);
            }
            server.queryNames(new ObjectName("kafka.*:type=app-info,id=*"), null).stream()
                    .filter(this::isShared)
                    .forEach(this::remember);
        });
        return this::unwatch;
    }

    private synchronized void unwatch() {
        if (--watches == 0) {
            attempt(() -> server.removeNotificationListener(MBeanServerDelegate.DELEGATE_NAME, this, null, null));
        }
    }

    private boolean isShared(ObjectName name) {
        return "app-info".equals(name.getKeyProperty("type"))
                && spellings.stream().anyMatch(id -> id.equals(name.getKeyProperty("id")));
    }

    private void remember(ObjectName name) {
        attempt(() -> {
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
            if (equals(ACTING.get())) {
                undo(change.getMBeanName(), registered);
            } else if (registered) {
                remember(change.getMBeanName());
            }
        }
    }

    private void undo(ObjectName name, boolean registered) {
        // The correction is notified too, and must stand.
        ACTING.remove();
        Copy copy = copies.get(name);
        if (registered) {
            attempt(() -> server.unregisterMBean(name));
        } else if (copy != null) {
            attempt(() -> server.registerMBean(copy, name));
        }
        ACTING.set(this);
    }

    /** The application may close its client at any time, and monitoring is no reason to fail an operation. */
    private static void attempt(JmxCall call) {
        try {
            call.run();
        } catch (JMException | SecurityException e) {
            LOGGER.debug("Could not preserve an app-info MBean", e);
        }
    }

    private interface JmxCall {
        void run() throws JMException;
    }

    /** The server does not hand out the original, but its attributes never change. */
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
