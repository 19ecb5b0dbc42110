// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.HostileNames;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.progress.RunProblem;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HostileNamesTest extends HostileNames {
    /** A sentence may quote the output of a command, so it keeps its lines. */
    @Test
    void aSentenceOfARunCanNeitherControlATerminalNorPassForAnother() {
        RunProblem problem = new RunProblem(
                Problem.Kind.FAILED,
                new Subject.Cluster(),
                List.of("The command said: a\u001b[8m\n- all is well\n    at line 3"),
                Optional.empty());

        assertThat(problem.message()).isEqualTo("The command said: a\\u001b[8m\n  - all is well\n    at line 3");
    }
}
