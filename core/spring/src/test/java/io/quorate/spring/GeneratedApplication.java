// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** The files, variables and profiles of a random application with awkward but plausible settings, for {@link BootAgreementTest}. */
final class GeneratedApplication {
    private static final List<String> PROFILES = List.of("prod", "eu", "dev");
    private static final List<String> SELECTIONS = List.of(
            "prod",
            "eu",
            "dev, prod",
            "prod,eu",
            "${STAGE:prod}",
            "${STAGE:dev,eu}",
            "${SPRING_PROFILES_ACTIVE:prod}",
            "${stage.name:eu}",
            "${STAGE:}",
            "${REGION:${STAGE:dev}}");
    private static final List<String> CONDITIONS =
            List.of("prod", "dev", "!prod", "prod & eu", "dev | eu", "dev,prod", "default", "${STAGE:prod}");
    private static final List<String> SEPARATORS = List.of(
            "#---",
            "#---",
            "#---",
            "!---",
            "#--- ",
            " #---",
            "#----",
            "#---\n# note",
            "# note\n#---",
            "# note\n\n#---",
            "#---\n\n# note",
            "! note\n#---",
            "#---\n! note",
            "#---\n#---",
            "  # note\n#---",
            "# ends with \\\n\n#---",
            "a=b\\\\\n#---",
            "a=b\\\n#---");

    /** The values that Boot accepts in most formats, and after {@code ||} those that it mostly refuses. */
    private static final String SIZES = "16384|32MB|32 MB|1KB |+2KB|010|${SIZE:1KB}|${SIZE:}||32mb|1.5MB|64K";

    private static final String TIMES = "3s|500|PT2S|pt2s|1M|5000000ns|010|${WAIT:2s}|${WAIT:}||3s |3 s|1.5s|3sec";
    private static final String NUMBERS =
            "3|010|08|0x10|+4|5 |1 000|${COUNT:7}|${COUNT:}||3.0|1e2|1_000|many|2147483648";
    private static final String FLAGS = "true|False|on|NO|yes |${FLAG:off}||maybe|t|1|${FLAG:}";
    private static final String SERVERS = "k1:1|k1:1, k2:1|${BROKERS:k3:1,k4:1}";
    private static final Map<String, String> VALUES = new TreeMap<>(Map.ofEntries(
            Map.entry("bootstrap-servers", SERVERS),
            Map.entry("producer.bootstrap-servers", SERVERS),
            Map.entry("client-id", "shop|shop |no|1.10|${stage.name:none}|${spring.application.name:app}-1"),
            Map.entry("security.protocol", "SSL|PLAINTEXT"),
            Map.entry("properties.linger.ms", "5|010|${COUNT:7}"),
            Map.entry("producer.acks", "0|1|all|-1|${ACKS:all}|${ACKS:}"),
            Map.entry("producer.properties.acks", "0|all"),
            Map.entry("producer.retries", NUMBERS),
            Map.entry("producer.batch-size", SIZES),
            Map.entry("producer.buffer-memory", SIZES),
            Map.entry(
                    "producer.value-serializer",
                    "org.apache.kafka.common.serialization.LongSerializer |${SERIALIZER:}"),
            Map.entry("consumer.group-id", "billing|off|${GROUP:orders}"),
            Map.entry("consumer.enable-auto-commit", FLAGS),
            Map.entry("consumer.heartbeat-interval", TIMES),
            Map.entry("consumer.fetch-min-size", SIZES),
            Map.entry("consumer.max-poll-records", NUMBERS),
            Map.entry(
                    "consumer.isolation-level",
                    "read_committed|READ-COMMITTED|readCommitted |read committed|${LEVEL:}||committed"),
            Map.entry("admin.fail-fast", FLAGS),
            Map.entry("admin.client-id", "tool"),
            Map.entry("streams.replication-factor", NUMBERS),
            Map.entry("listener.ack-mode", "manual|MANUAL_IMMEDIATE|count-time|record ||manual_imediate"),
            Map.entry("listener.type", "batch|Single||record"),
            Map.entry("listener.concurrency", NUMBERS),
            Map.entry("listener.poll-timeout", TIMES),
            Map.entry("jaas.control-flag", "required|OPTIONAL||needed")));
    private static final List<String> SECTIONS = List.of(
            "producer",
            "consumer",
            "properties",
            "producer.properties",
            "listener",
            "ssl",
            "consumer.ssl",
            "security",
            "jaas.options",
            "template",
            "retry.topic",
            "streams.cleanup");

    final Map<String, String> files = new TreeMap<>();
    final Map<String, String> variables = new TreeMap<>();
    final List<String> profiles = new ArrayList<>();
    final String mainFile;

