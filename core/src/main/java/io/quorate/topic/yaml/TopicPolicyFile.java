// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.internal.file.TextFile;
import io.quorate.internal.jar.OptionalJar;
import io.quorate.internal.yaml.YamlLoader;
import io.quorate.topic.TopicPolicies;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads and writes {@link TopicPolicies} as a YAML file:
 *
 * <pre>{@code
 * clusterId: 5L6g3nShT-eMCtK--X86sw        # optional
 * rules:                                   # optional; or "rules: highly-available"
 *   minReplicationFactor: 3
 *   minInSyncReplicas: 2
 *   uncleanLeaderElection: false
 *   racksSpanned: true
 *   namePattern: "[a-z.]+"
 *   partitions: 1..100
 * defaults:                                # optional; for topics that do not say otherwise
 *   compression: zstd
 * topics:
 *   - name: orders                         # or matching: "orders\\..*"
 *     partitions: 12                       # or 12..24
 *     replicationFactor: 3
 *     minInSyncReplicas: 2
 *     retention: 7d                        # or forever
 *     cleanupPolicy: delete
 *     keyed: true
 *     owner: team-orders
 *     configs:
 *       segment.bytes: 100 MB
 * }</pre>
 *
 * <p>{@code topics} may also be a mapping from topic name to entry: {@code orders: {partitions: 12}}. If an entry has its own {@code name}
 * or {@code matching}, the outer key ({@code orders}) is only a label. A file may have several documents, anchors and merge keys; keys that
 * begin with {@code x-} can be used to define anchors. Each document has its own {@code defaults}. A duration such as {@code 6M} is
 * refused, because it could mean months or minutes. The jar contains a JSON Schema for editors at
 * {@code io/quorate/topic/yaml/topics.schema.json}.
 *
 * <p>A key without a value, as a template may leave it, is refused where it would change the meaning. For example, a blank {@code
 * cleanupPolicy:} would create a topic that never deletes records. Remove the key to get the default, or write {@code '[]'} if you mean
 * an empty policy. A quoted {@code ''} is an empty policy too, because exports contain it, so the plan warns of it. Other blank text
 * configs are left for the brokers to judge.
 *
 * <p>This class also reads topic declarations in other formats: Strimzi's {@code KafkaTopic} resources, and literal {@code kafka-topics
 * --create} commands in a shell script, a Kubernetes Job or a Compose file. Nothing is executed; a command that only a shell could evaluate
 * is reported as an error. Helm templates must be rendered before they can be read. Files written for topicctl, Jikkou, kafka-gitops or
 * Terraform are recognised, but cannot be read.
 *
 * <p>A policy file may also have sections that declare who may access the topics. This class only validates those sections; use
 * {@link ClusterPolicyFile} to read them.
 *
 * <p>Needs {@code org.snakeyaml:snakeyaml-engine}, which is an optional dependency.
 *
 * <p>A {@code KafkaTopic} may be a YAML document or an item of a Kubernetes {@code List}. This class reads its {@code partitions},
 * {@code replicas} and {@code config}, and takes the topic name from {@code spec.topicName}, or else from {@code metadata.name}. This class
 * skips Kafka's internal topics, and resources of other kinds, including {@code KafkaUser}. Values are converted in the same way as by
 * {@code kubectl}. For example, Helm may render a number as {@code 8.64e+07}, which is read as 86400000 unless it is in quotes.
 *
 * <p>A Strimzi file is refused if its topics belong to more than one cluster, or if {@code partitions}, {@code replicas}, {@code config} or
 * {@code topicName} is outside {@code spec}. A file is also refused if an annotation makes Strimzi ignore one of its resources
 * ({@code strimzi.io/managed: "false"}, {@code strimzi.io/pause-reconciliation: "true"}).
 *
 * <p>In both Strimzi resources and scripts, a topic that is declared without a replication factor gets the cluster's default. If a resource
 * or script gives no partition count, Quorate never creates the topic. If that topic already exists, it is still checked against its
 * declaration.
 *
 * <p>A shell script or Windows batch file is read as text, up to 2 MiB, including commands wrapped in {@code docker exec}, {@code sh -c} or
 * {@code ssh}. Files that it calls are not followed, and all its commands are assumed to target one cluster. Variables are allowed in the
 * path to {@code kafka-topics} and in the values of {@code --bootstrap-server}, {@code --command-config} and {@code --zookeeper}. A script
 * is refused if it has:
 *
 * <ul>
 *   <li>a variable or substitution in a topic's name or settings, or in place of whole options ({@code $OPTS}) or a whole topic command
 *   <li>a topic command that is run through {@code xargs}
 *   <li>a {@code --create} that depends on an {@code if}, a {@code case} or a shell test, or is in a function that is never called directly
 *   <li>a {@code --create} that an earlier {@code exit}, {@code return} or {@code goto} can skip
 *   <li>a {@code --create} that is passed to another program or function, unless that is a known wrapper such as {@code sudo}
 *   <li>one of these commands, wherever it appears, even in the value of a variable or in the body of a function: a topic command with
 *       {@code --replica-assignment} or {@code --alter}; a {@code kafka-configs --alter} command for a topic; or a {@code --delete} of a
 *       topic that the script has already created
 *   <li>{@code rpk topic create}, {@code confluent kafka topic create} or {@code KAFKA_CREATE_TOPICS}
 * </ul>
 *
 * <p>Despite these rules, a script may contain wait and retry loops, and may exit on an error or for {@code --help}. A {@code --create} may
 * also depend on a test of whether the broker is up or the topic exists. The test may be inside a shell function that checks other things
 * too. This class does not evaluate these tests, loop conditions, {@code break} or {@code continue}. The policies can therefore include
 * topics that the script would not create when it runs. Look for such topics when you review the first plan made from a script.
 */
