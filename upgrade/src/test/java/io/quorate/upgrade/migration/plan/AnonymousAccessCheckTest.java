// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Endpoint;
import io.quorate.upgrade.migration.plan.internal.AnonymousAccessCheck;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class AnonymousAccessCheckTest {
    private static final String UNREADABLE = "?";

    private final Map<String, String> file = new HashMap<>(Map.of(
            "listeners", "LOGIN://:9095,OPEN://:9092",
            "listener.security.protocol.map", "LOGIN:SASL_SSL,OPEN:PLAINTEXT,TLS:SSL",
            "inter.broker.listener.name", "LOGIN",
            "authorizer.class.name", MigrationSettings.OLD_AUTHORIZER,
            "super.users", "User:node"));
    private final MigrationRequest.Builder request = MigrationRequest.to(Map.of(11, new Endpoint("c1", 9093)))
            .controllerSetting("authorizer.class.name", MigrationSettings.NEW_AUTHORIZER)
            .controllerSetting("super.users", "User:node; User:ANONYMOUS");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                  | ''                     | PLAINTEXT | FAILED
            ''                                                  | ''                     | SASL_SSL  | FAILED
            ''                                                  | super.users=User:node  | SASL_SSL  | none
            ''                                                  | super.users=${env:ALL} | PLAINTEXT | FAILED
            ''                                                  | super.users=${env:ALL} | SASL_SSL  | none
            ''                                 | super.users=User:node & authorizer.class.name= | SASL_SSL | FAILED
            authorizer.class.name=                              | ''                     | PLAINTEXT | none
            super.users=User:ANONYMOUS                          | ''                     | PLAINTEXT | none
            super.users=?                                       | ''                     | PLAINTEXT | FAILED
            inter.broker.listener.name=OPEN                     | ''                     | PLAINTEXT | FAILED
            inter.broker.listener.name=OPEN & super.users=?     | ''                     | PLAINTEXT | FAILED
            inter.broker.listener.name=OPEN & super.users=?     | super.users=User:node  | SASL_SSL  | none
            inter.broker.listener.name=OPEN & super.users=? & allow.everyone.if.no.acl.found=? | '' | PLAINTEXT | FAILED
            listeners=LOGIN://:1,TLS://:2                       | ''                     | PLAINTEXT | FAILED
            listeners=LOGIN://:1,TLS://:2 & ssl.client.auth=required | ''                | PLAINTEXT | WARNING
            listeners=LOGIN://:1                                | ''                     | PLAINTEXT | WARNING
            listeners=LOGIN://:1                                | ''                     | SASL_SSL  | none
            ''                                  | super.users=User:node & allow.everyone.if.no.acl.found=true | SASL_SSL | FAILED
            allow.everyone.if.no.acl.found=true | super.users=User:node & allow.everyone.if.no.acl.found=true | SASL_SSL | none
            allow.everyone.if.no.acl.found=?    | super.users=User:node & allow.everyone.if.no.acl.found=true | SASL_SSL | none
            allow.everyone.if.no.acl.found=true | allow.everyone.if.no.acl.found=true                         | SASL_SSL | FAILED
            """)
    void failsOnlyIfClientsWithoutALoginGainRights(
            String onBrokers, String onControllers, String protocol, String expected) {
        forEachSetting(onBrokers, file::put);
        forEachSetting(onControllers, request::controllerSetting);
        request.listener("CONTROLLER", protocol);

        assertThat(findingIn(MigrationPhase.ZOOKEEPER)
                        .map(finding -> finding.severity().name())
                        .orElse("none"))
                .isEqualTo(expected);
    }

    @Test
    void namesTheListenerAndYieldsOnlyToItsOwnOverride() {
        request.override(PreflightCheck.CONFIGS, "another matter");
        PreflightFinding finding = findingIn(MigrationPhase.ZOOKEEPER).orElseThrow();
        assertThat(finding.blocks()).isTrue();
        assertThat(finding.describe()).contains("anonymous-access FAILED", "broker listener OPEN", "Require a login");

        request.override(PreflightCheck.ANONYMOUS_ACCESS, "only nodes reach that port");
        assertThat(findingIn(MigrationPhase.ZOOKEEPER).orElseThrow().blocks()).isFalse();
    }

    @Test
    void unreadableSuperUsersFailUntilTheOperatorHasLookedAtThem() {
        file.putAll(Map.of("inter.broker.listener.name", "OPEN", "super.users", UNREADABLE));
        PreflightFinding finding = findingIn(MigrationPhase.ZOOKEEPER).orElseThrow();
        assertThat(finding.blocks()).isTrue();
        assertThat(finding.describe()).contains("super.users could not be read", "override this check");
        assertThat(findingIn(MigrationPhase.CONTROLLERS_UP).orElseThrow().blocks())
                .isFalse();

        request.override(PreflightCheck.ANONYMOUS_ACCESS, "every broker lists it");
        assertThat(findingIn(MigrationPhase.ZOOKEEPER).orElseThrow().blocks()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ZOOKEEPER")
    void onlyWarnsOnceTheControllersRun(MigrationPhase phase) {
        assertThat(findingIn(phase).orElseThrow().describe()).contains("WARNING", "review your ACLs");

        file.put("listeners", "LOGIN://:9095");
        assertThat(findingIn(phase).orElseThrow().describe())
                .contains("WARNING", "controller listener CONTROLLER does not authenticate");
    }

    private Optional<PreflightFinding> findingIn(MigrationPhase phase) {
        Map<String, String> reported = new HashMap<>(file);
        reported.values().removeAll(Set.of(UNREADABLE));
        Map<Integer, NodeSettings> brokers = Map.of(1, new NodeSettings(reported, file.keySet()));
        return new AnonymousAccessCheck(brokers, request.build(), Optional.of(phase)).finding();
    }

    private static void forEachSetting(String settings, BiConsumer<String, String> action) {
        Stream.of(settings.split(" & ", -1))
                .filter(setting -> !setting.isEmpty())
                .map(setting -> setting.split("=", 2))
                .forEach(parts -> action.accept(parts[0], parts[1]));
    }
}
