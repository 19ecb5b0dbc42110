// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.texts;

import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/** The types, members and settings that there are in our modules, in Kafka's client and on its brokers. */
final class KnownNames {
    private static final Path ROOT = Path.of("..");
    private static final List<String> MODULES = List.of("core", "core/spring", "reassignment", "upgrade", "testkit");
    private static final Path OF_BROKERS =
            ROOT.resolve("core/src/main/resources/io/quorate/internal/config/broker-keys.txt");
    private static final Pattern DASH = Pattern.compile("-([a-z])");

    private final List<ClassFile> ours = new ArrayList<>();
    private final Map<String, ClassFile> byName = new HashMap<>();
    private final Map<String, List<ClassFile>> bySimpleName = new HashMap<>();
    private final Set<String> members = new HashSet<>();
    private final NavigableSet<String> literals = new TreeSet<>();

    static KnownNames read() throws IOException, URISyntaxException {
        KnownNames known = new KnownNames();
        for (String module : MODULES) {
            Path classes = ROOT.resolve(module).resolve("target/classes");
            if (Files.isDirectory(classes)) {
                known.readOurs(classes);
            }
        }
        known.readJar(Path.of(
                Admin.class.getProtectionDomain().getCodeSource().getLocation().toURI()));
        Files.readAllLines(OF_BROKERS).forEach(line -> known.literals.add(line.split(" ", 2)[0]));
        return known;
    }

    private void readOurs(Path classes) throws IOException {
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.toList()) {
                if (file.toString().endsWith(".class")) {
                    ClassFile read = ClassFile.read(Files.readAllBytes(file));
                    ours.add(read);
                    add(read);
                } else if (file.toString().endsWith(".csv")) {
                    // The tables of releases have notes and remedies.
                    List<String> rows = Files.readAllLines(file);
                    ours.add(new ClassFile(file.toString(), List.of(), Set.of(), rows));
                    rows.forEach(row -> literals.add(row.split(",", 2)[0]));
                }
            }
        }
    }

    private void readJar(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            for (JarEntry entry : file.stream()
                    .filter(any -> any.getName().startsWith("org/apache/kafka")
                            && any.getName().endsWith(".class"))
                    .toList()) {
                try (InputStream in = file.getInputStream(entry)) {
                    add(ClassFile.read(in.readAllBytes()));
                }
            }
        }
    }

    private void add(ClassFile read) {
        byName.put(read.name(), read);
        bySimpleName.computeIfAbsent(read.simpleName(), _ -> new ArrayList<>()).add(read);
        members.addAll(read.members());
        literals.addAll(read.literals());
    }

    /** The classes of our modules. */
    List<ClassFile> ours() {
        return ours;
    }

    boolean isType(String simpleName) {
        return bySimpleName.containsKey(simpleName);
    }

    /** Whether any type has such a field or method. */
    boolean isMember(String member) {
        return members.contains(member);
    }

    /** Whether a type of that name declares or inherits a member, or has a type of that name in it. */
    boolean isMember(String type, String member) {
        return bySimpleName.getOrDefault(type, List.of()).stream().anyMatch(one -> has(one, member));
    }

    private boolean has(ClassFile type, String member) {
        return type.members().contains(member)
                || byName.containsKey(type.name() + "$" + member)
                || type.parents().stream().map(byName::get).anyMatch(parent -> parent != null && has(parent, member));
    }

    /** Whether Kafka or the product reads a setting of that name, or settings that begin with it. */
    boolean isSetting(String name) {
        String next = literals.ceiling(name + ".");
        return literals.contains(name) || (next != null && next.startsWith(name + ".")) || isOfSpring(name);
    }

    /** Spring binds {@code quorate.startup.new-topics} to a member {@code newTopics}. */
    private boolean isOfSpring(String name) {
        String last = name.substring(name.lastIndexOf('.') + 1);
        return name.startsWith("quorate.")
                && members.contains(
                        DASH.matcher(last).replaceAll(letter -> letter.group(1).toUpperCase(Locale.ROOT)));
    }
}
