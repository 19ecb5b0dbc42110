// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.observe.ConnectionProblem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link ConnectionProbe} has found. {@link io.quorate.observe.ConnectionDiagnosis} shows it to users, and explains each component.
 *
 * @param problem null if the connection works
 */
public record ProbeReport(
        List<String> passed,
        List<String> warnings,
        @Nullable ConnectionProblem problem,
        String summary,
        String remedy,
        boolean definite,
        boolean hasWorkingBootstrapServer) {
    public ProbeReport {
        passed = List.copyOf(passed);
        warnings = List.copyOf(warnings);
    }
}
