// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.container;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The settings for running containers that do not depend on the cluster's nodes or layout. */
public record ContainerSettings(
        ContainerImage image,
        List<String> jvmArguments,
        int logDirs,
        @Nullable Path directory,
        Duration startTimeout) {
    public ContainerSettings {
        jvmArguments = List.copyOf(jvmArguments);
    }
}
