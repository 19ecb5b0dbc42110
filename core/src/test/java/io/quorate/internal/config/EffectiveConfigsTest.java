// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class EffectiveConfigsTest {
    private static final List<String> BOOLEANS = List.of("true", "True", " TRUE ", "false", "False");
    private static final Map<String, List<String>> SPELLINGS = new TreeMap<>(Map.of(
            "cleanup.policy", List.of("", " ", "delete", " compact ", "compact,delete", "delete , compact"),
            "remote.storage.enable", BOOLEANS,
            "unclean.leader.election.enable", BOOLEANS,
            "retention.ms", List.of("-1", " -01", "0", "+5", "0604800000"),
            "retention.bytes", List.of("-1", "-2", "-7", "0", "-0", "1024 "),
            "local.retention.ms", List.of("-2", "-1", "0", "3"),
            "local.retention.bytes", List.of("-2", "-1", "0", "3")));

    private static final Pattern KEY = Pattern.compile("\"(cleanup\\.policy|(local\\.)?retention\\.(ms|bytes)"
            + "|remote\\.storage\\.enable|unclean\\.leader\\.election\\.enable|message\\.timestamp\\.type)\""
            + "|\\b(CLEANUP_POLICY|REMOTE_STORAGE|TIMESTAMP_TYPE|UNCLEAN(_ELECTION)?|ControllerElections\\.CONFIG)\\b");
    private static final Pattern PARSING = Pattern.compile(
            "parse(Boolean|Long)|\\.split\\(|startsWith\\(\"-|\"LogAppendTime\"\\.equals|equals\\(Optional\\.of\\("
                    + "|(contains|equals\\w*)\\(\"(true|false|compact|delete|-1)\"|\"(true|false|compact|delete|-1)\"(\\.|::)equals");

    /**
     * PolicyWriter uses a shorthand only for the spelling that reading gives back. CompactedTopic checks Quorate's own topics, in the
     * normalised spelling that brokers report.
     */
    private static final Set<String> EXEMPT = Set.of("PolicyWriter.java", "CompactedTopic.java");

    @Test
    void readsEverySpellingAsKafkaDoes() {
        Random random = new Random(1);
        for (int round = 0; round < 1000; round++) {
            Map<String, String> values = new HashMap<>();
            SPELLINGS.forEach((key, texts) -> values.put(key, texts.get(random.nextInt(texts.size()))));
            LogConfig kafka = new LogConfig(values);
            EffectiveConfigs ours = EffectiveConfigs.of(values);
            // The remote tier enforces retention whatever the policy, and a tiered topic cannot be compacted.
            boolean expires = kafka.delete || (!kafka.compact && kafka.remoteStorageEnable());

            assertThat(List.of(
                            ours.compacts(),
                            ours.onlyCompacts(),
                            ours.expires(),
                            ours.expiresBySize(),
                            ours.isTiered(),
                            ours.allowsUncleanElection(),
                            ours.finiteLimit("retention.ms"),
                            ours.finiteLimit("retention.bytes"),
                            ours.finiteLimit("local.retention.ms"),
                            ours.finiteLimit("local.retention.bytes")))
                    .as("%s", values)
                    .isEqualTo(List.of(
                            kafka.compact,
                            kafka.compact && !kafka.delete,
                            expires,
                            expires && kafka.retentionSize >= 0,
                            kafka.remoteStorageEnable(),
                            kafka.uncleanLeaderElectionEnable,
                            unlessNegative(kafka.retentionMs),
                            unlessNegative(kafka.retentionSize),
                            unlessNegative(kafka.localRetentionMs()),
                            unlessNegative(kafka.localRetentionBytes())));
        }
    }

    @Test
    void anEmptyPolicyHasNoEntries() {
        assertThat(EffectiveConfigs.cleanupPolicies(" ")).isEmpty();
    }

    @Test
    @Tag("sweep")
    void noOtherClassParsesTheseConfigs() throws IOException {
        List<String> found = new ArrayList<>();
        for (String module : List.of("core", "reassignment", "upgrade")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (!EXEMPT.contains(file.getFileName().toString())) {
                        Stream.of(Files.readString(file).split("[;{]\n", -1))
                                .filter(EffectiveConfigsTest::parsesAConfig)
                                .forEach(statement -> found.add(file.getFileName() + ": " + statement.strip()));
                    }
                }
            }
        }
        assertThat(found).as("statements that should ask EffectiveConfigs").isEmpty();
    }

    @Test
    void theSearchFindsACopy() {
        assertThat(List.of("config(\"cleanup.policy\").contains(\"compact\")", "\"true\".equals(set.get(UNCLEAN))"))
                .allMatch(EffectiveConfigsTest::parsesAConfig);
    }

    private static boolean parsesAConfig(String statement) {
        return KEY.matcher(statement).find() && PARSING.matcher(statement).find();
    }

    private static Optional<Long> unlessNegative(long number) {
        return number < 0 ? Optional.empty() : Optional.of(number);
    }
}
