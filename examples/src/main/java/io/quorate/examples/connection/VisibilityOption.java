// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.connection;

import io.quorate.Quorate;
import io.quorate.QuorateConnector;
import picocli.CommandLine.Option;

/** The option of commands that rely on a complete topic list. */
public final class VisibilityOption {
    @Option(
            names = "--assume-all-topics-visible",
            description =
                    "if it cannot be checked, assume that the principal may describe every topic (assumeAllTopicsVisible())")
    private boolean assumed;

    /** Creates the option; picocli sets it. */
    public VisibilityOption() {}

    /** {@return whether the option was given} */
    public boolean isAssumed() {
        return assumed;
    }

    /** {@return a connector that assumes all topics to be visible if the option was given} */
    public QuorateConnector connector() {
        return assumed ? Quorate.connector().assumeAllTopicsVisible() : Quorate.connector();
    }
}
