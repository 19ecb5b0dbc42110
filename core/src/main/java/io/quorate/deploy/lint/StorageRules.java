// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that each log dir and the metadata log are on persistent storage that no other node uses: K17, K18, and K28 for a Compose service
 * without a volume.
 */
final class StorageRules implements Rules {
    private static final String DIRS = "log.dirs";
    private static final String METADATA_DIR = "metadata.log.dir";
    private static final String DEFAULT_LOG_DIR = "/tmp/kafka-logs";
    private static final String HOST = "$HOSTNAME";

    @Override
    public void check(LintedCluster cluster, LintFindingCollector findings) {
        Map<String, String> owners = new HashMap<>();
        for (KafkaNode node : cluster.nodes()) {
            if (node.origin == KafkaNode.Origin.STRIMZI) {
                continue;
            }
            List<Mount> mounts = Mount.of(node);
            boolean hasStorageMount = hasStorageMount(node);
            if (node.origin == KafkaNode.Origin.COMPOSE && !hasStorageMount) {
                reportNoVolume(node, findings);
            }
            for (String dir : logDirs(node)) {
                checkLogDir(node, dir, mounts, hasStorageMount, findings);
            }
            separateMetadataLogDir(node).ifPresent(dir -> checkMetadataLogDir(node, dir, mounts, findings));
            for (String dir : dirsWithState(node)) {
                innermostMount(dir, mounts).ifPresent(mount -> checkSharedVolume(node, dir, mount, owners, findings));
            }
        }
        cluster.workloads().forEach(workload -> checkWorkloadVolumes(workload, findings));
    }

    /** Whether the node mounts anything that may be meant for records. If so, K17 judges each log dir by its mount. */
    private static boolean hasStorageMount(KafkaNode node) {
        return Mount.of(node).stream()
                .anyMatch(mount -> mount.kind() == Mount.Kind.TEMPORARY
                        || mount.isForRecords()
                        || logDirs(node).stream().anyMatch(mount::containsDir));
    }

    private static List<String> logDirs(KafkaNode node) {
        for (String key : List.of(DIRS, "log.dir")) {
            if (node.isSet(key)) {
                return node.list(key); // none if the value is unknown
            }
        }
        return node.isComplete ? List.of(DEFAULT_LOG_DIR) : List.of();
    }

    /** Returns the directory of a KRaft node's metadata log, if it is known and is none of the log dirs. */
    private static Optional<String> separateMetadataLogDir(KafkaNode node) {
        return node.value(METADATA_DIR)
                .map(String::strip)
                .filter(dir -> dir.startsWith("/")
                        && !node.usesZooKeeper()
                        && !logDirs(node).contains(dir));
    }

    private static List<String> dirsWithState(KafkaNode node) {
        return Stream.concat(logDirs(node).stream(), separateMetadataLogDir(node).stream())
                .toList();
    }

    /**
     * The fix never merges the directory into a log dir, because each has a {@code meta.properties} with an id of its own. Nor does it put
     * one inside a log dir, where a broker refuses any directory that is not a partition's.
     */
    private static void checkMetadataLogDir(
            KafkaNode node, String dir, List<Mount> mounts, LintFindingCollector findings) {
        String location = "the metadata log is in " + dir;
        if (node.origin == KafkaNode.Origin.FILE) {
            if (isTemporary(dir)) {
                findings.error(
                        LintRule.K17,
                        node,
                        METADATA_DIR,
                        location + ", which many systems clear at boot",
                        LintRemedies.afterMove("set " + METADATA_DIR + " to a persistent directory of its own"));
            }
            return;
        }
        Optional<Mount> mount = innermostMount(dir, mounts);
        boolean isKept = mount.filter(found -> found.isPersistent() && !isHiddenByImageVolume(node, dir, found))
                .isPresent();
        boolean mayBeMountedByVariable =
                mounts.stream().anyMatch(each -> each.path().contains("$"));
        if (!isKept && !mayBeMountedByVariable) {
            String fix =
                    "put " + METADATA_DIR + " on a persistent volume that Kafka's user can write, outside log.dirs";
            boolean endsWithProcess =
                    mount.filter(found -> found.kind() == Mount.Kind.TEMPORARY).isPresent();
            findings.error(
                    LintRule.K17,
                    node,
                    METADATA_DIR,
                    location + ", which is on no persistent volume: it is lost with the "
                            + (isPod(node) ? "pod" : "container"),
                    endsWithProcess ? LintRemedies.afterDrain(fix) : withDataMoveAdvice(node, fix));
        }
    }

    private static boolean hasDefaultDir(KafkaNode node) {
        LintedSetting setting = node.settings.get(DIRS);
        return setting == null ? !node.isSet("log.dir") : setting.ofImage();
    }

