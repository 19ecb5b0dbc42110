// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.internal.text.Lines;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A root cause and its effects. For example, one failed broker causes under-replicated partitions and, with combined nodes, a degraded
 * quorum. The cause and the effects are findings, which are problems that a health check detected.
 *
 * @param finding the root cause
 * @param effects the resulting findings, which clear when the cause is fixed; usually empty
 */
public record HealthCause(HealthFinding finding, List<HealthFinding> effects) {
    private static final Comparator<HealthCause> WORST_FIRST =
            Comparator.comparing(HealthCause::status).reversed();

    /** Copies the effects. */
    public HealthCause {
        effects = List.copyOf(effects);
    }

    /** {@return the worst status of the finding and its effects} */
    public HealthStatus status() {
        return effects.stream().map(HealthFinding::status).reduce(finding.status(), HealthStatus::worse);
    }

    /** {@return the message of the finding, followed by the messages of any effects that are more severe than the finding} */
    public String message() {
        return Stream.concat(
                        Stream.of(finding),
                        effects.stream().filter(effect -> effect.severity().compareTo(finding.severity()) > 0))
                .map(HealthFinding::message)
                .collect(Collectors.joining(" "));
    }

    /** {@return human-readable text, with the remedy for the finding and for each effect that may need a separate remedy} */
    public String describe() {
        return finding.describe()
                + effects.stream()
                        .map(effect -> Lines.next("  resulting in " + effect.severity() + " " + effect.id() + ": "
                                        + effect.message())
                                + FindingPhrases.impact(effect, "    ")
                                + (needsItsOwnRemedy(effect) ? Lines.next("    remedy:    " + effect.remedy()) : ""))
                        .collect(Collectors.joining());
    }

    /**
     * Whether the remedy of the cause may not be enough for this effect: removing a lost broker does not remove its voter, a lost rack has
     * its own guide, and the reassignment that replaces a broker can be stuck.
     */
    private static boolean needsItsOwnRemedy(HealthFinding effect) {
        return effect instanceof QuorumFinding
                || effect instanceof RacksMissing
                || (effect instanceof PartitionFinding.UnderReplicated under
                        && under.behind().stream()
                                .anyMatch(broker -> broker.causes().contains(BehindBroker.Cause.REASSIGNMENT)));
    }

    /**
     * Groups each finding under the finding about missing brokers, silent brokers or failed log dirs that explains it. Every other finding
     * is a cause of its own. The worst cause comes first.
     */
    static List<HealthCause> groupByCause(List<HealthFinding> findings) {
        Map<HealthFinding, List<HealthFinding>> effects = new LinkedHashMap<>();
        Map<HealthFinding, Set<Integer>> causes = new LinkedHashMap<>();
        findings.forEach(finding -> {
            Set<Integer> gone = failedBrokers(finding);
            if (!gone.isEmpty()) {
                causes.put(finding, gone);
            }
        });
        Set<Integer> behind = findings.stream()
                .filter(PartitionFinding.UnderReplicated.class::isInstance)
                .flatMap(finding -> explainingNodes(finding, Set.of()).stream())
                .collect(Collectors.toSet());
        for (HealthFinding finding : findings) {
            Set<Integer> affected = causes.containsKey(finding) ? Set.of() : explainingNodes(finding, behind);
            Optional<HealthFinding> cause = causes.entrySet().stream()
                    .filter(entry -> !affected.isEmpty() && entry.getValue().containsAll(affected))
                    .map(Map.Entry::getKey)
                    .findFirst();
            List<HealthFinding> below = effects.computeIfAbsent(cause.orElse(finding), _ -> new ArrayList<>());
            if (cause.isPresent()) {
                below.add(finding);
            }
        }
        return effects.entrySet().stream()
                .map(entry -> new HealthCause(entry.getKey(), entry.getValue()))
                .sorted(WORST_FIRST)
                .toList();
    }

    /** The brokers that a finding says are gone, or have lost a disk. */
    private static Set<Integer> failedBrokers(HealthFinding finding) {
        Set<Integer> gone = new HashSet<>();
        if (finding instanceof BrokerFinding.BrokersMissing missing) {
            missing.brokers().forEach(broker -> gone.add(broker.nodeId()));
        } else if (finding instanceof BrokerFinding.BrokersSilent silent) {
            gone.addAll(silent.brokers());
        } else if (finding instanceof LogDirFinding.Failed failed) {
            failed.logDirs().forEach(place -> gone.add(place.nodeId()));
        }
        return gone;
    }

    /** Returns the nodes whose failure would explain a finding. The finding is an effect of a cause that covers all of these nodes. */
    private static Set<Integer> explainingNodes(HealthFinding finding, Set<Integer> behind) {
        Set<Integer> affected = new HashSet<>();
        if (finding instanceof QuorumFinding.Degraded degraded
                && degraded.replaced().isEmpty()) {
            affected.addAll(degraded.behind());
        } else if (finding instanceof RacksMissing racks) {
            affected.addAll(racks.brokers());
        } else if (finding instanceof PartitionFinding.UnderReplicated under) {
            under.behind().forEach(broker -> affected.add(broker.nodeId()));
        } else if (finding instanceof PartitionFinding.AtMinIsr || finding instanceof PartitionFinding.UnderMinIsr) {
            affected.addAll(behind);
        }
        return affected;
    }
}
