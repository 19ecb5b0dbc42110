// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Whether the heap fits into the memory of the container: K30. */
final class MemoryRules implements Rules {
    private static final Pattern HEAP = Pattern.compile("-Xmx(\\d{1,9})([kKmMgG])");
    private static final Pattern QUANTITY = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,3})?)\\s*([kmgt]?)(i?)b?");
    private static final int MOST_HEAP_PERCENT = 75;
    /** What kafka-server-start sets if nobody does. */
    private static final long DEFAULT_HEAP = 1L << 30;

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        for (Workload workload : cluster.workloads()) {
            Yaml resources = workload.container().at("resources");
            if (resources.at("requests").entries().isEmpty()
                    && resources.at("limits").entries().isEmpty()) {
                findings.warning(
                        LintRule.K30,
                        workload.place(resources.isMissing() ? workload.container() : resources),
                        "pods of " + workload.name() + " request no memory: they are the first to be evicted",
                        "Set requests for memory and CPU");
            }
            workload.nodes().stream()
                    .findFirst()
                    .ifPresent(node -> checkHeap(node, resources.at("limits", "memory"), true, findings));
        }
        for (KafkaNode node : cluster.composeNodes()) {
            Yaml limit = node.service.at("mem_limit");
            checkHeap(
                    node,
                    limit.isMissing() ? node.service.at("deploy", "resources", "limits", "memory") : limit,
                    false,
                    findings);
        }
    }

    private static void checkHeap(
            KafkaNode node, Yaml limit, boolean usesKubernetesUnits, LintFindingCollector findings) {
        Optional<Long> memory = quantity(limit.textOr(""), usesKubernetesUnits);
        LintedSetting options = node.variables.get("KAFKA_HEAP_OPTS");
        if (memory.isEmpty() || (options != null && options.value().isEmpty()) || !node.isComplete) {
            return;
        }
        Optional<Long> configuredHeap = options == null
                ? Optional.empty()
                : parseMaxHeap(options.value().orElse(""));
        long heap = configuredHeap.orElse(DEFAULT_HEAP);
        if (options != null && configuredHeap.isEmpty()) {
            return; // a percentage, for example
        }
        String what = (configuredHeap.isPresent() ? "the heap is " : "KAFKA_HEAP_OPTS is not set, so the heap is ")
                + (heap >> 20) + " MiB";
        String fix = "Give the heap a quarter to a half of the memory";
        if (heap >= memory.get()) {
            findings.error(
                    LintRule.K30,
                    node,
                    limit.place(),
                    what + ", and the memory limit is " + (memory.get() >> 20)
                            + " MiB: the container is killed as soon as the heap fills",
                    fix);
        } else if (heap * 100 >= memory.get() * MOST_HEAP_PERCENT) {
            findings.warning(
                    LintRule.K30,
                    node,
                    limit.place(),
                    what + ", " + heap * 100 / memory.get()
                            + " % of the memory limit: the container may be killed, and no memory is left for the"
                            + " page cache",
                    fix);
        }
    }

    private static Optional<Long> parseMaxHeap(String options) {
        Matcher matcher = HEAP.matcher(options);
        return matcher.find()
                ? Optional.of(Long.parseLong(matcher.group(1)) << shift(matcher.group(2)))
                : Optional.empty();
    }

    private static int shift(String unit) {
        return switch (unit.toLowerCase(Locale.ROOT)) {
            case "k" -> 10;
            case "m" -> 20;
            case "g" -> 30;
            case "t" -> 40;
            default -> 0;
        };
    }

    /** Parses a memory size into bytes. Without an {@code i}, Kubernetes units are powers of 1000; Compose units are powers of 1024. */
    private static Optional<Long> quantity(String text, boolean usesKubernetesUnits) {
        Matcher matcher = QUANTITY.matcher(text.strip().toLowerCase(Locale.ROOT));
        // In Kubernetes, a lower-case m means thousandths, not megabytes.
        if (!matcher.matches() || (usesKubernetesUnits && text.strip().endsWith("m"))) {
            return Optional.empty();
        }
        int shift = shift(matcher.group(2));
        boolean decimal = usesKubernetesUnits && matcher.group(3).isEmpty();
        double unit = decimal ? Math.pow(1_000, shift / 10.0) : Math.pow(2, shift);
        return Optional.of((long) (Double.parseDouble(matcher.group(1)) * unit));
    }
}
