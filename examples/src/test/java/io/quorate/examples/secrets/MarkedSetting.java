// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.secrets;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A setting that holds the marked secret, as it should be written or with a mistake that people make. */
record MarkedSetting(String key, String value) {
    /** The secret. Searches ignore its case, because Kafka's names are often converted to one case. */
    static final String MARK = "Xq7marked9Zk";

    static final String LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"app\" ";
    static final String PRIVATE_KEY =
            "-----BEGIN PRIVATE KEY-----\nMIIE" + MARK + "\n" + MARK + "AB==\n-----END PRIVATE KEY-----";

    static List<MarkedSetting> all() {
        List<MarkedSetting> all = new ArrayList<>();
        for (String password : List.of(
                "%s",
                "\"%s\"", "'%s'", "%s $(UNDEFINED)", "${UNDEFINED:-%s}", "*%s", "!%s", "\"%s", "%s\\u", "a: %s")) {
            all.add(new MarkedSetting("ssl.keystore.password", password.formatted(MARK)));
        }
        for (String options : List.of(
                "password=\"%s\";",
                "password=\"%s\"",
                "password=%s;",
                "password \"%s\";",
                "password=a %s;",
                "password=\"a\\\"%s\";",
                "password=\"a\"%s\";",
                "\npassword=\"%s\";",
                "user_app=\"%s\";",
                "clientId=\"$(UNDEFINED)\" clientSecret=\"%s\";",
                "realm=\"${UNDEFINED}\" password=\"%s\";")) {
            all.add(new MarkedSetting("sasl.jaas.config", LOGIN + options.formatted(MARK)));
        }
        String login = LOGIN + "password=\"" + MARK + "\";";
        all.addAll(List.of(
                new MarkedSetting("sasl.jaas.config", "'" + login + "'"),
                new MarkedSetting("listener.name.client.plain.sasl.jaas.config", login),
                new MarkedSetting("ssl.keystore.key", PRIVATE_KEY),
                new MarkedSetting("sasl.oauthbearer.client.credentials.client.secret", MARK),
                new MarkedSetting("rsm.config.storage.aws.secret.access.key", "\"" + MARK + "\""),
                // These have a wrong key.
                new MarkedSetting("ssl.keystore.pasword", MARK),
                new MarkedSetting("sasl.jass.config", login),
                new MarkedSetting("sasl.mechanism", login),
                new MarkedSetting("ssl.keystore.location", PRIVATE_KEY),
                new MarkedSetting("ssl.key.password=" + MARK, "")));
        // In these, a stray backslash or a wrong indentation has joined two lines.
        for (String key :
                List.of("request.timeout.ms", "security.protocol", "listeners", "process.roles", "client.id")) {
            all.add(new MarkedSetting(key, "1 ssl.key.password=" + MARK));
        }
        return all;
    }

    /** Returns the line of a properties file, or the lines if the value has breaks, which its author forgot to escape. */
    String line() {
        return key + "=" + value + "\n";
    }

    String variable() {
        return "KAFKA_" + key.toUpperCase(Locale.ROOT).replace('.', '_');
    }

    /** Returns the value for a YAML file: correctly quoted, and as its author pasted it. */
    List<String> yamlValues() {
        return List.of('"' + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"', value);
    }
}
