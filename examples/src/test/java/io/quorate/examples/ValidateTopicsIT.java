// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Await;
import io.quorate.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(value = 4, unit = TimeUnit.MINUTES)
class ValidateTopicsIT {
    @TempDir
    private Path directory;

    @Test
    @Tag("full")
    void showsTheWholePathOnEmbeddedBrokers() throws Exception {
        Examples.Ended ended = Examples.run("validate-topics");

        assertThat(ended.exitCode()).as(ended.out()).isZero();
        assertThat(ended.out())
                .containsSubsequence(
                        "will not change orders: topic does not exist",
                        "DONE: create topic orders with 6 partitions",
                        "DONE: alter topic orders: set segment.ms 60000 -> 3600000",
                        "expected retention.ms=604800000, found 99999999999 (DYNAMIC_TOPIC) (risk of the fix: DATA_LOSS)",
                        "DONE: alter topic orders: set retention.ms 99999999999 -> 604800000",
                        "No differences in 1 topic of cluster");
    }

    @Test
    void validatesAndCreatesTheTopicsOfARunningCluster() throws Exception {
        Path policies = file("topics:\n- {name: orders, partitions: 2, replicationFactor: 1, retention: 7d}\n");
        try (TestCluster cluster = TestCluster.builder().nodes(1).start()) {
            String servers = String.valueOf(cluster.clientConfig().get("bootstrap.servers"));

            assertThatAnEmptyExportReplacesNoTopics(servers, policies);

            Examples.Ended missing = validate(servers, policies, "validate");
            Examples.Ended planned =
                    validate(servers, policies, "create-missing", "--plan", "--json", "--detailed-exitcode");
            Examples.Ended created = validate(servers, policies, "create-missing");

            assertThat(missing.exitCode()).as(missing.out()).isEqualTo(1);
            assertThat(missing.out())
                    .contains("topic does not exist (risk of the fix: SAFE)")
                    .contains("-> create it");
            assertThat(planned.exitCode()).as(planned.out()).isEqualTo(2);
            assertThat(planned.out()).contains("\"status\": \"planned\"", "\"risk\": \"SAFE\"");
            assertThat(created.exitCode()).as(created.out()).isZero();

            Path exported = directory.resolve("exported.yaml");
            Examples.Ended written = Examples.call(
                    "export-topics",
                    "--bootstrap-servers",
                    servers,
                    "--out",
                    exported.toString(),
                    "--owner",
                    "ord=shop");
            assertThat(written.exitCode()).as(written.out()).isZero();
            assertThat(exported).content().contains("name: orders", "retention: 7d", "owner: shop");
            Examples.Ended again = validate(servers, exported, "reassign", "--detailed-exitcode");
            assertThat(again.exitCode()).as(again.out()).isZero();
            assertThat(again.out()).contains("everything is as declared").doesNotContain("--journal");
            assertThat(validate(servers, exported, "reassign", "--throttle=50MB/s")
                            .out())
                    .contains("without --journal");
            assertThat(validate(
                                    servers,
                                    exported,
                                    "reassign",
                                    "--throttle=50MB/s",
                                    "--journal=" + directory.resolve("journal"))
                            .out())
                    .doesNotContain("--journal");

            Path backup = directory.resolve("cluster.json");
            Examples.call("backup", "--bootstrap-servers", servers, "--out", backup.toString());
            Path saved = directory.resolve("saved.yaml");
            Examples.Ended fromBackup = Examples.call(
                    "export-topics", "--backup", backup.toString(), "--out", saved.toString(), "--owner", "ord=shop");
            assertThat(fromBackup.exitCode()).as(fromBackup.out()).isZero();
            // A backup does not tell which rules the cluster keeps.
            assertThat(Files.readString(exported).replaceFirst("rules:\n( .*\n)+", ""))
                    .isEqualTo(Files.readString(saved));
            assertThat(exported).content().contains("rules:");
        }
    }

