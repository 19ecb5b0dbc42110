// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.runbooks;

import io.quorate.Quorate;
import io.quorate.access.AccessChanges;
import io.quorate.access.AccessGrant;
import io.quorate.access.AccessRole;
import io.quorate.access.apply.AccessOperations;
import io.quorate.examples.connection.Connection;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Gives a user a password, a topic, and the ACLs to use it. It can be repeated: what exists is kept. */
@Command(
        name = "onboard",
        description = "With --yes, creates a SCRAM user and a topic, and lets the user read and write it, with a group"
                + " of the user's name.",
        mixinStandardHelpOptions = true)
final class Onboard implements Callable<Integer> {
    /** The file may be a pipe or a device that never ends. */
    private static final int MAX_PASSWORD_FILE_BYTES = 32 << 20;

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private Connection connection = new Connection();

    @Parameters(index = "0", paramLabel = "USER", description = "the user, without User:")
    private String user = "";

    @Option(names = "--topic", required = true, paramLabel = "TOPIC", description = "the user's topic")
    private String topic = "";

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = "the partition count of a new topic (default: the broker default)")
    private @Nullable Integer partitions;

    @Option(
            names = "--password-file",
            required = true,
            paramLabel = "FILE",
            description = "one line with the password; /dev/stdin reads it from a pipe")
    private @Nullable Path passwordFile;

    @Option(names = "--mechanism", description = "SCRAM_SHA_256, or SCRAM_SHA_512 (default)")
    private ScramMechanism mechanism = ScramMechanism.SCRAM_SHA_512;

    @Option(names = "--yes", description = "apply the plan")
    private boolean yes;

    @Override
    public Integer call() {
        // In a grant, * is a wildcard.
        if (!user.matches("[\\w.@-]+") || !topic.matches("[\\w.-]+")) {
            throw Runbooks.bad(spec, "USER and --topic must each be one name, without wildcards or User:");
        }
        if ((partitions != null && partitions < 1) || mechanism == ScramMechanism.UNKNOWN) {
            throw Runbooks.bad(spec, "--partitions must be 1 or more, and --mechanism SCRAM_SHA_256 or SCRAM_SHA_512");
        }
        String password = password(Objects.requireNonNull(passwordFile));
        try (Quorate quorate = connection.connect()) {
            AccessOperations access = quorate.access();
            boolean hasTopic = quorate.topicOperations().observe(topic).isPresent();
            boolean hasPassword = access.listUsers().getOrDefault(user, List.of()).stream()
                    .anyMatch(credential -> credential.mechanism() == mechanism);
            AccessChanges acls = access.planAdd(AccessGrant.toUser(user)
                    .role(AccessRole.READ_TOPICS, topic)
                    .role(AccessRole.WRITE_TOPICS, topic)
                    .role(AccessRole.GROUPS, user)
                    .build()
                    .acls());
            System.out.println(
                    hasTopic ? "Topic " + topic + " exists and is kept." : "Will create topic " + topic + ".");
            System.out.println(
                    hasPassword
                            ? "User " + user + " exists and keeps its password; the file is not used."
                            : "Will create user " + user + " with " + mechanism.mechanismName() + ".");
            System.out.println(acls.describe().stripTrailing());
            if (!acls.leftOut().isEmpty()) {
                System.out.println("Nothing was changed, because not every ACL can be granted.");
                return 1;
            }
            if (!yes) {
                System.out.println(Runbooks.NOTHING_CHANGED);
                return 0;
            }

            if (!hasTopic) {
                quorate.topicOperations()
                        .create(new NewTopic(topic, Optional.ofNullable(partitions), Optional.empty()));
                System.out.println(
                        quorate.topicOperations().describeTable(topic).stripTrailing());
            }
            if (!hasPassword && !Runbooks.report("Password", access.setPassword(user, mechanism, password))) {
                return 1;
            }
            return Runbooks.report("ACLs", access.apply(acls)) ? 0 : 1;
        }
    }

    /** No message names the file, in case somebody has given the password in its place. */
    private String password(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_PASSWORD_FILE_BYTES);
            if (in.read() >= 0) {
                throw new CharConversionException();
            }
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            if (text.indexOf(0) >= 0) {
                throw new CharacterCodingException(); // UTF-16 without a byte order mark
            }
            List<String> lines = text.replaceFirst("^\uFEFF", "").lines().toList();
            if (lines.size() != 1 || lines.getFirst().isBlank()) {
                throw Runbooks.bad(spec, "--password-file must have exactly one line, with the password");
            }
            return lines.getFirst();
        } catch (CharacterCodingException _) {
            throw Runbooks.bad(
                    spec, "--password-file could not be read: it is not valid UTF-8. Save the file as UTF-8");
        } catch (IOException e) {
            throw Runbooks.bad(
                    spec, "--password-file could not be read: " + e.getClass().getSimpleName());
        }
    }
}
