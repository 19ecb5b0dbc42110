// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.internal.jar.OptionalJar;
import io.quorate.policy.ClusterPolicy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads and writes a cluster policy as YAML. The policy declares topics, ACLs, quotas and users. The format is that of
 * {@link TopicPolicyFile}, with additional sections:
 *
 * <pre>{@code
 * owns: [shop.*]                           # the topic, group and user names that this file manages
 * topics:
 *   - {name: shop.orders, partitions: 12}
 * access:
 *   - user: shop                           # or principal: "User:CN=shop,O=Shops"
 *     read: [shop.*, payments]             # a prefix ends with *
 *     write: [shop.orders]
 *     groups: [shop]
 * quotas:
 *   - {user: shop, producerByteRate: 10485760}
 * users: [shop]                            # SCRAM users; passwords are not stored here
 * }</pre>
 *
 * <p>Several files can form one policy, for example with one file for each team. A file owns the names that match its {@code owns} list.
 * Each resource name can be owned by at most one file. Only that file may configure the resource.
 *
 * <p>Needs {@code org.snakeyaml:snakeyaml-engine}, which is an optional dependency.
 *
 * <p>The following values are probably mistakes, because they can never match a client or a resource. They are refused unless the top-level
 * key {@code verbatim} lists them:
 *
 * <ul>
 *   <li>a host that is not an IP address in the form that brokers print. For example, {@code localhost}, {@code 10.0.0.*} and {@code ::1}
 *       are all refused
 *   <li>the host {@code 0.0.0.0}, which is not a wildcard
 *   <li>a principal type that is misspelled or repeated ({@code User:User:shop}), or a certificate subject with spaces after its commas
 *   <li>a comma-separated string ({@code a, b}) or a boolean ({@code write: false}) where a list of names is expected
 *   <li>a wildcard anywhere but at the end of a resource name
 *   <li>a glob pattern as the value of the key {@code matching}, which expects a regular expression
 *   <li>a quota entity whose name is a wildcard or the word {@code default} (write {@code <default>} instead)
 *   <li>{@code <default>} in the {@code access} section (write {@code "*"} instead)
 *   <li>a name that contains an unresolved template placeholder or an invisible character
 *   <li>a DENY that has no effect, because brokers never check the denied operation on the ACL's resource type
 * </ul>
 *
 * <p>{@code hosts: []}, {@code deny: []} and {@code cluster: false} are always refused. If a policy that was exported from a cluster
 * contains values from the list above, the written file lists them under {@code verbatim}.
 *
 * <p>If the cluster has no API for ACLs, quotas or users, only a file that declares them fails. A file that declares only topics and owns
 * nothing reads no ACLs.
 *
 * <p>A report remarks on ALLOW ACLs that are not the file's to remove: those on {@code *} or a shorter prefix that also open owned names,
 * those of {@code User:*} on {@code *} or on a resource that the file grants, and those of an owned user on resources that no file owns.
 * Such an ACL fails only the file that owns its name.
 */
public final class ClusterPolicyFile {
    private ClusterPolicyFile() {}

    /**
     * Reads and merges one or more policy files.
     *
     * @param files the files, in UTF-8 or UTF-16
     * @return the merged policy
     * @throws TopicPolicyFileException if a file is unreadable or invalid, or two files overlap; the message lists every problem with its
     *     line
     * @throws IllegalArgumentException if {@code files} is empty
     * @throws IllegalStateException if {@code snakeyaml-engine} is not on the class path
     */
    public static ClusterPolicy read(List<Path> files) {
        return PolicyFileMerge.merge(
                files.stream().map(TopicPolicyFile::readAll).toList());
    }

    /**
     * Parses a YAML string.
     *
     * @param text the YAML text
     * @param name the source name to use in error messages
     * @return the policy
     * @throws TopicPolicyFileException if the text is not a valid policy; the message lists every problem with its line
     * @throws IllegalStateException if {@code snakeyaml-engine} is not on the class path
     */
    public static ClusterPolicy parse(String text, String name) {
        return TopicPolicyFile.parseAll(text, name).policy();
    }

    /**
     * Formats a policy as YAML that {@link #parse} reads back as an equal policy.
     *
     * @param policy the policy to write
     * @return YAML
     * @throws IllegalStateException if {@code snakeyaml-engine} is not on the class path
     */
    public static String format(ClusterPolicy policy) {
        OptionalJar.SNAKEYAML_ENGINE.require("Cannot write the policy file");
        return PolicyWriter.write(policy);
    }

    /**
     * Writes a policy to a file, which is replaced if it exists.
     *
     * @param policy the policy to write
     * @param file the destination, written in UTF-8
     * @throws UncheckedIOException if the file cannot be written
     * @throws IllegalStateException if {@code snakeyaml-engine} is not on the class path
     */
    public static void write(ClusterPolicy policy, Path file) {
        try {
            Files.writeString(file, format(policy));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write " + file, e);
        }
    }
}
