// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.internal;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.types.Password;

/**
 * The properties of Spring Boot and Spring Cloud Stream that select a cluster, and their values for the test cluster. {@code
 * ApplicationRedirect} and {@code TestApplication} apply them.
 */
public final class ApplicationProperties {
    /** The system property that is true in the process of a {@code TestApplication}. */
    public static final String CHILD = "quorate.testkit.application";

    private static final String SERVERS = "bootstrap.servers";
    private static final String PROTOCOL = "security.protocol";

    /** The common settings, and the clients whose own settings override them. */
    private static final List<String> CLIENTS = List.of("", "producer.", "consumer.", "admin.", "streams.");

    private static final List<String> BINDERS =
            List.of("spring.cloud.stream.kafka.binder.", "spring.cloud.stream.kafka.streams.binder.");

    /** A property in the environment of a named binder, in any spelling. The group is the name of the binder. */
    private static final Pattern NAMED_BINDER = Pattern.compile(
            "(?i)spring[._]cloud[._]stream[._]binders(?:[._]|(?=\\[))(\\[[^]]+]|[^.]+?)[._]environment[._\\[].+");

    // These match names without separators and in lower case, which covers every spelling that Boot accepts.
    private static final Pattern KAFKA =
            Pattern.compile("(springcloudstreambinders.+environment)?spring(cloudstream)?kafka.+");
    private static final Pattern ADDRESS = Pattern.compile(".+(?:bootstrapservers|binderbrokers)(\\d{0,4})");
    private static final Pattern CLIENT_SETTING = Pattern.compile(
            ".+(?:properties|configuration)(?:(?:main|restore|global)?consumer|producer|admin)?((?:ssl|sasl).+)");

    private ApplicationProperties() {}

    /** Keeps only the address and the security settings of a client: timeouts and retries stay the application's. */
    public static Map<String, Object> connection(Map<String, Object> clientConfig) {
        Map<String, Object> connection = new TreeMap<>(Map.of(PROTOCOL, "PLAINTEXT"));
        clientConfig.forEach((key, value) -> {
            if (key.matches("bootstrap\\.servers|security\\.protocol|(ssl|sasl)\\..*")) {
                connection.put(key, value instanceof Password secret ? secret.value() : value);
            }
        });
        return connection;
    }

    /** Returns the properties that every application gets, whether or not it sets them. */
    public static Map<String, Object> of(Map<String, Object> connection) {
        Map<String, Object> all = ofBinders(connection);
        for (String client : CLIENTS) {
            String prefix = "spring.kafka." + client;
            all.put(prefix + "bootstrap-servers", connection.get(SERVERS));
            all.put(prefix + "security.protocol", connection.get(PROTOCOL));
            connection.forEach((key, value) -> all.put(prefix + "properties[" + key + "]", value));
        }
        return all;
    }

    /**
     * Returns the properties for the named binder that a property configures, if there is one. Such a binder need not inherit
     * the application's properties, and then falls back to localhost:9092.
     */
    public static Map<String, Object> ofNamedBinder(String name, Map<String, Object> connection) {
        Matcher named = NAMED_BINDER.matcher(name);
        if (!named.matches()) {
            return Map.of();
        }
        // A name without dots is that of an environment variable, which spells the binder's name in upper case.
        String binder = name.contains(".") ? named.group(1) : named.group(1).toLowerCase(Locale.ROOT);
        String prefix = "spring.cloud.stream.binders" + (binder.startsWith("[") ? "" : ".") + binder + ".environment[";
        Map<String, Object> all = new HashMap<>();
        all.put(prefix + "spring.kafka.bootstrap-servers]", connection.get(SERVERS));
        ofBinders(connection).forEach((key, value) -> all.put(prefix + key + "]", value));
        return all;
    }

    private static Map<String, Object> ofBinders(Map<String, Object> connection) {
        Map<String, Object> all = new HashMap<>();
        for (String binder : BINDERS) {
            // The binders reject bootstrap.servers in their configuration.
            connection.forEach((key, value) ->
                    all.put(binder + (key.equals(SERVERS) ? "brokers" : "configuration." + key), value));
        }
        return all;
    }

    /** Returns the value that replaces a property of the application, if that property is an address or a security setting. */
    public static Optional<Object> replacement(String name, Map<String, Object> connection) {
        String flat = flat(name);
        if (!KAFKA.matcher(flat).matches()) {
            return Optional.empty();
        }
        Matcher address = ADDRESS.matcher(flat);
        if (address.matches()) {
            List<String> servers = servers(connection);
            // An index means one element of a list, as in bootstrap-servers[1]. The application's list may be longer
            // than the test cluster's, so the index wraps around.
            String index = address.group(1);
            return Optional.of(
                    index.isEmpty()
                            ? String.join(",", servers)
                            : servers.get(Integer.parseInt(index) % servers.size()));
        }
        if (flat.endsWith(flat(PROTOCOL))) {
            return Optional.of(protocol(connection));
        }
        Matcher setting = CLIENT_SETTING.matcher(flat);
        if (!setting.matches()) {
            return Optional.empty();
        }
        String key = setting.group(1);
        if (key.endsWith("storelocation")
                && flat.startsWith("springcloud")
                && !protocol(connection).endsWith("SSL")) {
            // A binder opens its stores even without TLS, and those of production are rarely on a developer's machine.
            return Optional.of("");
        }
        return connection.entrySet().stream()
                .filter(ours -> flat(ours.getKey()).equals(key))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** Whether a binder reads this property in its own application context. */
    public static boolean isReadByBinder(String name) {
        return flat(name).startsWith("springcloudstreamkafka");
    }

    private static String flat(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    }

    public static List<String> servers(Map<String, Object> connection) {
        return List.of(String.valueOf(connection.get(SERVERS)).split(","));
    }

    public static String protocol(Map<String, Object> connection) {
        return String.valueOf(connection.get(PROTOCOL));
    }
}
