// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.health;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.examples.connection.Connection;
import io.quorate.examples.connection.VisibilityOption;
import io.quorate.health.HealthPolicy;
import io.quorate.health.HealthSection;
import io.quorate.health.metrics.ClusterMetrics;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.monitor.HealthMonitorBuilder;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.NewTopic;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Looks at the health of a cluster and serves it over HTTP. */
@Command(
        name = "health",
        description = {
            "Serves the health of a cluster on loopback: a live page, /health and /metrics.",
            "",
            "Without --bootstrap-servers it starts three brokers with traffic; --fault kills one and restarts it.",
            ""
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit code:%n",
        exitCodeList = {
            "0:stopped normally",
            "1:with --fault: the fault was not detected as expected",
            "2:bad arguments"
        })
public final class Health implements Callable<Integer> {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 12;
    private static final int RECORDS_PER_SECOND = 100;
    private static final Duration FOR_EVER = Duration.ofDays(3650);

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private Connection connection = new Connection();

    @Mixin
    private VisibilityOption visibility = new VisibilityOption();

    @Option(
            names = "--visible-topics-only",
            description = "limit the verdict to the topics that the principal may describe")
    private boolean visibleTopicsOnly;

    @Option(
            names = "--accept-retention-at-risk",
            description = "for Kafka 3.7.2 and 3.8.1, which have the fix of KAFKA-17584")
    private boolean acceptRetentionAtRisk;

    @Option(
            names = "--ignore",
            split = ",",
            paramLabel = "SECTION,...",
            description = "sections that the cluster denies or does not support, such as quorum,log_dirs")
    private Set<HealthSection> ignored = EnumSet.noneOf(HealthSection.class);

    @Option(names = "--port", description = "the loopback port to listen on (default: any free port)")
    private int port;

    @Option(names = "--every", paramLabel = "PT1S", description = "the poll interval (default: ${DEFAULT-VALUE})")
    private Duration every = Duration.ofSeconds(2);

    @Option(names = "--for", paramLabel = "PT10M", description = "how long to run (default: until Ctrl-C)")
    private Duration howLong = FOR_EVER;

    @Option(
            names = "--fault",
            description = "kill a broker of the embedded cluster, restart it, print a summary and exit")
    private boolean fault;

    @Option(
            names = "--pause",
            paramLabel = "PT5S",
            description = "with --fault: how long to pause in each state (default: ${DEFAULT-VALUE})")
    private Duration pause = Duration.ofSeconds(5);

    /** Creates the scenario. */
    public Health() {}

    @Override
    public Integer call() throws Exception {
        if (connection.isGiven()) {
            if (fault) {
                throw bad("--fault kills brokers of the embedded cluster only: omit --bootstrap-servers");
            }
            // The monitor creates its client later, and keeps running if that fails. Connect once here, so that a
            // wrong setting is reported at once.
            connection.connect().close();
            return serve(connection.settings(), policy().build(), null);
        }
        try (TestCluster cluster = TestCluster.builder().nodes(3).start()) {
            createTopic(cluster);
            try (Workload load = Workload.builder(cluster.clientConfig())
                    .topics(TOPIC)
                    .producer(ProducerSpec.idempotent("shop").with("linger.ms", 100))
                    .group("billing", 1)
                    .recordsPerSecond(RECORDS_PER_SECOND)
                    .start()) {
                load.mark("health");
                HealthPolicy policy = policy().expectedBrokers(Set.of(1, 2, 3)).build();
                return serve(cluster.clientConfig(), policy, cluster);
            }
        }
    }

    private int serve(Map<String, Object> settings, HealthPolicy policy, @Nullable TestCluster cluster)
            throws IOException, InterruptedException {
        RecentEvents events = new RecentEvents();
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        HealthMonitorBuilder builder = HealthMonitor.builder(settings);
        if (visibility.isAssumed()) {
            builder.assumeAllTopicsVisible();
        }
        try (HealthMonitor monitor = builder.pollInterval(every)
                        .policy(policy)
                        .listener(events)
                        .start();
                ClusterMetrics metrics = ClusterMetrics.builder(monitor).build();
                HealthServer server = HealthServer.start(port, new HealthAnswers(monitor, events), registry)) {
            metrics.bindTo(registry);
            System.out.println("Page:    " + server.url());
            System.out.println("Health:  " + server.url() + "health");
            System.out.println("Metrics: " + server.url() + "metrics");
            if (fault && cluster != null) {
                return new FaultStory(System.out, Time.system(), monitor).run(cluster, pause) ? 0 : 1;
            }
            Time.system().sleep(howLong);
            return 0;
        }
    }

    private static void createTopic(TestCluster cluster) throws ExecutionException, InterruptedException {
        cluster.admin()
                .createTopics(
                        List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3).configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
    }

    private ParameterException bad(String message) {
        return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
    }

    private HealthPolicy.Builder policy() {
        try {
            HealthPolicy.Builder policy = HealthPolicy.builder().ignoring(ignored.toArray(HealthSection[]::new));
            if (acceptRetentionAtRisk) {
                policy.acceptRetentionAtRisk();
            }
            return visibleTopicsOnly ? policy.visibleTopicsOnly() : policy;
        } catch (IllegalArgumentException e) {
            throw bad("--ignore: " + e.getMessage());
        }
    }
}
