// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.jar;

/**
 * The jars that only some features need. Such a feature calls {@link #require} first, so that the user is told which dependency to add
 * instead of getting a {@code NoClassDefFoundError}.
 */
public enum OptionalJar {
    /** Reads and writes YAML. */
    SNAKEYAML_ENGINE("org.snakeyaml:snakeyaml-engine", "org.snakeyaml.engine.v2.api.LoadSettings");

    private final String artifact;
    private final String probeClassName;

    OptionalJar(String artifact, String probeClassName) {
        this.artifact = artifact;
        this.probeClassName = probeClassName;
    }

    /**
     * Checks that the jar is on the class path. The caller's own class must not refer to the jar, or the JVM may fail before this check.
     *
     * @param messageStart the start of the error message, such as "Cannot write the policy file"
     * @throws IllegalStateException if the jar is missing; the message names it
     */
    public void require(String messageStart) {
        try {
            Class<?> probe = Class.forName(probeClassName, false, OptionalJar.class.getClassLoader());
            // Our module-info can require only one name, and the module of snakeyaml-engine 2 has another than that of
            // 3.
            OptionalJar.class.getModule().addReads(probe.getModule());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(
                    messageStart + ": " + artifact + " is not on the class path. Add it to your dependencies.", e);
        }
    }
}
