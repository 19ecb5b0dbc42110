// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.internal.StaticCalls;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A Java agent that refuses Kafka clients with an unknown bootstrap address, and lets producers hang. It takes over two static calls
 * of kafka-clients by changing their owner in the constant pool, and talks to the check through files. It uses only the JDK and
 * {@link StaticCalls}.
 */
public final class ClientAgent implements ClassFileTransformer {
    /** The file with the addresses that clients may use, one on each line. */
    public static final String ALLOWED = "allowed";

    /** The file to which the agent adds {@link #ADDRESS}, {@link #PRODUCER} and {@link #HANG} lines. */
    public static final String NOTES = "notes";

    public static final String ADDRESS = "address ";
    public static final String PRODUCER = "producer";

    /** The file that makes producers hang, and the note that one does. */
    public static final String HANG = "hang";

    private static final Pattern HOST_AND_PORT = Pattern.compile("(?:.*://)?\\[?(.*?)]?:(\\d{1,9})");
    private static final Set<String> NOTED = ConcurrentHashMap.newKeySet();
    private static volatile String directory = "";
    private static volatile List<String> allowed = List.of();

    private ClientAgent() {}

    public static void premain(String files, Instrumentation instrumentation) throws IOException {
        directory = files;
        allowed = Files.readAllLines(Path.of(files, ALLOWED));
        instrumentation.addTransformer(new ClientAgent());
    }

    /** Replaces {@code Utils.getPort}, which a client calls for each bootstrap address before it looks the host up. */
    public static @Nullable Integer getPort(String address) {
        Matcher parts = HOST_AND_PORT.matcher(address);
        if (!parts.matches()) {
            return null;
        }
        note(ADDRESS + address);
        if (!allowed.contains(normalize(address))) {
            throw new IllegalStateException(
                    "The delivery check refuses " + address + ", which is not the test cluster.");
        }
        return Integer.valueOf(parts.group(2));
    }

    /** Replaces {@code Math.min}, which a producer's network thread calls before it sends batches. Only SIGKILL ends a hang. */
    public static long min(long one, long other) {
        note(PRODUCER);
        if (new File(directory, HANG).exists()) {
            note(HANG);
            new Semaphore(0).acquireUninterruptibly();
        }
        return Math.min(one, other);
    }

    /** Gives the spellings of an address one form, without a DNS lookup. */
    public static String normalize(String address) {
        Matcher parts = HOST_AND_PORT.matcher(address.strip().toLowerCase(Locale.ROOT));
        return parts.matches()
                ? parts.group(1).replaceFirst("^(127\\.0\\.0\\.1|::1)$", "localhost") + ":" + parts.group(2)
                : address;
    }

    private static void note(String line) {
        if (NOTED.add(line)) {
            // Unlike a channel, this stream works on a thread that has been interrupted.
            try (OutputStream notes = new FileOutputStream(new File(directory, NOTES), true)) {
                notes.write((line + "\n").getBytes(UTF_8));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public byte @Nullable [] transform(
            ClassLoader loader, @Nullable String name, Class<?> redefined, ProtectionDomain domain, byte[] classFile) {
        // A shaded client has another prefix.
        boolean isSender = name != null && name.endsWith("kafka/clients/producer/internals/Sender");
        if (!isSender && (name == null || !name.endsWith("kafka/clients/ClientUtils"))) {
            return null;
        }
        try {
            // The redirected call must reach this very class, which holds the agent's state. Null leaves the class file
            // unchanged.
            return Class.forName(ClientAgent.class.getName(), false, loader).equals(ClientAgent.class)
                    ? StaticCalls.redirect(
                            classFile,
                            isSender ? "min(JJ)J" : "getPort(Ljava/lang/String;)Ljava/lang/Integer;",
                            ClientAgent.class)
                    : null;
        } catch (ClassNotFoundException | IOException e) {
            // The class stays as it is, and without notes the report says what was not tested.
            return null;
        }
    }
}
