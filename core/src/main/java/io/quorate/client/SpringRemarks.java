// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.client.FileOmissions.UnreadSource;
import io.quorate.client.internal.ApplicationSettings;
import io.quorate.client.internal.WrittenSetting;
import io.quorate.internal.config.KeySuggestion;
import io.quorate.internal.text.NearestName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Finds the {@code spring.kafka} properties that never reach a client (F01), and the parts of a Spring Boot configuration that the audit
 * does not read (F03). {@link SpringClients} attaches these findings to each client.
 */
final class SpringRemarks {
    private static final String IMPORT = "spring.config.import";
    private static final String ON_PLATFORM = "spring.config.activate.on-cloud-platform";
    private static final List<String> NOT_READ = List.of(IMPORT, ON_PLATFORM, "spring.kafka.ssl.bundle");
    /** Matches inline settings that can reach a client: directly, or by selecting profiles or files. */
    private static final Pattern MAY_REACH_CLIENTS =
            Pattern.compile("(?i)kafka|profiles|spring\\.config|\"config[.\"]");

    private static final List<String> VARIABLES_NOT_READ = List.of(
            "SPRING_APPLICATION_JSON",
            "SPRING_CONFIG_IMPORT",
            "SPRING_CONFIG_LOCATION",
            "SPRING_CONFIG_ADDITIONALLOCATION",
            "SPRING_CONFIG_ADDITIONAL_LOCATION",
            "SPRING_CONFIG_NAME");
    private static final String OF_ADDRESSES = "(.+\\.)?properties\\.(bootstrap\\.servers|\\[bootstrap\\.servers])";

    private final ApplicationSettings settings;
    private final ClientRole role;
    private final List<AuditFinding> findings = new ArrayList<>();
    private final Map<String, String> meantKeys = new TreeMap<>();

    private SpringRemarks(ApplicationSettings settings, ClientRole role) {
        this.settings = settings;
        this.role = role;
    }

    static SpringRemarks of(ApplicationSettings settings, ClientRole role) {
        SpringRemarks remarks = new SpringRemarks(settings, role);
        settings.all().forEach((plain, setting) -> {
            if (plain.startsWith(SpringNames.PREFIX) && remarks.isForThisClient(plain)) {
                remarks.checkProperty(plain.substring(SpringNames.PREFIX.length()), setting);
            }
        });
        if (role == ClientRole.CONSUMER) {
            remarks.checkConsumerProtocol();
        }
        remarks.reportUnauditedParts();
        return remarks;
    }

    List<AuditFinding> findings() {
        return findings;
    }

    FileOmissions omissions() {
        List<UnreadSource> sources = new ArrayList<>(unreadSources(settings));
        settings.unresolvedProfiles().forEach(profile -> sources.add(new UnreadSource("profile " + profile, true)));
        return new FileOmissions(sources, meantKeys);
    }

    private boolean isForThisClient(String plain) {
        return section(plain).filter(other -> other != role).isEmpty();
    }

    private static Optional<ClientRole> section(String plain) {
        return Arrays.stream(ClientRole.values())
                .filter(one -> plain.startsWith(SpringNames.PREFIX + one.lowerCase() + "."))
                .findFirst();
    }

    private void checkProperty(String rest, WrittenSetting setting) {
        if (!SpringNames.isKnown(rest) && !SpringNames.isSection(rest)) {
            reportUnknownProperty(setting);
        } else if (rest.matches(OF_ADDRESSES)) {
            reportWithoutEffect(
                    setting,
                    "Spring Boot overrides it with bootstrap-servers, or with localhost:9092",
                    "Use " + setting.name().replaceFirst("properties.*", "bootstrap-servers"));
        }
    }

    /** Boot 3.5 gives only the other clients their own protocol (see {@code applyKafkaConnectionDetailsForConsumer}). */
    private void checkConsumerProtocol() {
        String shared = SpringNames.PREFIX + "security.protocol";
        Optional<String> protocol =
                settings.get(shared).map(WrittenSetting::value).filter(value -> !value.isEmpty());
        settings.get(SpringNames.PREFIX + "consumer.security.protocol")
                .filter(own -> protocol.isPresent() && !protocol.get().equalsIgnoreCase(own.value()))
                .ifPresent(own -> findings.add(new AuditFinding(
                        "F01",
                        Severity.WARNING,
                        own.name(),
                        "",
                        "Spring Boot 3.5 ignores it, and gives the consumer " + shared,
                        "Move " + shared + " to the sections of the clients that need it")));
    }

