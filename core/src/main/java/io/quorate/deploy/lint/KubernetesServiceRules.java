// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import io.quorate.deploy.lint.Manifests.Resource;
import io.quorate.internal.config.WrittenAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that Kubernetes Services let the pods find each other at startup (K20), and expose no listener that is unprotected (K27) or
 * advertised under a name that only pods resolve (K09).
 */
final class KubernetesServiceRules implements Rules {
    private static final List<String> UNENCRYPTED = List.of("PLAINTEXT", "SASL_PLAINTEXT");

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        for (Workload workload : cluster.workloads()) {
            if (workload.kind().equals("StatefulSet") && needsPodDnsNames(workload)) {
                checkStartup(workload, cluster, findings);
            }
            cluster.resources("Service").forEach(service -> checkExposedListeners(workload, service, findings));
            workload.nodes().stream()
                    .filter(node -> node.isBroker() && !node.isEditedByScript)
                    .forEach(node -> checkNamesForOutsideClients(workload, node, cluster, findings));
        }
    }

    /** Whether the pods need their own DNS names. A single pod does only if it advertises its DNS name. */
    private static boolean needsPodDnsNames(Workload workload) {
        return workload.replicas() > 1
                || workload.nodes().stream()
                        .anyMatch(node -> node.listeners("advertised.listeners").values().stream()
                                .anyMatch(address ->
                                        address.host().contains(".") && node.hosts.contains(address.host())));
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

    private static boolean isExposedBy(Workload workload, Resource service) {
        Yaml spec = service.document().at("spec");
        return (spec.at("type").is("LoadBalancer") || spec.at("type").is("NodePort"))
                && workload.isSelectedBy(spec.at("selector"));
    }

    /**
     * Warns if every exposed listener is advertised under an inner name. With one that works from outside, the others are for pods. It is
     * no error, because outside clients may resolve the name by a hosts file or a DNS server that the files do not show.
     */
    private static void checkNamesForOutsideClients(
            Workload workload, KafkaNode node, LintedCluster cluster, LintFindingCollector findings) {
        List<String> ports = cluster.resources("Service").stream()
                .filter(service -> isExposedBy(workload, service))
                .flatMap(service -> service.document().at("spec", "ports").items().stream())
                .map(port -> containerPort(workload, port))
                .toList();
        Map<String, WrittenAddress> advertised = node.listeners("advertised.listeners");
        Map<String, WrittenAddress> bound = node.isSet("listeners") ? node.listeners("listeners") : advertised;
        List<String> exposed = advertised.keySet().stream()
                .filter(name -> !node.list("controller.listener.names").contains(name))
                .filter(name -> bound.containsKey(name)
                        && ports.contains(bound.get(name).port()))
                .toList();
        advertised.keySet().retainAll(exposed);
        if (advertised.values().stream().allMatch(address -> isInnerName(address.host(), node, cluster))) {
            exposed.forEach(name -> findings.warning(
                    LintRule.K09,
                    node,
                    "advertised.listeners",
                    "a Service exposes listener " + name + " outside Kubernetes, but it is advertised under a name that"
                            + " resolves only inside: outside clients connect, and then cannot produce or consume",
                    "Add a listener for outside clients, advertise it with an address and port that they can reach, and"
                            + " point the Service's outside port at it"));
        }
    }

    private static boolean isInnerName(String host, KafkaNode node, LintedCluster cluster) {
        return node.hosts.contains(host)
                || host.matches(".*\\.svc(\\.cluster\\.local\\.?)?")
                || cluster.resources("Service").stream()
                        .anyMatch(service -> host.equals(service.name())
                                || host.equals(service.name() + "."
                                        + service.document()
                                                .at("metadata", "namespace")
                                                .textOr("default")));
    }

    private static void checkExposedListeners(Workload workload, Resource service, LintFindingCollector findings) {
        Yaml spec = service.document().at("spec");
        String type = spec.at("type").textOr("");
        if (!isExposedBy(workload, service) || workload.nodes().isEmpty()) {
            return;
        }
        KafkaNode node = workload.nodes().getFirst();
        for (Yaml port : spec.at("ports").items()) {
            String target = containerPort(workload, port);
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

    private static String containerPort(Workload workload, Yaml servicePort) {
        String target =
                servicePort.at("targetPort").textOr(servicePort.at("port").textOr(""));
        return workload.container().at("ports").items().stream()
                .filter(port -> port.at("name").is(target))
                .map(port -> port.at("containerPort").textOr(target))
                .findFirst()
                .orElse(target);
    }
}
