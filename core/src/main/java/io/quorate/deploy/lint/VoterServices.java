// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.Manifests.Resource;
import io.quorate.internal.config.VoterEntry;
import java.util.List;
import java.util.Optional;

/** A voter that is addressed through a Service: K05 and K20. */
final class VoterServices implements Rules {
    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        for (KafkaNode node : cluster.nodes()) {
            node.workload.ifPresent(workload -> Voters.of(node).stream()
                    .filter(voter -> !isResolvedInPod(voter.host(), node, workload))
                    .forEach(voter -> check(node, voter, servicesForHost(voter.host(), workload, cluster), findings)));
        }
    }

    /** Several Services of one name are a base and its patches, or environments: one that may have the port is enough. */
    private static void check(
            KafkaNode node, VoterEntry voter, List<Resource> services, LintFindingCollector findings) {
        String port = voter.address().port();
        if (!services.isEmpty() && services.stream().allMatch(service -> lacksPort(service, port))) {
            String service = services.getFirst().name();
            findings.error(
                    LintRule.K05,
                    node,
                    Voters.KEY,
                    "voter " + voter.id() + " is at " + voter.address() + ", but Service " + service + " has no port "
                            + port + ": no broker can register with the controller",
                    "Add port " + port + " to Service " + service + ", or use a headless Service");
        }
    }

    /** The Service that a host name means to a node, if it selects the controller's pod and no other node. */
    static Optional<Resource> leadingOnlyTo(KafkaNode controller, String host, KafkaNode from, LintedCluster cluster) {
        return from.workload.stream()
                .flatMap(workload -> servicesForHost(host, workload, cluster).stream())
                .filter(service -> cluster.workloads().stream()
                        .filter(workload ->
                                workload.isSelectedBy(service.document().at("spec", "selector")))
                        .map(Workload::nodes)
                        .toList()
                        .equals(List.of(List.of(controller))))
                .findFirst();
    }

    /** A broker serves clients only after it has reached the controller, even the one in its own process. */
    static void checkReadiness(KafkaNode controller, Resource service, LintFindingCollector findings) {
        Yaml spec = service.document().at("spec");
        if (controller.isBroker()
                && controller.workload.stream().anyMatch(Workload::isProbed)
                && !spec.at("publishNotReadyAddresses").isTrue()) {
            findings.warning(
                    LintRule.K20,
                    service.place(spec),
                    "service " + service.name() + " publishes only ready pods, but " + controller.name
                            + " reaches its own controller through it: a probe that checks the broker never succeeds",
                    "Set publishNotReadyAddresses: true");
        }
    }

    private static boolean isResolvedInPod(String host, KafkaNode node, Workload workload) {
        return node.hosts.contains(host)
                || workload.pod().at("hostname").is(host)
                || workload.pod().at("hostAliases").items().stream()
                        .flatMap(alias -> alias.at("hostnames").items().stream())
                        .anyMatch(name -> name.is(host));
    }

    /**
     * Returns the Services that a host name refers to from a workload. It may be {@code service}, {@code service.namespace} or
     * {@code service.namespace.svc...}. The form {@code pod.service} does not match, even if a Service is named after the pod.
     */
    private static List<Resource> servicesForHost(String host, Workload from, LintedCluster cluster) {
        String[] labels = host.split("\\.", -1);
        boolean isQualified = labels.length > 2 && labels[2].equals("svc");
        String own = from.document().at("metadata", "namespace").textOr("");
        String wanted = labels.length > 1 ? labels[1] : own;
        return cluster.resources("Service").stream()
                .filter(service -> service.name().equals(labels[0]))
                .filter(service -> {
                    String namespace =
                            service.document().at("metadata", "namespace").textOr("");
                    // Without a namespace in the files, a qualified name may be that of another Service.
                    return labels.length == 1
                            ? namespace.equals(wanted) || namespace.isEmpty() || wanted.isEmpty()
                            : (labels.length == 2 || isQualified)
                                    && (namespace.equals(wanted)
                                            || (isQualified
                                                    && namespace.isEmpty()
                                                    && from.isSelectedBy(
                                                            service.document().at("spec", "selector"))));
                })
                .toList();
    }

    /**
     * Whether the Service is known not to forward the port. A headless or ExternalName Service resolves to its target, so any port works.
     */
    private static boolean lacksPort(Resource service, String port) {
        Yaml spec = service.document().at("spec");
        List<Yaml> ports = spec.at("ports").items();
        return !spec.at("clusterIP").is("None")
                && !spec.at("clusterIPs").words().contains("None")
                && !spec.at("type").is("ExternalName")
                && !ports.isEmpty()
                && ports.stream()
                        .map(each -> each.at("port"))
                        .allMatch(each -> each.number().isPresent() && !each.is(port));
    }
}