    private static String describeLocation(KafkaNode node, String dir) {
        return (hasDefaultDir(node) && node.hasAllVariables ? DIRS + " is not set, so " : "") + "records are in " + dir;
    }

    /** Adds finding K17. It is only a warning if variables that were not read may move the default log dir onto an existing volume. */
    private static void report(
            KafkaNode node, LintFinding.Place place, String breaks, String fix, LintFindingCollector findings) {
        boolean isUnknown = hasDefaultDir(node) && !node.hasAllVariables;
        String text = isUnknown ? "unless a variable that is not in these files sets " + DIRS + ", " + breaks : breaks;
        if (isUnknown && Mount.of(node).stream().anyMatch(Mount::isForRecords)) {
            findings.warning(LintRule.K17, node, place, text, fix);
        } else {
            findings.error(LintRule.K17, node, place, text, fix);
        }
    }

    /** Adds how to keep an existing node's data. A stopped Compose container keeps its own files, but a deleted pod does not. */
    private static String withDataMoveAdvice(KafkaNode node, String fix) {
        return isPod(node) ? LintRemedies.afterDrain(fix) : LintRemedies.afterMove(fix);
    }

    private static Optional<Mount> innermostMount(String dir, List<Mount> mounts) {
        return mounts.stream()
                .filter(each -> each.containsDir(dir))
                .max(Comparator.comparingInt(each -> each.path().length()));
    }

    /** Reports the first problem of one log dir, judged by the innermost mount that contains it. */
    private static void checkLogDir(
            KafkaNode node, String dir, List<Mount> mounts, boolean hasStorageMount, LintFindingCollector findings) {
        Optional<Mount> mount = innermostMount(dir, mounts);
        if (mount.isEmpty()) {
            // A properties file has no mounts, so only /tmp is wrong. A container without any storage mount is left to
            // K28 or K18, unless it is a Compose service that writes to /tmp.
            if (node.origin == KafkaNode.Origin.FILE
                    ? isTemporary(dir)
                    : hasStorageMount || (isTemporary(dir) && !isPod(node))) {
                reportOutsideVolume(node, dir, mounts, findings);
            }
        } else if (mount.get().kind() == Mount.Kind.ANONYMOUS) {
            String path = isHiddenByImageVolume(node, dir, mount.get())
                    ? node.image.facts.text("volume")
                    : mount.get().path();
            report(
                    node,
                    mount.get().place(),
                    describeLocation(node, dir) + ", on an anonymous volume: they are lost after docker compose down",
                    LintRemedies.afterMove("mount a named volume at " + path),
                    findings);
        } else if (isHiddenByImageVolume(node, dir, mount.get())) {
            String imageVolume = node.image.facts.text("volume");
            report(
                    node,
                    mount.get().place(),
                    "the image declares a volume at " + imageVolume + ", which hides the one at "
                            + mount.get().path() + ": records are lost "
                            + (isPod(node) ? "with the pod" : "after docker compose down"),
                    withDataMoveAdvice(
                            node, "mount the volume at " + imageVolume + (isPod(node) ? ", with a subPath" : "")),
                    findings);
        } else if (mount.get().kind() == Mount.Kind.TEMPORARY) {
            report(
                    node,
                    node.placeOf(DIRS),
                    describeLocation(node, dir) + ", which is deleted with the " + (isPod(node) ? "pod" : "container"),
                    LintRemedies.afterDrain(isPod(node) ? "use volumeClaimTemplates" : "mount a named volume there"),
                    findings);
        } else if (dir.contains(HOST)
                && !isPod(node)
                && node.service.at("hostname").isMissing()) {
            report(
                    node,
                    node.placeOf(DIRS),
                    describeLocation(node, dir)
                            + ": each new container gets a different directory, so the broker starts empty after"
                            + " every docker compose down or configuration change",
                    LintRemedies.afterMove("set log.dirs=" + mount.get().path() + "/records"),
                    findings);
        } else if (mount.get().kind() == Mount.Kind.CLAIM
                && dir.equals(mount.get().path())) {
            reportRootOfClaim(node, dir, mount.get(), findings);
        }
    }

    /** A named claim gets only a warning, because it exists already, and its volume may have no such directory. */
    private static void reportRootOfClaim(KafkaNode node, String dir, Mount mount, LintFindingCollector findings) {
        String breaks = describeLocation(node, dir)
                + ", the mount point itself: a lost+found directory, which many file systems create, stops the broker";
        String fix = LintRemedies.afterMove("set log.dirs=" + dir + "/records");
        if (node.workload
                .flatMap(workload -> workload.namedClaim(mount.source()))
                .isPresent()) {
            findings.warning(LintRule.K17, node, DIRS, breaks, fix);
        } else {
            report(node, node.placeOf(DIRS), breaks, fix, findings);
        }
    }

