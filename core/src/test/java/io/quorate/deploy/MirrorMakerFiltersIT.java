// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.testkit.distribution.Artifacts;
import java.io.IOException;
import java.io.StringReader;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Asks MirrorMaker's own classes what a generated file selects. It needs their jars, but no broker. */
@Tag("full")
class MirrorMakerFiltersIT {
    private static final String FLOW = "source->target.";

    private static URLClassLoader mirrorMaker;

    private final MirrorMakerProperties.Builder move = MirrorMakerProperties.builder("old:9092", "new:9092");

    @BeforeAll
    static void loadJars() throws IOException {
        List<URL> jars = new ArrayList<>();
        for (Path jar : Artifacts.resolve("org.apache.kafka:connect-mirror:4.3.1", "org.slf4j:slf4j-simple:1.7.36")) {
            jars.add(jar.toUri().toURL());
        }
        mirrorMaker = new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    @AfterAll
    static void closeJars() throws IOException {
        mirrorMaker.close();
    }

    @Test
    void byDefaultOnlyInternalTopicsAndTheGroupsOfToolsAreLeftOut() throws Exception {
        assertThat(selected("Topic", "orders", "db.replica", "__consumer_offsets", "mm2-offsets.source.internal"))
                .containsExactly("orders", "db.replica");
        assertThat(selected("Group", "billing", "connect-s3", "console-consumer-1", "__tool"))
                .containsExactly("billing");
    }

    @Test
    void whatIsNamedIsSelectedAlthoughADefaultExcludeMatchesIt() throws Exception {
        move.topics(List.of("db.replica", "orders\\..*")).groups(List.of("connect-s3", "__relay", "console-.*"));

        assertThat(selected("Topic", "db.replica", "orders.replica", "other.replica", "other"))
                .containsExactly("db.replica", "orders.replica");
        assertThat(selected("Group", "connect-s3", "connect-s30", "__relay", "console-consumer-1", "billing"))
                .containsExactly("connect-s3", "__relay", "console-consumer-1");
    }

    @Test
    void aNameBesideTheWildcardLiftsTheExcludeForThatNameAlone() throws Exception {
        move.groups(List.of(".*", "connect-s3"));

        assertThat(selected("Group", "billing", "connect-s3", "connect-s30")).containsExactly("billing", "connect-s3");
    }

    @Test
    void aNamedTopicIsRefusedExactlyIfThePolicyNeverCopiesIt() throws Exception {
        Object policy = load("IdentityReplicationPolicy").getConstructor().newInstance();
        for (String topic : List.of(
                "__outbox",
                ".hidden",
                "mm2-status.a.internal",
                "a.checkpoints.internal",
                "_schemas",
                "shop.internal",
                "a__b")) {
            for (String pattern : List.of(topic, Pattern.quote(topic))) {
                move.topics(List.of(pattern));
                if (ask(policy, "isInternalTopic", topic)) {
                    assertThatIllegalArgumentException().isThrownBy(move::build).withMessageContaining(pattern);
                } else {
                    assertThat(selected("Topic", topic)).containsExactly(topic);
                }
            }
        }
    }

    @Test
    void withAPolicyOfTheUserTheFilterPassesANamedInternalTopic() throws Exception {
        move.topics(List.of(".*", "__outbox")).property("source->target.replication.policy.class", "shop.Policy");

        assertThat(selected("Topic", "__outbox", "__consumer_offsets")).containsExactly("__outbox");
    }

    /** Returns the names that pass the default filter of a kind, which is {@code Topic} or {@code Group}. */
    private List<String> selected(String kind, String... names) throws Exception {
        Object filter = load("Default" + kind + "Filter").getConstructor().newInstance();
        filter.getClass().getMethod("configure", Map.class).invoke(filter, connectorConfig());
        List<String> selected = new ArrayList<>();
        for (String name : names) {
            if (ask(filter, "shouldReplicate" + kind, name)) {
                selected.add(name);
            }
        }
        return selected;
    }

    /** Returns the settings of the flow. MirrorMakerConfig would do the same, but first scans its class path for seconds. */
    private Map<String, String> connectorConfig() throws IOException {
        Properties file = new Properties();
        file.load(new StringReader(move.build().file()));
        Map<String, String> config = new HashMap<>();
        file.stringPropertyNames().stream()
                .filter(key -> key.startsWith(FLOW))
                .forEach(key -> config.put(key.substring(FLOW.length()), file.getProperty(key)));
        return config;
    }

    private static boolean ask(Object target, String method, String name) throws ReflectiveOperationException {
        return (Boolean) target.getClass().getMethod(method, String.class).invoke(target, name);
    }

    private static Class<?> load(String name) throws ClassNotFoundException {
        return mirrorMaker.loadClass("org.apache.kafka.connect.mirror." + name);
    }
}
