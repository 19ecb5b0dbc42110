// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.Quorate;
import io.quorate.availability.RestartSafety;
import io.quorate.client.ClientAudit;
import io.quorate.client.ClientRole;
import io.quorate.client.ProducerPreset;
import io.quorate.cluster.ClusterState;
import io.quorate.health.metrics.ClusterMetrics;
import io.quorate.health.monitor.HealthMonitor;
import io.quorate.health.probe.BrokerProbe;
import io.quorate.observe.ClusterObserver;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.apply.StartUpPolicy;
import io.quorate.upgrade.observe.UpgradeObserver;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Calls what applications call, each feature once, with whatever kafka-clients is on the class path. Ends with 1 if one failed. */
final class ClientTour {
    private static final Duration WAIT = Duration.ofMinutes(2);

    private final String servers;
    private final Map<String, Object> client;
    private final Admin admin;
    private final String topic;
    private boolean failed;

    private ClientTour(String servers, Admin admin, String topic) {
        this.servers = servers;
        this.client = Map.of("bootstrap.servers", servers);
        this.admin = admin;
        this.topic = topic;
    }

    public static void main(String[] args) {
        String jar =
                Admin.class.getProtectionDomain().getCodeSource().getLocation().getPath();
        String version = jar.replaceFirst(".*/kafka-clients-(.*)\\.jar", "$1");
        System.out.println("kafka-clients " + version);
        boolean failed;
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", args[0]))) {
            ClientTour tour = new ClientTour(args[0], admin, "tour-" + version);
            tour.core();
            tour.otherModules();
            failed = tour.failed;
        }
        System.exit(failed ? 1 : 0);
    }

    private void core() {
        step("topics", () -> {
            TopicPolicy declared =
                    TopicPolicy.named(topic).partitions(3).replicationFactor(2).build();
            Quorate.using(admin)
                    .topics()
                    .start(
                            TopicPolicies.builder().topic(declared).build(),
                            Mode.CREATE_MISSING,
                            StartUpPolicy.waitUpTo(WAIT))
                    .result()
                    .orElseThrow()
                    .throwIfViolated();
            return "created";
        });
        step("producer preset", () -> {
            var config = ProducerPreset.zeroLoss(servers, "tour").build();
            try (var producer = new KafkaProducer<>(config.asMap(), new StringSerializer(), new StringSerializer())) {
                return producer.send(new ProducerRecord<>(topic, "a record")).get();
            }
        });
        step("audit", () -> ClientAudit.of(ClientRole.PRODUCER).audit(client).describe());
        step("observe", () -> observe().describe());
        step("restart safety", () -> RestartSafety.check(observe(), Set.of(1)));
        step("groups", () -> Quorate.using(admin).groups().observeMembers());
        step("backup", () -> Quorate.using(admin).backup().clusterId());
        step("broker probe", () -> {
            try (BrokerProbe probe = BrokerProbe.builder(client).build()) {
                probe.prepareTopic();
                return probe.run();
            }
        });
        step("health", this::health);
    }

    private Object health() throws InterruptedException {
        try (HealthMonitor monitor = HealthMonitor.builder(client).start();
                ClusterMetrics metrics = ClusterMetrics.builder(monitor).build()) {
            SimpleMeterRegistry registry = new SimpleMeterRegistry();
            metrics.bindTo(registry);
            long end = System.nanoTime() + WAIT.toNanos();
            while (!monitor.readiness().ok()) {
                if (System.nanoTime() > end) {
                    throw new IllegalStateException("not ready: " + monitor.readiness());
                }
                Thread.sleep(100);
            }
            return monitor.readiness() + ", " + registry.getMeters().size() + " meters";
        }
    }

    private void otherModules() {
        step(
                "durability plan",
                () -> DurabilityPlanner.targeting(DurabilityPolicy.builder().build())
                        .plan(observe())
                        .describe());
        step("reassignment", () -> {
            var plan = ReassignmentPlanner.plan(
                    observe(),
                    ReassignmentRequest.of(new ReassignmentGoal.ChangeReplicationFactor(0, Map.of(topic, 3))));
            try (var run = Reassignments.of(Quorate.using(admin)).start(plan)) {
                return run.await(WAIT).throwIfFailed().describe();
            }
        });
        step(
                "upgrade plan",
                () -> UpgradePlanner.targeting(UpgradeRequest.restart().build())
                        .plan(UpgradeObserver.builder(Quorate.using(admin))
                                .build()
                                .observe())
                        .describe());
        step("workload", () -> {
            try (TestCluster cluster = TestCluster.connect(client);
                    Workload workload = Workload.builder(cluster.clientConfig())
                            .topics(topic)
                            .producer(ProducerSpec.idempotent("tour").with("linger.ms", 100))
                            .group("tour-" + topic, 2)
                            .recordsPerSecond(50)
                            .start()) {
                workload.awaitTraffic(WAIT);
                var report = workload.stop(WAIT);
                if (report.lost() > 0) {
                    throw new IllegalStateException(report.toString());
                }
                return report;
            }
        });
    }

    private ClusterState observe() {
        return ClusterObserver.builder(admin).build().observe();
    }

    private void step(String feature, Callable<Object> call) {
        try {
            System.out.println(
                    "ok " + feature + ": " + String.valueOf(call.call()).replaceAll("\\s+", " "));
        } catch (Exception | LinkageError e) {
            failed = true;
            System.out.println("FAILED " + feature);
            e.printStackTrace(System.out);
        }
    }
}
