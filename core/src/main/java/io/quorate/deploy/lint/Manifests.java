// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import io.quorate.deploy.lint.LintReport.Unreadable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Everything that the readers found in the files of one lint run, including what they could not read or determine. */
final class Manifests {
    private static final int MOST_NODES = 1_000;

    final Neighbours neighbours = new Neighbours();
    final ExpansionLimit expansion = new ExpansionLimit();
    final List<KafkaNode> nodes = new ArrayList<>();
    final List<Workload> workloads = new ArrayList<>();
    final List<Resource> resources = new ArrayList<>();
    final Map<String, Yaml> composeFiles = new LinkedHashMap<>();
    final List<ComposeProject> projects = new ArrayList<>();
    final Set<LintFinding> readerFindings = new LinkedHashSet<>();
    final Set<Unreadable> notRead = new LinkedHashSet<>();
    final Set<String> unknown = new TreeSet<>();
    /** Files of properties and variables that others refer to. */
    final Set<String> used = new HashSet<>();

    /** A Kubernetes resource. */
    record Resource(Yaml document) {
        String kind() {
            return document.at("kind").textOr("");
        }

        String name() {
            return document.at("metadata", "name").textOr("");
        }

        Place place(Yaml at) {
            return (at.isMissing() ? document : at).place();
        }
    }

    /** Records input that was not checked, so that the lack of findings is not mistaken for a clean result. */
    void reportNotRead(Place place, String reason) {
        notRead.add(new Unreadable(place, reason));
    }

    /**
     * Returns how many of the wanted nodes fit below the limit, and reports the rest as not read. No cluster has thousands of nodes, but a
     * typo may ask for millions.
     */
    int limitNodeCount(Yaml replicas, int wanted) {
        int room = Math.max(0, Math.min(wanted, MOST_NODES - nodes.size()));
        if (room < wanted) {
            reportNotRead(
                    replicas.place(), "there are more than " + MOST_NODES + " nodes, and the rest were not checked");
        }
        return room;
    }

    /** The file that a name means: the one beside the referring file, or else the only one with that suffix, unless it is another project's. */
    Optional<String> resolve(String name, Place from, Set<String> files) {
        String beside = PathNames.resolveAgainst(from.file(), name);
        String suffix = "/" + PathNames.normalize(name);
        return files.stream()
                .filter(file -> PathNames.normalize(file).equals(beside))
                .findFirst()
                .or(() -> {
                    List<String> similar = files.stream()
                            .filter(file -> ("/" + PathNames.normalize(file)).endsWith(suffix))
                            .toList();
                    return similar.stream()
                            .findFirst()
                            .filter(file -> similar.size() == 1 && !isOfAProject(file, name));
                });
    }

    private boolean isOfAProject(String file, String name) {
        return composeFiles.keySet().stream()
                .anyMatch(other -> !other.equals(file)
                        && PathNames.resolveAgainst(other, name).equals(PathNames.normalize(file)));
    }

    /** Environments repeat names, so the ConfigMap in the workload's directory comes first. */
    Optional<Resource> configMap(String name, Workload workload) {
        String directory = PathNames.directory(workload.document().place().file());
        return resources("ConfigMap").stream()
                .filter(map -> map.name().equals(name)
                        && PathNames.directory(map.document().place().file()).equals(directory))
                .findFirst()
                .or(() -> resource("ConfigMap", name));
    }

    List<Resource> resources(String kind) {
        return resources.stream()
                .filter(resource -> resource.kind().equals(kind))
                .toList();
    }

    Optional<Resource> resource(String kind, String name) {
        return resources(kind).stream()
                .filter(resource -> resource.name().equals(name))
                .findFirst();
    }
}
