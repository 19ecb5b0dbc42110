// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.config.types.Password;
import org.springframework.boot.ssl.SslBundle;

/** A bean that has the settings of a Kafka client. The role is its section under {@code spring.kafka}. */
record ClientSource(String bean, String role, Supplier<Map<String, Object>> reader) {
    static final String ADMIN = "admin";
    static final String SERVERS = "bootstrap.servers";
    static final String PROTOCOL = "security.protocol";
    static final String LOGIN = "sasl.jaas.config";
    /** Spring Boot passes the bundle itself to its {@code SslEngineFactory}. */
    static final String BUNDLE = SslBundle.class.getName();

    /** Read anew each time, because a bean may have a supplier of addresses. */
    Map<String, Object> settings() {
        return reader.get();
    }

    boolean isAdmin() {
        return role.equals(ADMIN);
    }

    List<String> addresses() {
        return List.of(identity(settings()).getOrDefault(SERVERS, "").strip().split("\\s*,\\s*", -1));
    }

    boolean sharesAddressWith(ClientSource other) {
        return !Collections.disjoint(addresses(), other.addresses());
    }

    /** Empty for plaintext without a login, where Kafka ignores all other security settings. */
    Map<String, String> security() {
        Map<String, String> security = identity(settings());
        security.remove(SERVERS);
        return security.getOrDefault(PROTOCOL, "PLAINTEXT").strip().equalsIgnoreCase("PLAINTEXT") ? Map.of() : security;
    }

    /**
     * Returns this source with the admin's request and API timeouts, and without {@code retries}. All other keys stay, because callback
     * handlers and config providers read keys of their own.
     */
    ClientSource withTimeoutsOf(ClientSource admin) {
        return new ClientSource(bean, role, () -> {
            Map<String, Object> settings = new HashMap<>(settings());
            settings.remove("retries");
            admin.settings().forEach((key, value) -> {
                if (key.matches("(request|default\\.api)\\.timeout\\.ms")) {
                    settings.put(key, value);
                }
            });
            return settings;
        });
    }

    /** Returns the address and security settings as text. Clients with equal results reach the same cluster as the same principal. */
    static Map<String, String> identity(Map<String, Object> configs) {
        Map<String, String> identity = new HashMap<>();
        configs.forEach((key, value) -> {
            if (key.equals(BUNDLE)) {
                identity.put(key, String.valueOf(System.identityHashCode(value)));
            } else if (key.matches("(bootstrap|security|sasl|ssl)\\..+")) {
                String text = value instanceof Password secret ? secret.value() : String.valueOf(value);
                identity.put(key, value instanceof Iterable ? text.replaceAll("^\\[|]$", "") : text);
            }
        });
        return identity;
    }
}
