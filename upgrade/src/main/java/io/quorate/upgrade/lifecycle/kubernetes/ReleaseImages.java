// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.Optional;

/** Chooses the image for a release, and writes the {@link ImageHistory} of a StatefulSet, for {@link KubernetesLifecycle}. */
record ReleaseImages(StatefulSets sets, KubernetesLifecycleBuilder settings) {
    void install(NodeSet set, int nodeId, Fence fence, KafkaVersion version) {
        sets.edit(set, nodeId, fence, installEdit(set, nodeId, version, fence.runId()));
    }

    /** Refuses what {@link #install} would refuse, and writes nothing. */
    void requireInstallable(NodeSet set, int nodeId, KafkaVersion version) {
        sets.dryRun(set, nodeId, installEdit(set, nodeId, version, ImageHistory.NO_RUN));
    }

    /**
     * Records the release that a run has found on the node as that of its pod's image. Without a pod, it is recorded for the template's
     * image, as in the node's status.
     */
    void recordRelease(NodeSet set, Fence fence, DetectedVersion found) {
        Optional<String> imageOfPod =
                pod(set, found.nodeId()).flatMap(KafkaPod::template).map(KafkaContainerSpec::image);
        sets.edit(
                set,
                found.nodeId(),
                fence,
                (template, annotations) ->
                        new ImageHistory(annotations).recordFoundRelease(imageOfPod.orElse(template.image()), found));
    }

    /**
     * At the start of a rollback, records {@code previous} as the release of the image that the upgrade has replaced. Writes nothing if no
     * image was replaced, or if the history does not lack that release.
     */
    void recordPreviousRelease(NodeSet set, int nodeId, Fence fence, KafkaVersion previous) {
        ImageHistory history = sets.history(set);
        if (history.formerImage().isEmpty() || !history.lacksPreviousRelease(sets.template(set, nodeId), previous)) {
            return;
        }
        sets.edit(
                set,
                nodeId,
                fence,
                (template, annotations) -> new ImageHistory(annotations).recordPreviousRelease(template, previous));
    }

    /**
     * Returns the edit that gives the template the release's image. First, an image that an earlier run has introduced and that the pod
     * runs stops being provisional, so that this run can return to it.
     */
    private StatefulSets.Edit installEdit(NodeSet set, int nodeId, KafkaVersion version, String runId) {
        return (template, annotations) -> {
            ImageHistory history = new ImageHistory(annotations);
            history.confirmImageOfEarlierRun(
                    template,
                    runId,
                    image -> pod(set, nodeId)
                            .filter(KafkaPod::isRunning)
                            .flatMap(KafkaPod::template)
                            .filter(running -> running.image().equals(image))
                            .isPresent());
            if (!history.tryInstall(template, version, runId, () -> imageForRelease(version, template, history))) {
                throw StatefulSets.refusal(nodeId, explainUnknownImage(version, template));
            }
        };
    }

    /**
     * Asks the user's function for the image, or else puts the release into the tag of the present image. Empty if that image's tags do not
     * stand for Kafka releases, or if it is Bitnami's or pinned by a digest.
     */
    private Optional<String> imageForRelease(KafkaVersion version, KafkaContainerSpec now, ImageHistory history) {
        if (settings.image != null) {
            return Optional.of(settings.image.apply(version));
        }
        return now.isBitnami() || history.hasOverruledTag(now.image())
                ? Optional.empty()
                : new KafkaImage(now.image()).withRelease(version).map(KafkaImage::name);
    }

    private String explainUnknownImage(KafkaVersion version, KafkaContainerSpec now) {
        if (settings.image != null) {
            return "KubernetesLifecycleBuilder.image(...) names " + now.image() + " for " + version
                    + ", but that image has another release. Name the image of " + version + ".";
        }
        return now.isBitnami()
                ? now.image() + " is a Bitnami image, which has its own tags and does not read"
                        + " KAFKA_* variables. Upgrade with its Helm chart, or set the"
                        + " image with KubernetesLifecycleBuilder.image(...)."
                : now.image() + " is pinned by a digest, or its tag is not a Kafka release. Set the image for "
                        + version + " with KubernetesLifecycleBuilder.image(...).";
    }

    private Optional<KafkaPod> pod(NodeSet set, int nodeId) {
        return sets.pod(set, nodeId).map(pod -> new KafkaPod(pod, settings.container));
    }
}
