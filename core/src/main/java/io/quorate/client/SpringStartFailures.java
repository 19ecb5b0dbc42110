// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import io.quorate.client.internal.ApplicationSettings;
import io.quorate.client.internal.ApplicationSettings.Filled;
import io.quorate.client.internal.BuildTokens;
import io.quorate.client.internal.WrittenSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds what stops a Spring Boot application (F02) outside the values that its clients get: files that Boot does not load, sections that
 * have a value instead of properties, and wrong values of Spring's own properties. {@link SpringClients} attaches these findings to each
 * client.
 */
final class SpringStartFailures {
    /** Spring's own properties by type. Those that only some releases of Boot bind are left out, because the others ignore any value. */
    private static final Map<SpringValue, String> PROPERTIES = Map.of(
            SpringValue.ACK_MODE, "listener.ack-mode",
            SpringValue.LISTENER_TYPE, "listener.type",
            SpringValue.CONTROL_FLAG, "jaas.control-flag",
            SpringValue.NUMBER, "listener.ack-count listener.concurrency retry.topic.attempts",
            SpringValue.TIME, """
                    admin.close-timeout admin.operation-timeout listener.ack-time listener.auth-exception-retry-interval \
                    listener.idle-between-polls listener.idle-event-interval listener.idle-partition-event-interval \
                    listener.monitor-interval listener.poll-timeout retry.topic.backoff.delay retry.topic.backoff.max-delay""",
            SpringValue.FLAG, """
                    admin.auto-create admin.fail-fast admin.modify-topic-configs jaas.enabled listener.async-acks \
                    listener.auto-startup listener.change-consumer-thread-name listener.immediate-stop \
                    listener.log-container-config listener.missing-topics-fatal listener.observation-enabled \
                    retry.topic.enabled streams.auto-startup streams.cleanup.on-shutdown streams.cleanup.on-startup \
                    template.observation-enabled""");

    private SpringStartFailures() {}

    static List<AuditFinding> of(ApplicationSettings settings) {
        List<AuditFinding> findings = new ArrayList<>();
        settings.loadFailures()
                .forEach(failure -> findings.add(error(failure.name(), "", failure.reason(), failure.fix())));
        addSectionsWithoutProperties(settings, findings);
        for (SpringValue type : SpringValue.values()) {
            if (PROPERTIES.containsKey(type)) {
                for (String name : PROPERTIES.get(type).split(" ", -1)) {
                    settings.get(SpringNames.PREFIX + name)
                            .flatMap(setting -> checkValue(setting, type, settings.fill(setting.value())))
                            .ifPresent(findings::add);
                }
            }
        }
        return findings;
    }

    static AuditFinding error(String name, String seen, String reason, String fix) {
        return new AuditFinding("F02", Severity.ERROR, name, seen, "the application fails to start: " + reason, fix);
    }

    private static Optional<AuditFinding> checkValue(WrittenSetting setting, SpringValue type, Filled filled) {
        String text = filled.text();
        if (filled.hasUnresolved() || BuildTokens.occurIn(text) || type.leavesUnset(text)) {
            return Optional.empty();
        }
        try {
            var _ = type.convert(setting, text);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(error(setting.name(), text, String.valueOf(e.getMessage()), type.fix(text)));
        }
    }

    /**
     * Boot ignores the value of a section as soon as it binds a property in it. An unread source may have one, and whether an empty
     * property counts depends on its type, so in these cases the finding is only a warning.
     */
    private static void addSectionsWithoutProperties(ApplicationSettings settings, List<AuditFinding> findings) {
        Map<String, WrittenSetting> all = settings.all();
        boolean hasAllSources =
                settings.isComplete() && SpringRemarks.unreadSources(settings).isEmpty();
        all.forEach((plain, section) -> {
            if (!plain.startsWith(SpringNames.PREFIX)
                    || !SpringNames.isSection(plain.substring(SpringNames.PREFIX.length()))) {
                return;
            }
            List<String> values = all.entrySet().stream()
                    .filter(other -> other.getKey().startsWith(plain + "."))
                    .map(other -> settings.fill(other.getValue().value()).text())
                    .toList();
            if (values.stream().allMatch(String::isEmpty)) {
                findings.add(emptySection(section.name(), values.isEmpty() && hasAllSources));
            }
        });
    }

    private static AuditFinding emptySection(String name, boolean isCertain) {
        String reason = "it is a section, but no property in it has a value";
        String fix = "Remove the line, or indent the section's properties below it";
        return isCertain
                ? error(name, "", reason, fix)
                : new AuditFinding(
                        "F02",
                        Severity.WARNING,
                        name,
                        "",
                        reason + ", which stops the application unless another file or profile sets one",
                        fix);
    }
}
