// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.connection;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;

/** The file to which {@code backup} and {@code export-topics} write a partial result, so that it does not replace a complete one. */
public final class PartialOutput {
    private PartialOutput() {}

    /**
     * Returns the file for a partial result. A new one is created with the mode of the complete file, which may be private.
     *
     * @param complete the existing file that {@code --out} names
     * @return its name with {@code .partial} appended, so that a pattern such as {@code *.yaml} does not match it
     * @throws IOException if the file cannot be created
     */
    public static Path prepareBeside(Path complete) throws IOException {
        Path partial = pathBeside(complete);
        if (Files.notExists(partial) && Files.getFileAttributeView(complete, PosixFileAttributeView.class) != null) {
            Set<PosixFilePermission> mode = new HashSet<>(Files.getPosixFilePermissions(complete));
            mode.add(PosixFilePermission.OWNER_WRITE);
            Files.createFile(partial, PosixFilePermissions.asFileAttribute(mode));
        }
        return partial;
    }

    /**
     * {@return the file that {@link #prepareBeside} would return, without creating it}
     *
     * @param complete the file that {@code --out} names
     */
    public static Path pathBeside(Path complete) {
        return complete.resolveSibling(complete.getFileName() + ".partial");
    }
}
