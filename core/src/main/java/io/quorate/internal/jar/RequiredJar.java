// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.jar;

import java.util.function.Supplier;

/** Jars of which an application's build may choose a version that is too old. Only the features that miss something fail. */
public enum RequiredJar {
    /** 2.14 lacks the limits on what a parser reads. */
    JACKSON("com.fasterxml.jackson.core:jackson-core", "2.15"),
    /** 1.5 lacks the upper limit of a backoff. */
    RESILIENCE4J("io.github.resilience4j:resilience4j-core", "1.6");

    private final String artifact;
    private final String minimum;

    RequiredJar(String artifact, String minimum) {
        this.artifact = artifact;
        this.minimum = minimum;
    }

    /**
     * Makes a call that older versions lack.
     *
     * @throws LinkageError names the minimum version; an exception would lose its message on its way out of a static initializer
     */
    public <T> T call(Supplier<T> call) {
        try {
            return call.get();
        } catch (IncompatibleClassChangeError | NoClassDefFoundError e) {
            throw new LinkageError(
                    "Unsupported " + artifact + ": the version on the class path is too old, and " + minimum
                            + " or later is required. Set its version in the build.",
                    e);
        }
    }
}
