// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Names the Spring properties behind the Kafka settings in a remedy, for refusals, the log and the health endpoint. It quotes no value,
 * because one may be a secret.
 *
 * <p>For example, a remedy says "Correct ssl.truststore.location.", but the application's configuration has no key of that name. For a
 * producer factory of Spring Boot, {@link #describe} returns "In this application, ssl.truststore.location comes from
 * spring.kafka.producer.ssl.trust-store-location." if that property supplies the client's value. If no property does, it names code as the
 * origin. If the client has no value, it names the property to set.
 *
 * @param source the bean that has the client's settings
 * @param environment the application's properties
 * @param ofBoot whether Spring Boot, not the application, defines the source's bean
 */
record SettingOrigins(ClientSource source, Environment environment, boolean ofBoot) {
    private static final String SHARED = "spring.kafka.";
    private static final Pattern KEY = Pattern.compile(
            "(?<![\\w.])(bootstrap\\.servers|security\\.protocol|(sasl|ssl)(\\.[a-z]+)+|KafkaClient\\b)");
    /**
     * The entry of a JAAS file, and the broker settings that validate a token. A client fixes a problem with either in
     * {@code sasl.jaas.config}.
     */
    private static final Pattern OF_THE_LOGIN = Pattern.compile("KafkaClient|sasl\\.oauthbearer\\.expected\\..+");
    /** The settings for which Spring Boot has a property outside its {@code properties} maps. */
    private static final Pattern TYPED =
            Pattern.compile("bootstrap\\.servers|(security|ssl)\\.protocol|ssl\\.(key|keystore|truststore)\\..+");

    static boolean concernsSecurity(String remedy) {
        return keys(remedy).anyMatch(key -> !key.equals(ClientSource.SERVERS));
    }

    private static Stream<String> keys(String remedy) {
        return KEY.matcher(remedy)
                .results()
                .map(MatchResult::group)
                .map(key -> OF_THE_LOGIN.matcher(key).matches() ? ClientSource.LOGIN : key);
    }

    boolean hasDefaultAddress() {
        return ofBoot
                && source.addresses().equals(List.of("localhost:9092"))
                && value(SHARED + "bootstrap-servers").isEmpty();
    }

    /** A sentence about the settings that the remedy names, or about the address if it names none. */
    String describe(String remedy) {
        return (concernsSecurity(remedy) ? keys(remedy) : Stream.of(ClientSource.SERVERS))
                .map(this::origin)
                .distinct()
                .collect(Collectors.joining("; ", "In this application, ", "."));
    }

    private String origin(String key) {
        Map<String, String> settings = ClientSource.identity(source.settings());
        String code = ofBoot
                ? "code, such as a KafkaConnectionDetails bean or a customizer of " + source.bean()
                : "the bean " + source.bean();
        if (settings.containsKey(ClientSource.BUNDLE) && key.matches("ssl\\.(key|trust).*")) {
            return "the key store and the trust store come from the SSL bundle of "
                    + Stream.of(section() + "ssl.bundle", SHARED + "ssl.bundle")
                            .filter(name -> value(name).isPresent())
                            .findFirst()
                            .map(name -> name + " (see spring.ssl.bundle)")
                            .orElse(code);
        }
        String actual = settings.get(key);
        if (actual == null
                && key.equals(ClientSource.LOGIN)
                && value(SHARED + "jaas.enabled")
                        .filter("true"::equalsIgnoreCase)
                        .isPresent()) {
            return "the login comes from spring.kafka.jaas.login-module and spring.kafka.jaas.options";
        }
        if (actual == null || (key.equals(ClientSource.SERVERS) && hasDefaultAddress())) {
            return ofBoot
                    ? (source.isAdmin() ? SHARED : section()) + property(key) + " is not set"
                    : key + " is not set in " + code;
        }
        return key + " comes from "
                + candidates(key)
                        .filter(name -> value(name)
                                .filter(stated -> suppliesValue(key, stated, actual))
                                .isPresent())
                        .findFirst()
                        .orElse(code);
    }

    /** In Spring Boot's order of precedence. */
    private Stream<String> candidates(String key) {
        String typed = property(key);
        String raw = "properties." + key;
        return key.equals(ClientSource.SERVERS) || key.equals(ClientSource.PROTOCOL)
                ? Stream.of(section() + typed, SHARED + typed, section() + raw, SHARED + raw)
                : Stream.of(section() + raw, section() + typed, SHARED + raw, SHARED + typed);
    }

    private String section() {
        return SHARED + source.role() + ".";
    }

    private static String property(String key) {
        return TYPED.matcher(key).matches()
                ? key.replace("store", "-store").replace('.', '-').replaceFirst("^(ssl|security)-", "$1.")
                : "properties." + key;
    }

    /**
     * Whether the property's value is the one that the client has, since code may have replaced it. Locations are compared by their ends,
     * because Spring Boot turns a resource into an absolute path.
     */
    private static boolean suppliesValue(String key, String stated, String actual) {
        return key.endsWith(".location")
                ? actual.replace('\\', '/')
                        .endsWith(stated.replace('\\', '/').replaceFirst("^(file:|classpath:)?[./]*", ""))
                : actual.replaceAll("\\s", "").equals(stated.replaceAll("\\s", ""));
    }

    private Optional<String> value(String name) {
        Binder binder = Binder.get(environment);
        // As a map, because a key may be written in brackets.
        String[] mapAndKey = name.split("(?<=\\.properties)\\.", 2);
        return Optional.ofNullable(
                mapAndKey.length == 2
                        ? binder.bind(mapAndKey[0], Bindable.mapOf(String.class, String.class))
                                .orElse(Map.of())
                                .get(mapAndKey[1])
                        : binder.bind(name, Bindable.listOf(String.class))
                                .map(parts -> String.join(",", parts))
                                .orElse(null));
    }
}