    /** Docker and containerd mount an empty volume wherever the image declares one, unless something is mounted just there. */
    private static boolean isHiddenByImageVolume(KafkaNode node, String dir, Mount mount) {
        String imageVolume = node.image.facts.text("volume");
        boolean below = dir.equals(imageVolume) || dir.startsWith(imageVolume + "/");
        boolean declared = !imageVolume.isEmpty() && !node.image.name.isOf(node.image.facts.text("volume.except"));
        return declared && below && imageVolume.startsWith(mount.path().replaceAll("/$", "") + "/");
    }

    private static boolean isPod(KafkaNode node) {
        return node.origin == KafkaNode.Origin.KUBERNETES;
    }

    private static void reportOutsideVolume(
            KafkaNode node, String dir, List<Mount> mounts, LintFindingCollector findings) {
        Optional<Mount> volume = mounts.stream().filter(Mount::isForRecords).findFirst();
        String lost = node.origin == KafkaNode.Origin.FILE
                ? ", which many systems clear at boot"
                : volume.map(mount -> ", outside the volume at " + mount.path()).orElse("")
                        + ": they are lost with the " + (isPod(node) ? "pod" : "container");
        String ofImage = node.image.facts.text("data");
        String better = volume.map(mount ->
                        mount.path().replaceAll("/$", "") + (mount.kind() == Mount.Kind.CLAIM ? "/records" : ""))
                .orElse(ofImage);
        String orMount = !ofImage.isEmpty() && dir.startsWith(ofImage) && volume.isPresent()
                ? ", or mount the volume at " + ofImage
                : "";
        String fix = better.isEmpty() ? "set log.dirs to a persistent directory" : "set log.dirs=" + better + orMount;
        report(node, node.placeOf(DIRS), describeLocation(node, dir) + lost, withDataMoveAdvice(node, fix), findings);
    }

    private static void reportNoVolume(KafkaNode node, LintFindingCollector findings) {
        String where = node.image.facts.text("data");
        String better = logDirs(node).stream()
                .filter(dir -> !isTemporary(dir) && (where.isEmpty() || !dir.startsWith(where + "/")))
                .findFirst()
                .orElse(where);
        boolean hasAnonymousVolume = Mount.of(node).stream().anyMatch(mount -> mount.kind() == Mount.Kind.ANONYMOUS);
        findings.error(
                LintRule.K28,
                node,
                node.place,
                (hasAnonymousVolume ? "no named volume" : "no volume")
                        + " is mounted for records: they are lost after docker compose down",
                LintRemedies.afterMove("mount a named volume at " + (better.isEmpty() ? DIRS : better)));
    }

    /** Whether the directory is in {@code /tmp}, which many systems clear at boot. Fixes never suggest a volume there. */
    private static boolean isTemporary(String dir) {
        return dir.startsWith("/tmp/") || dir.equals("/tmp");
    }

    private static void checkSharedVolume(
            KafkaNode node, String dir, Mount mount, Map<String, String> owners, LintFindingCollector findings) {
        String source =
                node.workload.map(workload -> claimPath(workload, mount)).orElse(mount.source());
        if (source.isEmpty()) {
            return;
        }
        String place = source
                + dir.substring(
                        Math.min(dir.length(), mount.path().replaceAll("/$", "").length()));
        String other = owners.putIfAbsent(place, node.name);
        if (other != null && !other.equals(node.name)) {
            findings.error(
                    LintRule.K17,
                    mount.place(),
                    node.name + " and " + other + " keep their records in the same " + source
                            + ": the second one does not start",
                    "Give each node its own volume; leave an existing one with the node that its meta.properties names");
        }
    }

    /**
     * Returns the namespace, claim and sub-path that a workload of one pod mounts, by which a second user of them is recognized. It is
     * empty for other mounts, and if the directory depends on the pod.
     */
    private static String claimPath(Workload workload, Mount mount) {
        Yaml entry = workload.container().at("volumeMounts").items().stream()
                .filter(each -> each.at("mountPath").is(mount.path()))
                .findFirst()
                .orElse(Yaml.MISSING);
        if (workload.nodes().size() != 1
                || !entry.at("subPathExpr").isMissing()
                || logDirs(workload.nodes().getFirst()).stream().anyMatch(dir -> dir.contains(HOST))) {
            return "";
        }
        String namespace = workload.document()
                .at("metadata", "namespace")
                .text()
                .map(name -> name + "/")
                .orElse("");
        String subPath = entry.at("subPath").text().map(path -> "/" + path).orElse("");
        return workload.namedClaim(mount.source())
                .map(claim -> "claim " + namespace + claim + subPath)
                .orElse("");
    }

