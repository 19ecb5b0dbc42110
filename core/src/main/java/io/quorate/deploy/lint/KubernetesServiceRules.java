// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import io.quorate.deploy.lint.Manifests.Resource;
import java.util.List;
import java.util.Optional;

/** Checks that Kubernetes Services let the pods find each other at startup (K20), and expose no unprotected listener (K27). */
final class KubernetesServiceRules implements Rules {
    private static final List<String> UNENCRYPTED = List.of("PLAINTEXT", "SASL_PLAINTEXT");

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        for (Workload workload : cluster.workloads()) {
            if (workload.kind().equals("StatefulSet") && needsPodDnsNames(workload)) {
                checkStartup(workload, cluster, findings);
            }
            cluster.resources("Service").forEach(service -> checkExposedListeners(workload, service, findings));
        }
    }

    /** Whether the pods need their own DNS names. A single pod does only if it advertises its DNS name. */
    private static boolean needsPodDnsNames(Workload workload) {
        return workload.replicas() > 1
                || workload.nodes().stream().anyMatch(node -> node.listeners("advertised.listeners").values().stream()
                        .anyMatch(address -> address.host().contains(".") && node.hosts.contains(address.host())));
    }

    private static void checkStartup(Workload workload, LintedCluster cluster, LintFindingCollector findings) {
        Yaml name = workload.spec().at("serviceName");
        List<Resource> services = cluster.resources("Service");
        Optional<Resource> service = cluster.resource("Service", name.textOr(""));
        if (name.isMissing() || (service.isEmpty() && !services.isEmpty())) {
            findings.error(
                    LintRule.K20,
                    workload.place(name),
                    name.isMissing()
                            ? workload.name() + " has no serviceName: its pods have no DNS names"
                            : "service " + name.textOr("") + " of " + workload.name()
                                    + " is missing: its pods have no DNS names",
                    name.isMissing()
                            ? "Add a headless Service, and name it in serviceName" + LintRemedies.RECREATE
                            : "Add a headless Service named " + name.textOr(""));
        }
        service.ifPresent(found -> checkHeadlessService(workload, found, findings));
        boolean startsInOrder = !workload.spec().at("podManagementPolicy").is("Parallel");
        if (startsInOrder && workload.replicas() > 1 && workload.hasControllers()) {
            reportStartupDeadlock(
                    workload,
                    findings,
                    workload.place(workload.spec()),
                    "pods of " + workload.name()
                            + " start one after another: the first never becomes ready, because it cannot form a"
                            + " quorum alone",
                    "Set podManagementPolicy: Parallel" + LintRemedies.RECREATE);
        }
    }

    private static void checkHeadlessService(Workload workload, Resource service, LintFindingCollector findings) {
        Yaml spec = service.document().at("spec");
        if (!spec.at("clusterIP").is("None")) {
            findings.error(
                    LintRule.K20,
                    service.place(spec),
                    "service " + service.name() + " of " + workload.name()
                            + " is not headless: the pods have no individual DNS names",
                    "Set clusterIP: None; an existing Service rejects this change, so recreate it once no client uses its IP address");
        } else if (!spec.at("publishNotReadyAddresses").isTrue()
                && workload.replicas() > 1
                && workload.hasControllers()) {
            reportStartupDeadlock(
                    workload,
                    findings,
                    service.place(spec),
                    "service " + service.name()
                            + " publishes only ready pods, but no pod is ready until they find each other: the"
                            + " cluster never starts",
                    "Set publishNotReadyAddresses: true");
        }
        if (!spec.at("selector").isMissing() && !workload.isSelectedBy(spec.at("selector"))) {
            findings.error(
                    LintRule.K20,
                    service.place(spec.at("selector")),
                    "service " + service.name() + " does not select the pods of " + workload.name()
                            + ": they have no DNS names",
                    "Use a selector that matches the pods' labels");
        }
    }

    private static void reportStartupDeadlock(
            Workload workload, LintFindingCollector findings, Place place, String breaks, String fix) {
        if (workload.isProbed()) {
            findings.error(LintRule.K20, place, breaks, fix);
        } else {
            findings.warning(LintRule.K20, place, breaks + ". That happens once you add a readiness probe", fix);
        }
    }

    private static void checkExposedListeners(Workload workload, Resource service, LintFindingCollector findings) {
        Yaml spec = service.document().at("spec");
        String type = spec.at("type").textOr("");
        boolean outside = type.equals("LoadBalancer") || type.equals("NodePort");
        if (!outside
                || !workload.isSelectedBy(spec.at("selector"))
                || workload.nodes().isEmpty()) {
            return;
        }
        KafkaNode node = workload.nodes().get(0);
        for (Yaml port : spec.at("ports").items()) {
            String target = containerPort(
                    workload, port.at("targetPort").textOr(port.at("port").textOr("")));
            node.listeners("listeners").forEach((name, address) -> {
                boolean controller = node.list("controller.listener.names").contains(name);
                if (address.port().equals(target) && (UNENCRYPTED.contains(node.protocol(name)) || controller)) {
                    reportExposedListener(
                            service,
                            port,
                            type,
                            name + (controller ? ", which is the controller listener" : ", unencrypted"),
                            findings);
                }
            });
        }
    }

    /** A NodePort is only a warning, because the machines are often behind a firewall that the files do not show. */
    private static void reportExposedListener(
            Resource service, Yaml port, String type, String listener, LintFindingCollector findings) {
        String breaks = "service " + service.name() + " (" + type + ") exposes listener "
                + listener.replaceFirst(",", " outside the cluster,");
        String fix = "For a new cluster, expose only listeners that use SSL or SASL_SSL" + LintRemedies.ADD_LISTENER;
        if (type.equals("NodePort")) {
            findings.warning(LintRule.K27, service.place(port), breaks, fix);
        } else {
            findings.error(LintRule.K27, service.place(port), breaks, fix);
        }
    }

    private static String containerPort(Workload workload, String target) {
        return workload.container().at("ports").items().stream()
                .filter(port -> port.at("name").is(target))
                .map(port -> port.at("containerPort").textOr(target))
                .findFirst()
                .orElse(target);
    }
}