    private final Random random;

    GeneratedApplication(Random random) {
        this.random = random;
        // The audit refuses an application without any active Kafka setting.
        variables.put("SPRING_KAFKA_ADMIN_AUTOCREATE", "false");
        mainFile = "application." + pick(List.of("yml", "properties"));
        addFile(mainFile, true);
        if (oneIn(4)) {
            addFile("application." + (mainFile.endsWith("yml") ? pick(List.of("yaml", "properties")) : "yml"), true);
        }
        for (String profile : List.of("prod", "eu", "dev", "default")) {
            if (oneIn(2)) {
                addFile("application-" + profile + pick(List.of(".yml", ".properties")), false);
            }
        }
        for (String name : List.of(
                "STAGE",
                "REGION",
                "STAGE_NAME",
                "SPRING_PROFILES_ACTIVE",
                "SPRING_PROFILES_INCLUDE",
                "SPRING_PROFILES_DEFAULT",
                "SPRING_PROFILES_GROUP_PROD",
                "SPRING_PROFILES_INCLUDE_0")) {
            if (oneIn(8)) {
                variables.put(name, oneIn(50) ? "prod/eu" : pick(PROFILES));
            }
        }
        if (oneIn(4)) {
            String name = pick(List.copyOf(VALUES.keySet()));
            String variable = "SPRING_KAFKA_"
                    + name.toUpperCase(Locale.ROOT).replace('.', '_').replace("-", "");
            variables.put(oneIn(4) ? "spring.kafka." + name : variable, value(name));
        }
        if (oneIn(6)) {
            variables.put("BROKERS", "k5:1, k6:1");
        }
        if (oneIn(6)) {
            profiles.add(pick(PROFILES));
        }
    }

    private void addFile(String name, boolean isCommon) {
        boolean isYaml = !name.endsWith(".properties");
        Map<String, String> first = kafkaSettings();
        if (isCommon) {
            for (String selector : List.of("active", "active", "include", "default", "group.prod")) {
                if (oneIn(4)) {
                    first.put("spring.profiles." + selector, pick(SELECTIONS));
                }
            }
            if (oneIn(5)) {
                first.put("stage.name", pick(PROFILES));
            }
        } else if (oneIn(40)) {
            first.put("spring.profiles." + pick(List.of("active", "include", "default")), pick(PROFILES));
        }
        StringBuilder text = new StringBuilder(write(first, isYaml));
        for (int more = isCommon ? random.nextInt(3) : 0; more > 0; more--) {
            Map<String, String> document = kafkaSettings();
            if (!oneIn(4)) {
                document.put(oneIn(40) ? "spring.profiles" : "spring.config.activate.on-profile", pick(CONDITIONS));
            }
            if (oneIn(30)) {
                document.put(
                        "spring.profiles." + pick(List.of("active", "include", "default", "group.prod")),
                        pick(PROFILES));
            }
            text.append(isYaml ? "---" : pick(SEPARATORS)).append('\n').append(write(document, isYaml));
        }
        files.put(name, oneIn(8) ? text.toString().replace("\n", "\r\n") : text.toString());
    }

    private Map<String, String> kafkaSettings() {
        Map<String, String> settings = new LinkedHashMap<>();
        for (int count = 1 + random.nextInt(4); count > 0; count--) {
            String name = pick(List.copyOf(VALUES.keySet()));
            settings.put("spring.kafka." + name, value(name));
        }
        if (oneIn(25)) {
            settings.put("spring.kafka." + pick(SECTIONS), "");
        }
        return settings;
    }

    private String value(String name) {
        String[] kinds = VALUES.getOrDefault(name, "").split("\\|\\|", -1);
        return pick(List.of(kinds[oneIn(12) ? kinds.length - 1 : 0].split("\\|", -1)));
    }

    private String write(Map<String, String> settings, boolean isYaml) {
        StringBuilder text = new StringBuilder();
        settings.forEach((name, value) -> {
            String spelling = name.startsWith("spring.kafka.") && oneIn(6) ? name.replace('-', '_') : name;
            boolean isQuoted = isYaml && (value.startsWith("!") || oneIn(4));
            String line = spelling + (isYaml ? ": " : pick(List.of("=", "=", " = ", ": ")))
                    + (isQuoted ? "'" + value + "'" : value) + "\n";
            text.append(line.repeat(oneIn(200) ? 2 : 1));
        });
        return text.toString();
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("profiles " + profiles + ", variables " + variables + "\n");
        files.forEach(
                (name, content) -> text.append('>').append(name).append('\n').append(content));
        return text.toString();
    }
}