    /** A Deployment is sound only if it has one pod, which finds its records again, and stops before its successor starts. */
    private static void checkDeployment(Workload workload, LintFindingCollector findings) {
        LintFinding.Place place = workload.place(workload.document().at("kind"));
        boolean isRecreated = workload.spec().at("strategy", "type").is("Recreate");
        String overlap = "a new pod starts before the old one has stopped";
        if (workload.nodes().size() != 1
                || !hasStableClaim(workload, workload.nodes().getFirst())) {
            findings.error(
                    LintRule.K18,
                    place,
                    workload.name() + " is a Deployment: its pods have no stable names or volumes"
                            + (isRecreated ? "" : ", and " + overlap),
                    LintRemedies.afterDrain("use a StatefulSet with volumeClaimTemplates"));
        } else if (!isRecreated) {
            findings.error(
                    LintRule.K18,
                    place,
                    workload.name() + " is a Deployment with rolling updates: " + overlap
                            + ", and cannot use its log dir",
                    "Set strategy: {type: Recreate, rollingUpdate: null}");
        }
    }

    /** Whether the pod mounts a named claim for records, and needs neither its name nor an index, which a Deployment does not keep. */
    private static boolean hasStableClaim(Workload workload, KafkaNode node) {
        boolean needsIndex = workload.container().at("env").items().stream()
                .anyMatch(variable -> variable.at("valueFrom", "fieldRef", "fieldPath")
                        .textOr("")
                        .contains("pod-index"));
        return !needsIndex
                && Commands.ordinalOffset(KubernetesReader.commandLine(workload.container()))
                        .isEmpty()
                && logDirs(node).stream().noneMatch(dir -> dir.contains(node.name))
                && Mount.of(node).stream()
                        .filter(mount ->
                                mount.isForRecords() || logDirs(node).stream().anyMatch(mount::containsDir))
                        .anyMatch(mount -> !claimPath(workload, mount).isEmpty());
    }

    private static void checkWorkloadVolumes(Workload workload, LintFindingCollector findings) {
        if (workload.kind().equals("Deployment")) {
            checkDeployment(workload, findings);
            return;
        }
        // Volumes of these kinds may hold the records instead, and the K17 checks judge them.
        boolean hasOtherVolume = workload.pod().at("volumes").items().stream()
                .anyMatch(volume -> !volume.at("emptyDir").isMissing()
                        || !volume.at("hostPath").isMissing()
                        || !volume.at("persistentVolumeClaim").isMissing());
        if (workload.spec().at("volumeClaimTemplates").items().isEmpty() && !hasOtherVolume) {
            findings.error(
                    LintRule.K18,
                    workload.place(workload.spec()),
                    workload.name() + " has no volumeClaimTemplates: records are lost with each pod",
                    LintRemedies.afterDrain("add volumeClaimTemplates, and put log.dirs below the mount"));
        } else {
            workload.nodes().stream().limit(1).forEach(node -> checkVolumeIsMounted(workload, node, findings));
        }
        for (Yaml volume : workload.pod().at("volumes").items()) {
            boolean shared = !volume.at("hostPath").isMissing()
                    || !volume.at("persistentVolumeClaim").isMissing();
            if (shared && workload.replicas() > 1 && isForData(workload, volume)) {
                findings.error(
                        LintRule.K17,
                        workload.place(volume),
                        "all pods of " + workload.name() + " keep their records in the same volume: the second one on a"
                                + " machine does not start",
                        LintRemedies.afterDrain("use volumeClaimTemplates"));
            }
        }
    }

    /** A claim or a volume keeps nothing unless Kafka's container mounts it. */
    private static void checkVolumeIsMounted(Workload workload, KafkaNode node, LintFindingCollector findings) {
        Yaml templates = workload.spec().at("volumeClaimTemplates");
        // If the log dirs are unknown, any persistent mount may hold them.
        boolean lacksMount = logDirs(node).isEmpty()
                ? !templates.items().isEmpty() && Mount.of(node).stream().noneMatch(Mount::isPersistent)
                : !hasStorageMount(node);
        if (lacksMount) {
            String where = node.image.facts.text("data");
            findings.error(
                    LintRule.K18,
                    workload.place(templates.isMissing() ? workload.container() : templates),
                    workload.name() + " mounts no volume for records in Kafka's container: they are lost with each pod",
                    LintRemedies.afterDrain("add a claim to the container's volumeMounts"
                            + (where.isEmpty() ? "" : " at " + where) + ", and put log.dirs below the mount"));
        }
    }

    private static boolean isForData(Workload workload, Yaml volume) {
        return workload.nodes().stream()
                .limit(1)
                .anyMatch(node -> Mount.of(node).stream()
                        .filter(mount -> volume.at("name").is(mount.source()))
                        .anyMatch(mount -> dirsWithState(node).stream().anyMatch(mount::containsDir)));
    }
}