    private void reportUnknownProperty(WrittenSetting setting) {
        Optional<ClientRole> section = section(setting.parsed().plain());
        String prefix =
                SpringNames.PREFIX + section.map(one -> one.lowerCase() + ".").orElse("");
        String own = setting.parsed().keyAfter(section.isPresent() ? 3 : 2);
        Optional<String> meant = kafkaKey(own)
                .map(key -> "Use " + prefix + "properties." + KeySuggestion.withUnitReminder(own, key))
                .or(() -> SpringNames.near(role, own)
                        .map(near -> "Did you mean " + prefix + KeySuggestion.withUnitReminder(own, near) + "?"));
        if (meant.isPresent()) {
            kafkaKey(own)
                    .or(() -> SpringNames.near(role, own)
                            .map(SpringNames.fields(role)::get)
                            .map(SpringNames.Field::key))
                    .ifPresent(key -> meantKeys.put(setting.name(), key));
            reportWithoutEffect(
                    setting, "Spring Boot has no such property, so it is not passed to any client", meant.get());
        } else {
            findings.add(new AuditFinding(
                    "F01",
                    Severity.INFO,
                    setting.name(),
                    "",
                    "Spring Boot has no such property, so only the application itself can read it",
                    "Keep it if the application does; client settings belong under " + prefix + "properties"));
        }
    }

    /**
     * Returns the Kafka key that the name resembles. Boot's names for times and sizes lack the unit, so {@code ms} and {@code bytes} are
     * tried as suffixes.
     */
    private Optional<String> kafkaKey(String name) {
        String plain = NearestName.normalize(name);
        List<String> spellings = List.of(plain, plain + "ms", plain + "bytes");
        return KnownKeys.names(role).stream()
                .filter(key -> spellings.contains(NearestName.normalize(key)))
                .sorted()
                .findFirst();
    }

    private void reportWithoutEffect(WrittenSetting setting, String reason, String fix) {
        // Its value is left out: nobody knows whether it is a secret.
        findings.add(new AuditFinding("F01", Severity.WARNING, setting.name(), "", "it has no effect: " + reason, fix));
    }

    /** Returns the sources of settings that Spring Boot reads and the audit does not. A variable's value may be secret, and is left out. */
    static List<UnreadSource> unreadSources(ApplicationSettings settings) {
        List<UnreadSource> sources = new ArrayList<>();
        for (String name : NOT_READ) {
            settings.list(name).ifPresent(values -> {
                boolean maySetAnything = name.equals(IMPORT)
                        || (name.equals(ON_PLATFORM) && settings.hasDocumentWith(name, SpringNames.PREFIX));
                sources.add(new UnreadSource(name + "=" + String.join(",", values), maySetAnything));
            });
        }
        new TreeMap<>(settings.variables()).forEach((name, value) -> {
            if (VARIABLES_NOT_READ.contains(name) || value.contains("-Dspring.") || value.contains("--spring.")) {
                boolean namesFiles = name.startsWith("SPRING_CONFIG_");
                sources.add(new UnreadSource(
                        name, namesFiles || MAY_REACH_CLIENTS.matcher(value).find()));
            }
        });
        return sources;
    }

    private void reportUnauditedParts() {
        unreadSources(settings).forEach(source -> reportUnauditedSetting(source.name()));
        for (String profile : settings.unresolvedProfiles()) {
            findings.add(new AuditFinding(
                    "F03",
                    Severity.WARNING,
                    "",
                    "profile " + profile,
                    "its name is known only when the application is built or started, so its settings were not audited",
                    "Audit the file with the profiles and variables that the application runs with"));
        }
        if (!settings.inactiveProfiles().isEmpty()) {
            String profiles = String.join(", ", settings.inactiveProfiles());
            findings.add(new AuditFinding(
                    "F03",
                    Severity.INFO,
                    "",
                    "profiles " + profiles,
                    "the settings of these profiles were not audited",
                    "Also audit the file with the profiles that the application runs with"));
        }
    }

    private void reportUnauditedSetting(String what) {
        findings.add(new AuditFinding(
                "F03",
                Severity.INFO,
                "",
                what,
                "the settings that it adds were not audited",
                "Also audit the configuration of the running client"));
    }
}
