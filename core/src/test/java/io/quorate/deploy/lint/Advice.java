// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Follows the lint as a user would: each value that an advice names is written into the Compose file. */
final class Advice {
    private static final Pattern VARIABLE = Pattern.compile("\\b(KAFKA_[A-Z_]+)=(\\S+?)(?=[,;]?(\\s|$))");
    private static final String ENVIRONMENT = "    environment:\n";

    private Advice() {}

    /** Follows the findings of one run, because a user should need no second one. */
    static EditedFile followed(EditedFile file) {
        EditedFile followed = file;
        for (LintFinding finding : file.findings()) {
            followed = write(followed, finding.remedy());
        }
        return followed;
    }

    private static EditedFile write(EditedFile file, String fix) {
        String text = file.text();
        Matcher matcher = VARIABLE.matcher(fix);
        while (matcher.find()) {
            String line = "      " + matcher.group(1) + ": \"" + matcher.group(2) + "\"\n";
            text = text.replaceAll(" +" + matcher.group(1) + ": .*\n", "").replace(ENVIRONMENT, ENVIRONMENT + line);
        }
        if (fix.equals("Set stop_grace_period: 2m")) {
            text = text.replace(ENVIRONMENT, "    stop_grace_period: 2m\n" + ENVIRONMENT);
        }
        return new EditedFile(file.name(), text);
    }

    /** The properties that the only node of a Compose file has in the end. */
    static Map<String, String> properties(EditedFile file) {
        Manifests found = new Manifests();
        new ManifestReader(found, Map.of(), Map.of(file.name(), YamlReader.read(file.name(), file.text()))).read();
        List<KafkaNode> nodes = found.nodes;
        Map<String, String> properties = new LinkedHashMap<>();
        nodes.getFirst()
                .settings
                .forEach((key, setting) -> setting.value().ifPresent(value -> properties.put(key, value)));
        return properties;
    }
}
