// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Manages a cache directory for files that are slow to create. The directory may be deleted at any time; its contents
 * are recreated.
 *
 * <p>The system property {@value #PROPERTY} sets the location. The default is {@code $XDG_CACHE_HOME/quorate}, or {@code ~/.cache/quorate}
 * if that environment variable is not set.
 */
public final class QuorateCache {
    /** The system property that names the directory. */
    public static final String PROPERTY = "quorate.cache";

    private final Path root;

    private QuorateCache(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    /** {@return the current user's cache} The class description explains how its location is chosen. */
    public static QuorateCache ofUser() {
        return new QuorateCache(locate(System::getProperty, System::getenv));
    }

    /**
     * Returns a cache in a directory of the caller's choice.
     *
     * @param root the directory; created when first needed
     * @return the cache
     */
    public static QuorateCache in(Path root) {
        return new QuorateCache(root);
    }

    static Path locate(UnaryOperator<@Nullable String> property, UnaryOperator<@Nullable String> environment) {
        String explicit = property.apply(PROPERTY);
        if (explicit != null && !explicit.isBlank()) {
            return Path.of(explicit);
        }
        String xdg = environment.apply("XDG_CACHE_HOME");
        if (xdg != null && Path.of(xdg).isAbsolute()) {
            return Path.of(xdg, "quorate");
        }
        String home = property.apply("user.home");
        return Path.of(home == null ? "." : home, ".cache", "quorate");
    }

    /**
     * Returns a directory of the cache, created if it is missing.
     *
     * @param name the name of the subdirectory
     * @return the directory
     * @throws UncheckedIOException if it cannot be created
     */
    public Path directory(String name) {
        try {
            return Files.createDirectories(root.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "Cannot create " + root.resolve(name) + ". Set a writable directory with -D" + PROPERTY + "=...",
                    e);
        }
    }

    /**
     * Writes a file so that a reader sees either all of it or nothing, even when several processes write it at once.
     *
     * @param file the file
     * @param content the bytes to write
     * @throws UncheckedIOException if it cannot be written
     */
    public static void write(Path file, byte[] content) {
        try {
            Path directory = Files.createDirectories(file.toAbsolutePath().getParent());
            Path draft = Files.createTempFile(directory, file.getFileName().toString(), ".draft");
            Files.write(draft, content);
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write " + file, e);
        }
    }

    @Override
    public String toString() {
        return root.toString();
    }
}
