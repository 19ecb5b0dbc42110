// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

/**
 * A warning that a declared property or super user may not have the intended effect, from {@link TopologyChecks} or
 * {@link GeneratedDefaults}.
 */
record PropertyFinding(String message, String remedy) implements NodeFinding {
    @Override
    public Severity severity() {
        return Severity.WARNING;
    }
}
