// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.internal.config.KeySuggestion;
import io.quorate.internal.settings.ApplicationSettings;
import io.quorate.internal.settings.WrittenSetting;
import io.quorate.internal.text.NearestName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the {@code spring.kafka} properties that never reach a client (F01), and the parts of a Spring Boot configuration that the audit
 * does not read (F03). {@link SpringClients} attaches these findings to each client.
 */
final class SpringRemarks {
    private static final List<String> NOT_READ =
            List.of("spring.config.import", "spring.config.activate.on-cloud-platform", "spring.kafka.ssl.bundle");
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

    private SpringRemarks(ApplicationSettings settings, ClientRole role) {
        this.settings = settings;
        this.role = role;
    }

    static List<AuditFinding> of(ApplicationSettings settings, ClientRole role) {
        SpringRemarks remarks = new SpringRemarks(settings, role);
        settings.all().forEach((plain, setting) -> {
            if (plain.startsWith(SpringNames.PREFIX) && remarks.isForThisClient(plain)) {
                remarks.checkProperty(plain.substring(SpringNames.PREFIX.length()), setting);
            }
        });
        remarks.reportUnauditedParts();
        return remarks.findings;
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
    static List<String> unreadSources(ApplicationSettings settings) {
        List<String> sources = new ArrayList<>();
        for (String name : NOT_READ) {
            settings.list(name).ifPresent(values -> sources.add(name + "=" + String.join(",", values)));
        }
        new TreeMap<>(settings.variables()).forEach((name, value) -> {
            if (VARIABLES_NOT_READ.contains(name) || value.contains("-Dspring.") || value.contains("--spring.")) {
                sources.add(name);
            }
        });
        return sources;
    }

    private void reportUnauditedParts() {
        unreadSources(settings).forEach(this::reportUnauditedSetting);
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
