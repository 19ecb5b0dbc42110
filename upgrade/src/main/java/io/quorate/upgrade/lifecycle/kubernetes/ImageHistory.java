// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.quorate.upgrade.version.KafkaVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Replaces the image of a StatefulSet, and records the former image in its annotations for a revert or a rollback.
 *
 * <p>A lifecycle is not told whether an installation goes forward or back. So the image that a run has introduced is marked as
 * <em>provisional</em>. Only that image gives way to a corrected one. Any other is kept or restored exactly.
 */
final class ImageHistory {
    private static final String FORMER_IMAGE = "quorate.io/former-image";

    /** The containers that were changed along with Kafka's. */
    private static final String CONTAINERS = "quorate.io/upgraded-containers";

    /** {@code image=release} for the present and the former image, since not every tag is a Kafka release. */
    private static final String RELEASES = "quorate.io/image-releases";

    /** The image that a run has introduced. It is optional: without it, no image is provisional. */
    private static final String PROVISIONAL_IMAGE = "quorate.io/provisional-image";

    /** The id of the run that introduced the provisional image. */
    private static final String PROVISIONAL_RUN = "quorate.io/provisional-image-run";

    private final Map<String, String> annotations;

    /** Reads and changes the given map. */
    ImageHistory(Map<String, String> annotations) {
        this.annotations = annotations;
    }

    Optional<KafkaVersion> release(String image) {
        return new KafkaImage(image).release().or(() -> recordedRelease(image));
    }

    private Optional<KafkaVersion> recordedRelease(String image) {
        return list(RELEASES).stream()
                .filter(entry -> entry.startsWith(image + "="))
                .map(entry -> KafkaVersion.of(entry.substring(image.length() + 1)))
                .findFirst();
    }

    /**
     * Ends the provisional state of the template's image if another run introduced it, and a pod runs it. It is then what the given run
     * must be able to return to.
     */
    void confirmImageOfEarlierRun(KafkaContainerSpec template, String runId, Predicate<String> isRunByPod) {
        if (isProvisional(template.image())
                && !runId.equals(annotations.get(PROVISIONAL_RUN))
                && isRunByPod.test(template.image())) {
            annotations.remove(PROVISIONAL_IMAGE);
            annotations.remove(PROVISIONAL_RUN);
        }
    }

    /**
     * Makes the template run a release. A new image is asked for only if neither the present nor the former one is that release, or if
     * that one is provisional. Returns false, with nothing changed, if no image is known for the release.
     */
    boolean tryInstall(
            KafkaContainerSpec template, KafkaVersion version, String runId, Supplier<Optional<String>> newImage) {
        String currentImage = template.image();
        // A wrong image may have the tag of another release than the one that it was installed for.
        Optional<KafkaVersion> running = isProvisional(currentImage)
                ? recordedRelease(currentImage).or(() -> release(currentImage))
                : release(currentImage);
        if (running.equals(Optional.of(version))) {
            if (isProvisional(currentImage)) {
                newImage.get()
                        .filter(image -> !image.equals(currentImage))
                        .ifPresent(image -> correctImage(template, image, version, runId));
            }
            return true;
        }
        boolean isDowngrade =
                running.filter(release -> release.isAtLeast(version)).isPresent();
        // Return to the former image if it has the wanted release or, when its release is unknown, for a downgrade.
        Optional<String> former = Optional.ofNullable(annotations.get(FORMER_IMAGE))
                .filter(image -> release(image).map(version::equals).orElse(isDowngrade));
        boolean isWayBack = former.isPresent() && !isProvisional(former.get());
        Optional<String> found = isWayBack ? former : newImage.get().or(() -> former);
        if (found.isEmpty() || found.get().equals(currentImage)) {
            return found.isPresent();
        }
        String next = found.get();
        List<String> containers = former.isPresent() ? list(CONTAINERS) : template.containersWithItsImage();
        template.setImage(next, containers);
        annotations.put(FORMER_IMAGE, currentImage);
        annotations.put(CONTAINERS, String.join(",", containers));
        recordReleases(next, version, running);
        if (!isWayBack) {
            markAsProvisional(next, runId);
        }
        return true;
    }

    /** Replaces the provisional image. The former image stays recorded, because a rollback must not return to the wrong one. */
    private void correctImage(KafkaContainerSpec template, String image, KafkaVersion version, String runId) {
        template.setImage(image, list(CONTAINERS));
        recordReleases(
                image,
                version,
                Optional.ofNullable(annotations.get(FORMER_IMAGE)).flatMap(this::recordedRelease));
        markAsProvisional(image, runId);
    }

    private void recordReleases(String image, KafkaVersion version, Optional<KafkaVersion> formerRelease) {
        annotations.put(
                RELEASES,
                image + "=" + version
                        + formerRelease
                                .map(release -> "," + annotations.get(FORMER_IMAGE) + "=" + release)
                                .orElse(""));
    }

    private void markAsProvisional(String image, String runId) {
        annotations.put(PROVISIONAL_IMAGE, image);
        annotations.put(PROVISIONAL_RUN, runId);
    }

    private boolean isProvisional(String image) {
        return image.equals(annotations.get(PROVISIONAL_IMAGE));
    }

    private List<String> list(String annotation) {
        return List.of(annotations.getOrDefault(annotation, "").split(",", -1));
    }
}
