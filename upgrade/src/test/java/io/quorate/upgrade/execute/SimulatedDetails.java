// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.cluster.Observed;
import io.quorate.upgrade.internal.migration.MigrationAccess;
import io.quorate.upgrade.migration.plan.MigrationSurvey;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;

/** What the checks of a simulated migration read. Its controllers' client is never that of another cluster. */
record SimulatedDetails(Supplier<Optional<MigrationSurvey>> surveys, IntFunction<Map<String, String>> configs)
        implements MigrationAccess.Details {
    /** Shows nothing that a check could object to. */
    static final SimulatedDetails NONE = new SimulatedDetails(Optional::empty, node -> Map.of());

    @Override
    public Optional<MigrationSurvey> survey() {
        return surveys.get();
    }

    @Override
    public Optional<String> quorumMismatch() {
        return Optional.empty();
    }

    @Override
    public Observed<Map<String, String>> controllerConfig(int nodeId) {
        return Observed.present(configs.apply(nodeId));
    }

    @Override
    public Observed<Map<ConfigResource, Map<String, String>>> dynamicConfigs(Set<ConfigResource> resources) {
        return Observed.present(resources.stream()
                .collect(Collectors.toMap(
                        resource -> resource,
                        resource -> resource.isDefault()
                                ? Map.of()
                                : Map.of("retention.ms", "-1", "cleanup.policy", "compact,delete"))));
    }
}
