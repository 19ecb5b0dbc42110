// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.deploy.lint.LintFinding.Place;
import io.quorate.internal.config.Redaction;
import io.quorate.internal.file.PropertiesEntry;
import io.quorate.internal.file.TextFile;
import io.quorate.internal.jar.OptionalJar;
import io.quorate.internal.yaml.YamlLoader;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Function;

/**
 * Checks Compose files, Kubernetes manifests, Strimzi resources, {@code server.properties} and {@code .env} files, and
 * reports what will break at run time (rules {@link LintRule#K01} to {@link LintRule#K34}).
 *
 * <ol>
 *   <li>A Compose file is checked together with its override file, and all Kubernetes manifests are checked together. Each properties file
 *       describes one node, which is assumed to have a machine to itself. Files that list the same voters or the same ZooKeeper ensemble
 *       form one cluster.
 *   <li>Each Kafka service or pod is checked as one node. The node has the properties that its image derives from variables or reads from a
 *       mounted file.
 *   <li>Values that are not in the files (secrets, shell variables, files that were not passed) are unknown, and are never
 *       reported as errors.
 *   <li>Any input that may define a Kafka node but could not be interpreted is listed in {@link LintReport#unreadable()}, and
 *       {@link LintReport#isClean()} then returns {@code false}.
 * </ol>
 *
 * <p>A Compose file may define several clusters, so the linter groups its Kafka services by the controllers or the ZooKeeper ensemble that
 * they use. Because a mistake in a voter list can make one cluster look like several, the linter treats the groups as separate clusters
 * only if:
 *
 * <ul>
 *   <li>each group includes a controller or uses ZooKeeper;
 *   <li>each KRaft node lists its voters or its controller bootstrap servers; and
 *   <li>either each group has its own cluster id, or every node sets {@code offsets.topic.replication.factor} and each group has enough
 *       brokers for its configured replication factors and min ISR.
 * </ul>
 *
 * <p>Otherwise, the linter checks all Kafka services in the file as one cluster, and reports the resulting conflicts, such as different
 * voter lists, as errors.
 *
 * <p>The linter reports a problem with ports or node placement only if the files prove the mistake. For example, {@link LintRule#K05}
 * reports a voter whose port is missing from its Kubernetes Service only if the Service is defined in the files and is not headless. If the
 * voter list in a properties file has several voters on the same host, {@link LintRule#K08} reports only a warning, because that layout is
 * usual for development.
 *
 * <p>{@link LintRule#K09} reports a listener that is advertised as {@code localhost} on a port that Compose does not publish. This check
 * applies only if Compose publishes the port of at least one listener in the cluster, and the affected broker has no other listener that is
 * reachable from the host. The check is skipped if the broker uses host networking, if its ports come from variables, or if another service
 * publishes the port.
 *
 * <p>A container counts as Kafka if it has variables such as {@code KAFKA_PROCESS_ROLES}, or a known image: Apache's, Confluent's,
 * Bitnami's, Strimzi's, Debezium's, Ubuntu's, {@code wurstmeister/kafka} or {@code fast-data-dev}. An unknown image is accepted if its
 * command starts Kafka from a properties file that was read. Redpanda is not read. A Compose file includes what it {@code extends}, and its
 * {@code .env}. A name such as {@code env_file: kafka.env} is resolved beside the file that refers to it. A file elsewhere is used only if
 * no other has that suffix, and it is not beside another Compose file.
 *
 * <ul>
 *   <li>K02: the kubelet expands only {@code $(NAME)} in {@code env}. {@code $HOSTNAME}, {@code $(hostname -f)} and arithmetic need a
 *       shell, so export such a value in a start script. {@code $(NAME)} is unknown if an {@code envFrom} source that was not read may
 *       define it.
 *   <li>K17 and K18: each log dir and {@code metadata.log.dir} must be on a mount that the next container finds again. An anonymous Compose
 *       volume is not, and a claim counts only if Kafka's container mounts it. A Deployment passes only with one replica, the strategy
 *       {@code Recreate} and a named claim.
 *   <li>K33 applies only to the official ZooKeeper image, Confluent's and Bitnami's, and not to a service with its own command,
 *       {@code env_file} or mounted configuration.
 *   <li>A lone properties file is not checked for missing keys, because {@code --override} can add any of them. A number is out of range
 *       only if every Kafka release refuses it, so {@code log.segment.bytes=1024} passes.
 *   <li>The linter misses an inter-broker listener that is not advertised, and mistakes in a dedicated controller's
 *       {@code advertised.listeners}.
 * </ul>
 */
public final class ManifestLint {
    private static final List<Rules> RULES = List.of(
            new NodeIdentityRules(),
            new ClusterIdRules(),
            new VoterListRules(),
            new VoterServices(),
            new ControllerRules(),
            new VoterMachines(),
            new AddressSyntaxRules(),
            new ListenerLint(),
            new PublishedPorts(),
            new ContradictionRules(),
            new DurabilityRules(),
            new InternalTopicRules(),
            new RackRules(),
            new KeyRules(),
            new ImageRules(),
            new SecretRules(),
            new ControllerAccessRules(),
            new PodRules(),
            new ProbeRules(),
            new MemoryRules(),
            new StorageRules(),
            new KubernetesServiceRules(),
            new BudgetRules(),
            new ComposeRules(),
            new ZooKeepers(),
            new StrimziRules());

