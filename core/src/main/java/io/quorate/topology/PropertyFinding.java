// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

/** A declared property that may not have the intended effect. */
record PropertyFinding(String reason, String remedy) implements NodeFinding {
    @Override
    public Severity severity() {
        return Severity.WARNING;
    }
}
