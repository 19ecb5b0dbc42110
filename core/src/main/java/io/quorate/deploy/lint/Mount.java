// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.internal.file.InlineCsiVolumes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A volume, directory or file that is mounted into a node's container.
 *
 * @param path the path in the container
 * @param kind the kind of storage
 * @param source the volume or directory, or empty if it has no name
 * @param place where the mount is declared
 */
record Mount(String path, Kind kind, String source, LintFinding.Place place) {
    private static final Pattern SETTINGS =
            Pattern.compile("^/(etc|usr)/|/(conf|config|scripts?|plugins?|jaas|ssl|jmx[^/]*)(/|$)");

    /** How long it stays, and what is in it. */
    enum Kind {
        VOLUME,
        /** The root of a volume claim, named or from a template, which has its own file system. A sub-path counts as a volume. */
        CLAIM,
        /** A Compose volume without a name. After {@code docker compose down}, the service gets a new, empty one. */
        ANONYMOUS,
        /** Gone with the container or the pod. */
        TEMPORARY,
        /** A file, or what is mounted to be read: no place for records. */
        FILE
    }

    boolean containsDir(String dir) {
        String own = path.endsWith("/") && path.length() > 1 ? path.substring(0, path.length() - 1) : path;
        return kind != Kind.FILE && (dir.equals(own) || dir.equals(path) || dir.startsWith(own + "/"));
    }

    /** Whether the node's next container or pod finds what this one wrote there. */
    boolean isPersistent() {
        return kind == Kind.VOLUME || kind == Kind.CLAIM;
    }

    /** Whether the mount could hold a log dir: it is persistent, and its path does not look like one for programs or configuration. */
    boolean isForRecords() {
        return isPersistent() && !SETTINGS.matcher(path).find();
    }

    static List<Mount> of(KafkaNode node) {
        return node.workload.map(Mount::ofPod).orElseGet(() -> ofService(node.service));
    }

    private static List<Mount> ofService(Yaml service) {
        List<Mount> mounts = new ArrayList<>();
        for (Yaml volume : service.at("volumes").items()) {
            List<String> fields = ComposeShortSyntax.fields(volume.textOr(""));
            String source =
                    fields.size() > 1 ? fields.getFirst() : volume.at("source").textOr("");
            String path = target(volume);
            mounts.add(new Mount(path, kind(volume, source, path), source, volume.place()));
        }
        service.at("tmpfs").text().ifPresent(path -> mounts.add(new Mount(path, Kind.TEMPORARY, "", service.place())));
        service.at("tmpfs")
                .items()
                .forEach(path -> mounts.add(new Mount(path.textOr(""), Kind.TEMPORARY, "", path.place())));
        return mounts;
    }

    /** Returns the path in the container at which a Compose service mounts the volume. */
    static String target(Yaml volume) {
        List<String> fields = ComposeShortSyntax.fields(volume.textOr(""));
        return volume.at("target").textOr(fields.get(fields.size() > 1 ? 1 : 0));
    }

    private static Kind kind(Yaml volume, String source, String path) {
        if (volume.at("type").is("tmpfs")) {
            return Kind.TEMPORARY;
        }
        String last = path.substring(path.lastIndexOf('/') + 1);
        boolean readOnly =
                volume.textOr("").endsWith(":ro") || volume.at("read_only").isTrue();
        if (readOnly
                || last.contains(".")
                || source.endsWith(".sock")
                || path.contains("/secrets")
                || path.contains("/certs")) {
            return Kind.FILE;
        }
        // A variable may stand for both the source and the path.
        return source.isEmpty() && !path.contains("$") ? Kind.ANONYMOUS : Kind.VOLUME;
    }

    private static List<Mount> ofPod(Workload workload) {
        Set<String> claims = workload.spec().at("volumeClaimTemplates").items().stream()
                .map(claim -> claim.at("metadata", "name").textOr(""))
                .collect(Collectors.toSet());
        List<Mount> mounts = new ArrayList<>();
        for (Yaml mount : workload.container().at("volumeMounts").items()) {
            String name = mount.at("name").textOr("");
            // This kind holds unless one of the pod's volumes has the name, which the loop below checks.
            boolean isRoot = mount.at("subPath").textOr("").isEmpty()
                    && mount.at("subPathExpr").isMissing();
            Kind ofClaim = isRoot ? Kind.CLAIM : Kind.VOLUME;
            Kind kind = claims.contains(name) ? ofClaim : Kind.FILE;
            for (Yaml volume : workload.pod().at("volumes").items()) {
                if (volume.at("name").is(name)) {
                    kind = volume.at("persistentVolumeClaim").isMissing() ? kind(volume) : ofClaim;
                }
            }
            mounts.add(new Mount(mount.at("mountPath").textOr(""), kind, name, mount.place()));
        }
        return mounts;
    }

    private static Kind kind(Yaml volume) {
        if (!volume.at("emptyDir").isMissing()
                || !volume.at("ephemeral").isMissing()
                || volume.at("csi")
                        .at("driver")
                        .text()
                        .filter(InlineCsiVolumes::endsWithPod)
                        .isPresent()) {
            return Kind.TEMPORARY;
        }
        boolean data = !volume.at("hostPath").isMissing()
                || !volume.at("nfs").isMissing()
                || !volume.at("csi").isMissing();
        return data ? Kind.VOLUME : Kind.FILE;
    }
}
