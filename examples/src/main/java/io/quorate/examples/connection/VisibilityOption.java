// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.connection;

import io.quorate.Quorate;
import org.apache.kafka.clients.admin.Admin;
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

    /**
     * Returns a builder that has the acknowledgement if it was given.
     *
     * @param admin the client
     * @return the builder
     */
    public Quorate.Builder quorate(Admin admin) {
        return assumed ? Quorate.builder(admin).assumeAllTopicsVisible() : Quorate.builder(admin);
    }
}