    private void assertThatAnEmptyExportReplacesNoTopics(String servers, Path policies) throws IOException {
        Path partial =
                Files.writeString(directory.resolve("partial.yaml"), "# PARTIAL EXPORT\n" + Files.readString(policies));
        for (Path file : List.of(policies, partial)) {
            String declared = Files.readString(file);
            Path beside = Files.writeString(file.resolveSibling(file.getFileName() + ".partial"), declared);
            Examples.Ended refused = Examples.call("export-topics", "--bootstrap-servers=" + servers, "--out=" + file);
            assertThat(refused.exitCode()).as(refused.out()).isEqualTo(1);
            assertThat(file).hasContent(declared);
            assertThat(beside).hasContent(declared);
        }

        for (int export = 0; export < 2; export++) {
            Examples.Ended empty = Examples.call(
                    "export-topics", "--bootstrap-servers=" + servers, "--out=" + directory.resolve("empty.yaml"));
            assertThat(empty.exitCode()).as(empty.out()).isZero();
        }
    }

    @Test
    @Tag("full")
    void aPlanNamesAclsThatAreNotTheFilesToRemoveAndStillPasses() throws Exception {
        Path policies = file("owns: [shop.*]\n");
        try (TestCluster cluster = TestCluster.builder()
                .nodes(1)
                .property("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .property("super.users", "User:ANONYMOUS")
                .start()) {
            List<AclBinding> acls = List.of(mayRead("User:intern", "*"), mayRead("User:shop.leaver", "bank.payments"));
            cluster.admin().createAcls(acls).all().get();
            Await.until(() -> assertThat(cluster.admin()
                            .describeAcls(AclBindingFilter.ANY)
                            .values()
                            .get())
                    .containsAll(acls));
            String servers = String.valueOf(cluster.clientConfig().get("bootstrap.servers"));

            Examples.Ended planned = validate(servers, policies, "reconcile", "--plan", "--detailed-exitcode");

            assertThat(planned.exitCode()).as(planned.out()).isZero();
            assertThat(planned.out()).contains("2 remarks", "User:intern", "User:shop.leaver");
        }
    }

    private static AclBinding mayRead(String principal, String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry(principal, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    @Test
    @Tag("full")
    void twoProcessesThatStartAtOnceBothEndWell() throws Exception {
        Path policies = file(
                "topics:\n- {name: a, partitions: 3, replicationFactor: 1}\n- {name: b, partitions: 3, replicationFactor: 1}\n");
        try (TestCluster cluster = TestCluster.builder().nodes(1).start()) {
            String servers = String.valueOf(cluster.clientConfig().get("bootstrap.servers"));
            ExecutorService applications = Executors.newFixedThreadPool(2);
            try {
                Callable<Examples.Ended> start = () -> Examples.run(arguments(servers, policies, "create-missing"));
                for (Future<Examples.Ended> application : applications.invokeAll(List.of(start, start))) {
                    Examples.Ended ended = application.get();
                    assertThat(ended.exitCode()).as(ended.out()).isZero();
                }
            } finally {
                applications.shutdownNow();
            }
            assertThat(cluster.admin().listTopics().names().get()).containsExactlyInAnyOrder("a", "b");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "topics: []|--mode=all|--mode must be validate, create-missing",
                "topics: []|--consent=orders|is not SUBJECT=RISK",
                "topics: []|--consent=orders=SAFE|is not SUBJECT=RISK",
                "'topics: [{name: a, partitons: 3}]'|--mode=validate|has unknown key 'partitons'",
                "'topics: ['|--mode=validate|invalid YAML"
            })
    void badArgumentsAndFilesEndWith2AndSayWhatIsWrong(String yaml, String option, String message) throws Exception {
        Examples.Ended ended = Examples.call(
                "validate-topics",
                "--bootstrap-servers",
                "localhost:1",
                "--policies",
                file(yaml).toString(),
                option);

        assertThat(ended.exitCode()).as(ended.out()).isEqualTo(2);
        assertThat(ended.out()).contains(message);
    }

    @Test
    void badArgumentsAreNoChangesToAPipelineThatAskedForDetails() {
        assertThat(Examples.call("validate-topics", "--detailed-exitcode", "--no-such-option")
                        .exitCode())
                .isEqualTo(1);
    }

    private static Examples.Ended validate(String servers, Path policies, String mode, String... more) {
        return Examples.call(arguments(servers, policies, mode, more));
    }

    private static String[] arguments(String servers, Path policies, String mode, String... more) {
        List<String> arguments = new ArrayList<>(List.of(
                "validate-topics", "--bootstrap-servers", servers, "--policies", policies.toString(), "--mode", mode));
        arguments.addAll(List.of(more));
        return arguments.toArray(String[]::new);
    }

    private Path file(String yaml) throws IOException {
        return Files.writeString(directory.resolve("topics.yaml"), yaml);
    }
}