    private ManifestLint() {}

    /**
     * Checks the texts of deployment files, as {@link #lintBytes} checks files that are saved in UTF-8. So a property with a character
     * outside ASCII gets a warning.
     *
     * @param files all files of one cluster, or of several
     * @return the report, even if some files cannot be read
     * @throws IllegalStateException if a file is YAML or JSON, and the optional {@code snakeyaml-engine} is not on the class path
     */
    public static LintReport lint(List<ManifestFile> files) {
        Map<String, byte[]> saved = new LinkedHashMap<>();
        files.forEach(file -> saved.put(file.name(), file.content().getBytes(UTF_8)));
        return lintBytes(saved);
    }

    /**
     * Checks deployment files as they are saved. Each is decoded as the program that loads it decodes it: properties as ISO-8859-1, YAML
     * and JSON as UTF-8 or UTF-16, and variables as UTF-8.
     *
     * @param files the bytes of each file, by a name such as {@link ManifestFile} takes
     * @return the report, even if some files cannot be decoded or read
     * @throws IllegalStateException if a file is YAML or JSON, and the optional {@code snakeyaml-engine} is not on the class path
     */
    public static LintReport lintBytes(Map<String, byte[]> files) {
        Manifests found = new Manifests();
        Map<String, List<LintedSetting>> texts = new LinkedHashMap<>();
        Map<String, List<Yaml>> documents = new LinkedHashMap<>();
        files.forEach((name, bytes) -> {
            Function<Integer, Place> places = line -> new Place(name, line);
            try {
                switch (ManifestFormat.of(name)) {
                    case YAML -> {
                        OptionalJar.SNAKEYAML_ENGINE.require("Cannot check " + name);
                        documents.put(name, YamlReader.read(name, requireWithinLimits(YamlLoader.decode(bytes))));
                    }
                    case PROPERTIES ->
                        texts.put(
                                name,
                                SettingsFileParser.read(
                                        requireWithinLimits(PropertiesEntry.decode(bytes)), places, found));
                    case ENV ->
                        texts.put(
                                name,
                                SettingsFileParser.readEnvFile(requireWithinLimits(TextFile.decode(bytes)), places));
                    case UNKNOWN ->
                        throw new UnreadableFile(
                                1, "unknown file type: expected .yaml, .yml, .json, .properties or .env");
                }
            } catch (CharacterCodingException _) {
                found.reportNotRead(places.apply(1), TextFile.NOT_UTF_8);
            } catch (UnreadableFile e) {
                found.reportNotRead(places.apply(e.line()), e.reason());
            }
        });
        try {
            new ManifestReader(found, texts, documents).read();
        } catch (ExpansionLimit.TooLarge e) {
            found.reportNotRead(e.place(), String.valueOf(e.getMessage()));
            return new LintReport(List.of(), List.copyOf(found.notRead), List.of(), List.of());
        }
        List<LintFinding> findings = new ArrayList<>(found.readerFindings);
        for (LintedCluster cluster : Clusters.of(found)) {
            LintFindingCollector sink = new LintFindingCollector(cluster.nodes());
            RULES.forEach(rules -> rules.check(cluster, sink));
            findings.addAll(sink.all());
        }
        findings.addAll(checkTopicsWithoutCluster(found));
        return new LintReport(
                findings.stream()
                        .map(ManifestLint::withoutSecrets)
                        .distinct()
                        .sorted(Comparator.comparing(
                                        (LintFinding finding) -> finding.place().file())
                                .thenComparingInt(finding -> finding.place().line())
                                .thenComparing(LintFinding::rule))
                        .toList(),
                List.copyOf(found.notRead),
                found.nodes.stream()
                        .map(KafkaNode::describe)
                        .map(Redaction::hideEmbeddedSecrets)
                        .toList(),
                List.copyOf(found.unknown));
    }

    /** Checks Strimzi topics whose cluster is not among the files, and records that their number of brokers is unknown. */
    private static List<LintFinding> checkTopicsWithoutCluster(Manifests found) {
        LintFindingCollector sink = new LintFindingCollector(List.of());
        for (Manifests.Resource topic : StrimziReader.resources(found, "KafkaTopic")) {
            String cluster = StrimziReader.clusterOf(topic);
            if (found.nodes.stream().noneMatch(node -> node.cluster.equals(cluster))) {
                found.unknown.add("the number of brokers for topic " + topic.name() + ": Kafka \"" + cluster
                        + "\" is not among the files");
                StrimziRules.checkTopic(topic, OptionalInt.empty(), sink);
            }
        }
        return sink.all();
    }

    private static String requireWithinLimits(String text) {
        return UnreadableFile.ifRefused(1, () -> TextFile.requireWithinLimits(text));
    }

    /** Many rules quote a value that they cannot understand, which is just when a secret may have slipped into it. */
    private static LintFinding withoutSecrets(LintFinding finding) {
        return new LintFinding(
                finding.rule(),
                finding.severity(),
                finding.place(),
                Redaction.hideEmbeddedSecrets(finding.breaks()),
                Redaction.hideEmbeddedSecrets(finding.remedy()));
    }
}
