// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

/** Probes that harm the broker they watch: K19. */
final class ProbeRules implements Rules {
    /** A JVM with Kafka's classes needs about two seconds on a machine that has nothing else to do. */
    private static final int LEAST_SECONDS = 5;

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        for (Workload workload : cluster.workloads()) {
            Yaml container = workload.container();
            checkLivenessProbe(workload, container.at("livenessProbe"), findings);
            checkStartupProbe(workload, container.at("startupProbe"), findings);
            checkReadinessProbe(workload, container.at("readinessProbe"), findings);
        }
    }

    private static boolean startsJvm(Yaml probe) {
        return probe.at("exec", "command").words().matches("(?s).*kafka-[a-z-]+(\\.sh)?.*");
    }

    /** Kubernetes waits one second for the answer of a probe unless it is told otherwise. */
    private static boolean timesOutStartingJvm(Yaml probe) {
        return startsJvm(probe) && probe.at("timeoutSeconds").number().orElse(1) < LEAST_SECONDS;
    }

    private static String describeTimeout(Yaml probe) {
        Yaml timeout = probe.at("timeoutSeconds");
        return "timeoutSeconds is " + (timeout.isMissing() ? "1 by default" : timeout.textOr(""));
    }

    private static void checkLivenessProbe(Workload workload, Yaml probe, LintFindingCollector findings) {
        if (timesOutStartingJvm(probe)) {
            findings.error(
                    LintRule.K19,
                    workload.place(probe),
                    "the liveness probe of " + workload.name() + " starts a JVM, and " + describeTimeout(probe)
                            + ": it always times out, so the pod is killed repeatedly",
                    "Remove it, or check the process instead, for example with pgrep java");
        } else if (!probe.at("tcpSocket").isMissing()
                || startsJvm(probe)
                || probe.at("exec", "command").words().contains("nc ")) {
            findings.warning(
                    LintRule.K19,
                    workload.place(probe),
                    "the liveness probe of " + workload.name()
                            + " checks the port, which opens only after log recovery: a broker with a long recovery is"
                            + " killed repeatedly",
                    "Remove it, or check the process instead, for example with pgrep java");
        }
    }

    private static void checkStartupProbe(Workload workload, Yaml probe, LintFindingCollector findings) {
        if (timesOutStartingJvm(probe)) {
            findings.error(
                    LintRule.K19,
                    workload.place(probe),
                    "the startup probe of " + workload.name() + " starts a JVM, and " + describeTimeout(probe)
                            + ": it always times out, so the pod is killed repeatedly",
                    "Use tcpSocket on the client listener");
        }
    }

    private static void checkReadinessProbe(Workload workload, Yaml probe, LintFindingCollector findings) {
        String fix = "Use tcpSocket on the client listener";
        if (timesOutStartingJvm(probe)) {
            findings.error(
                    LintRule.K19,
                    workload.place(probe),
                    "the readiness probe of " + workload.name() + " starts a JVM, and " + describeTimeout(probe)
                            + ": it always times out, so Services never route to the pod",
                    fix);
        } else if (startsJvm(probe)) {
            findings.warning(
                    LintRule.K19,
                    workload.place(probe),
                    "the readiness probe of " + workload.name()
                            + " starts a JVM each time, which takes memory and CPU from the broker",
                    fix);
        }
    }
}
