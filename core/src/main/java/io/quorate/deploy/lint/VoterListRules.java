// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.config.VoterEntry;
import io.quorate.internal.config.WrittenAddress;
import io.quorate.internal.text.Hosts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checks the voter list and the controller bootstrap servers against the controllers in the files: K05 to K07, and K28 for a voter's host
 * in Compose.
 */
final class VoterListRules implements Rules {
    static final String BOOTSTRAP = "controller.quorum.bootstrap.servers";

    /** The controllers by id, and the ids of those that count themselves as voters. */
    private record Controllers(Map<String, KafkaNode> byId, Set<String> voting) {
        /** Empty unless the files hold all of them, each with an id of its own. */
        static Optional<Controllers> of(LintedCluster cluster) {
            Map<String, KafkaNode> byId = new TreeMap<>();
            cluster.controllers()
                    .forEach(each -> each.value("node.id")
                            .filter(VoterListRules::isNumber)
                            .ifPresent(id -> byId.put(id, each)));
            Set<String> voting = byId.entrySet().stream()
                    .filter(each -> listsItselfAsVoter(each.getValue(), each.getKey()))
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toSet());
            return cluster.isWhole() && byId.size() == cluster.controllers().size()
                    ? Optional.of(new Controllers(byId, voting))
                    : Optional.empty();
        }
    }

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        Optional<Controllers> controllers = Controllers.of(cluster);
        for (KafkaNode node : cluster.nodes()) {
            if (node.isSet(Voters.KEY)) {
                checkVoterList(node, cluster, controllers, findings);
            }
            checkBootstrapServers(node, findings);
        }
    }

    /** Reports malformed voters, and returns whether all entries are well-formed and free of variables. */
    private static boolean checkVoterSyntax(KafkaNode node, LintFindingCollector findings) {
        boolean all = true;
        for (String text : node.list(Voters.KEY)) {
            VoterEntry entry = VoterEntry.parse(text);
            // The host is left out, because older releases skip the characters in it that newer ones refuse.
            WrittenAddress portOnly = new WrittenAddress("", entry.address().port());
            boolean isRefused = AddressSyntaxRules.literalValue(node, Voters.KEY)
                            .isPresent()
                    && new VoterEntry(text, entry.id(), portOnly).refusal().isPresent();
            if (!text.contains("$") && (isRefused || !Voters.hasAllParts(entry))) {
                findings.error(
                        LintRule.K05,
                        node,
                        Voters.KEY,
                        "\"" + text + "\" in " + Voters.KEY + " is not id@host:port: Kafka does not start",
                        "Use id@host:port for each controller");
                all = false;
            }
            all &= !text.contains("$");
        }
        return all;
    }

    private static void checkVoterList(
            KafkaNode node, LintedCluster cluster, Optional<Controllers> known, LintFindingCollector findings) {
        boolean complete = checkVoterSyntax(node, findings);
        List<VoterEntry> voters = Voters.of(node);
        Set<String> ids = voters.stream().map(VoterEntry::id).collect(Collectors.toCollection(TreeSet::new));
        // Kafka takes broker.id if there is no node.id.
        String idKey = !node.isSet("node.id") && node.getsAsWritten("broker.id") ? "broker.id" : "node.id";
        Optional<String> own = node.value(idKey).filter(VoterListRules::isNumber);
        if (!complete || voters.isEmpty()) {
            return;
        }
        if (node.isController() && own.isPresent() && !ids.contains(own.get())) {
            findings.error(
                    LintRule.K05,
                    node.placeOf(Voters.KEY),
                    "controller " + own.get() + " is not among the voters " + ids + ": it does not start",
                    "For a new cluster, list all controllers, with their node.id" + LintRemedies.KEEP_VOTERS);
        }
        if (known.isEmpty()) {
            // If all controllers are known, K31 or the comparison below reports such a broker.
            own.filter(ids::contains).ifPresent(id -> checkVoterIsController(node, idKey, id, findings));
            return;
        }
        Map<String, KafkaNode> controllers = known.get().byId();
        boolean listsNonController = !controllers.keySet().containsAll(ids);
        boolean omitsController = !ids.containsAll(controllers.keySet());
        boolean omitsVotingController = !ids.containsAll(known.get().voting());
        // On a controller, a list that omits only controllers that do not list themselves is not reported.
        if (listsNonController || omitsVotingController || (omitsController && !node.isController())) {
            findings.error(
                    LintRule.K05,
                    node,
                    Voters.KEY,
                    Voters.KEY + " lists " + ids + ", but the controllers are " + controllers.keySet()
                            + ": unlisted controllers never vote, or no majority can form",
                    "For a new cluster, list exactly the controllers, the same on every node"
                            + LintRemedies.KEEP_VOTERS);
            return;
        }
        if (podsHaveDnsNames(cluster)) {
            voters.forEach(voter -> checkVoterAddress(node, voter, cluster, controllers, findings));
        }
    }

    private static void checkVoterIsController(KafkaNode node, String idKey, String id, LintFindingCollector findings) {
        if (node.list("process.roles").equals(List.of("broker"))
                && node.getsAsWritten("process.roles", idKey, Voters.KEY)
                && !node.mayTakeIdFromCommand()) {
            findings.error(
                    LintRule.K05,
                    node.placeOf(idKey),
                    "broker " + id + " is among the voters, but is no controller: it does not start",
                    "For a new broker, use an id that no controller has; an existing node must keep its id, so add"
                            + " controller to process.roles if it is one of the current voters, and otherwise list only those");
        }
    }

    /** Whether the controller is in its own voter list. One that is missing from its list does not start, which is reported separately. */
    private static boolean listsItselfAsVoter(KafkaNode controller, String id) {
        return Voters.of(controller).stream().anyMatch(voter -> voter.id().equals(id));
    }

    /**
     * Whether each workload's {@code serviceName} exists, or the files hold no Services at all. Without that Service, pods have no DNS
     * names, which {@link KubernetesServiceRules} reports (K20).
     */
    private static boolean podsHaveDnsNames(LintedCluster cluster) {
        return cluster.resources("Service").isEmpty()
                || cluster.workloads().stream()
                        .map(workload -> workload.spec().at("serviceName").textOr(""))
                        .allMatch(
                                service -> cluster.resource("Service", service).isPresent());
    }

    private static boolean isNumber(String text) {
        return text.matches("\\d{1,9}");
    }

    private static void checkVoterAddress(
            KafkaNode node,
            VoterEntry voter,
            LintedCluster cluster,
            Map<String, KafkaNode> controllers,
            LintFindingCollector findings) {
        KafkaNode controller = controllers.get(voter.id());
        if (controller == null) {
            return;
        }
        List<String> ports = controller.list("controller.listener.names").stream()
                .map(name -> controller.listeners("listeners").get(name))
                .flatMap(address -> Optional.ofNullable(address).stream())
                .map(WrittenAddress::port)
                .toList();
        String port = voter.address().port();
        if (!ports.isEmpty() && !ports.contains(port)) {
            findings.error(
                    LintRule.K05,
                    node,
                    Voters.KEY,
                    "voter " + voter.id() + " is listed with port " + port + ", but " + controller.name
                            + " has its controller listener on " + String.join(" and ", ports),
                    "Use the port of the controller listener");
        }
        boolean aloneWithItself = cluster.nodes().size() == 1 && Hosts.isLoopback(voter.host());
        boolean compose = controller.origin == KafkaNode.Origin.COMPOSE;
        boolean mayBeOtherMachine =
                compose && !Hosts.isLoopback(voter.host()) && LintedCluster.mayBeOtherMachine(node, voter.host());
        if (aloneWithItself || controller.isReachedAt(voter.host()) || mayBeOtherMachine) {
            return;
        }
        Optional<Manifests.Resource> service = VoterServices.leadingOnlyTo(controller, voter.host(), node, cluster);
        if (service.isPresent()) {
            VoterServices.checkReadiness(controller, service.get(), findings);
            return;
        }
        findings.error(
                compose ? LintRule.K28 : LintRule.K05,
                node,
                Voters.KEY,
                "voter " + voter.id() + " is listed with host " + voter.host() + ", but " + controller.name
                        + " is known as " + String.join(", ", controller.hosts) + ": other nodes cannot reach it",
                compose ? "Use the name of the service" : "Use <pod>.<headless service>");
    }

    private static void checkBootstrapServers(KafkaNode node, LintFindingCollector findings) {
        if (!node.isSet(BOOTSTRAP)) {
            return;
        }
        if (node.isSet(Voters.KEY)) {
            findings.warning(
                    LintRule.K07,
                    node,
                    BOOTSTRAP,
                    Voters.KEY + " and " + BOOTSTRAP
                            + " are both set: the quorum is static, so no controller can be added later",
                    "For a new cluster, set only one of them; an existing one needs " + Voters.KEY
                            + " until kraft.version is 1 (docs/one-to-three.md#if-your-quorum-is-static)");
        } else if (node.isController() && node.stockEntryPoint && node.image.facts.isTrue("static")) {
            findings.error(
                    LintRule.K06,
                    node,
                    BOOTSTRAP,
                    "the image formats without --standalone or --initial-controllers, which a controller with "
                            + BOOTSTRAP + " needs: it does not start",
                    "Set " + Voters.KEY + ", or format the storage in a separate step");
        }
    }
}