public final class TopicPolicyFile {
    /** A file of 10,000 topics has about 2 MB. */
    private static final int MAX_FILE_SIZE = 32 << 20;

    private TopicPolicyFile() {}

    /**
     * Reads a file.
     *
     * @param file the file, in UTF-8 or UTF-16
     * @return the policies
     * @throws TopicPolicyFileException if the file cannot be read or is invalid; the message lists every problem with its line
     * @throws IllegalStateException if {@code snakeyaml-engine} is not on the class path
     */
    public static TopicPolicies read(Path file) {
        return readAll(file).topics();
    }

    static PolicyFileMerge.ParsedFile readAll(Path file) {
        try {
            byte[] bytes = TextFile.readBytes(file);
            OptionalJar.SNAKEYAML_ENGINE.require("Cannot read " + file);
            return parseAll(YamlLoader.decode(bytes), file.toString());
        } catch (IOException e) {
            throw new TopicPolicyFileException(
                    file.toString(), List.of(file + ": " + TextFile.describeReadFailure(e)), e);
        }
    }

    /**
     * Parses a YAML string.
     *
     * @param text the YAML text
     * @param name the source name to use in error messages
     * @return the policies
     * @throws TopicPolicyFileException if the text is invalid; the message lists every problem with its line
     * @throws IllegalStateException if {@code snakeyaml-engine} is not on the class path
     */
    public static TopicPolicies parse(String text, String name) {
        return parseAll(text, name).topics();
    }

    static PolicyFileMerge.ParsedFile parseAll(String text, String name) {
        OptionalJar.SNAKEYAML_ENGINE.require("Cannot read " + name);
        DeclarationReader values = new DeclarationReader();
        return PolicyReader.readAll(name, text, PolicyDocuments.documents(text, name, MAX_FILE_SIZE, values), values);
    }

    /**
     * Formats policies as YAML that {@link #parse} reads back as equal policies. Of several {@linkplain TopicPolicies#ruleSets() rule sets},
     * it writes the one that implies the others, so a merge is read back as equivalent policies, but not as equal ones.
     *
     * @param policies the policies to write
     * @return YAML
     * @throws IllegalArgumentException if the policies {@linkplain TopicPolicies#hasMultipleOwners() have multiple owners}, or if no rule
     *     set implies the others
     * @throws IllegalStateException if {@code snakeyaml-engine} is not on the class path
     */
    public static String format(TopicPolicies policies) {
        OptionalJar.SNAKEYAML_ENGINE.require("Cannot write topic policies");
        return PolicyWriter.write(policies);
    }

    /**
     * Writes policies to a file, which is replaced if it exists.
     *
     * @param policies the policies to write
     * @param file the destination, written in UTF-8
     * @throws UncheckedIOException if the file cannot be written
     * @throws IllegalStateException if {@code snakeyaml-engine} is not on the class path
     */
    public static void write(TopicPolicies policies, Path file) {
        try {
            Files.writeString(file, format(policies));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write " + file, e);
        }
    }
}
