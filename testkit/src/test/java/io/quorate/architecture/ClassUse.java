// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;

/**
 * That one class of Quorate names a class of another package. The uses come from {@code jdeps}, which reads the constant pools. ArchUnit reads
 * instructions, and so misses the use of a constant, whose value the compiler copies.
 *
 * @param user the full name of a top-level class
 * @param used the full name of a top-level class
 */
record ClassUse(String user, String used) {
    private static final String OURS = "io\\.quorate\\..*";
    /** A line of jdeps, without the names of nested classes. */
    private static final Pattern LINE = Pattern.compile("(?m)^ +([\\w.]+)\\S* +-> ([\\w.]+)");

    /** Returns what these classes use. Those from jars are left out, because they belong to other modules, which check themselves. */
    static List<ClassUse> by(Collection<JavaClass> all) {
        List<JavaClass> classes = all.stream()
                .filter(type -> sourceOf(type).getScheme().equals("file"))
                .toList();
        Set<String> names = classes.stream().map(JavaClass::getName).collect(Collectors.toSet());
        String classPath = classes.stream()
                .map(type -> rootOf(type).toString())
                .distinct()
                .collect(Collectors.joining(File.pathSeparator));
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        int status = ToolProvider.findFirst("jdeps")
                .orElseThrow()
                .run(writer, writer, "-verbose:class", "-include", OURS, "-e", OURS, "-cp", classPath);
        List<ClassUse> uses = LINE.matcher(output.toString())
                .results()
                .map(line -> new ClassUse(line.group(1), line.group(2)))
                .filter(use -> names.contains(use.user()))
                .distinct()
                .toList();
        if (status != 0 || uses.isEmpty()) {
            throw new IllegalStateException("jdeps found no uses in " + classPath + ": " + output);
        }
        return uses;
    }

    private static URI sourceOf(JavaClass type) {
        return type.getSource().orElseThrow().getUri();
    }

    private static Path rootOf(JavaClass type) {
        Path path = Path.of(sourceOf(type));
        for (int parts = type.getName().split("\\.", -1).length; parts > 0; parts--) {
            path = path.getParent();
        }
        return path;
    }

    String userPackage() {
        return user.substring(0, user.lastIndexOf('.'));
    }

    String usedPackage() {
        return used.substring(0, used.lastIndexOf('.'));
    }

    @Override
    public String toString() {
        return user + " uses " + used;
    }
}
