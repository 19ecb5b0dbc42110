// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Replaces the image of a StatefulSet, and records in its annotations the former image and the release of each image.
 *
 * <p>An image has up to three sources for its release: what a run has found, what it was installed for, and its tag. What a run has found
 * overrules the others, but only if the minor releases disagree, because Kafka reports no patch number.
 *
 * <p>The image that a run has introduced is marked as <em>provisional</em>. Only that image gives way to a corrected one. Any other is kept
 * or restored exactly.
 */
final class ImageHistory {
    /** The run id for a dry run, which stores nothing. */
    static final String NO_RUN = "";

    private static final String FORMER_IMAGE = "quorate.io/former-image";

    /** The containers that were changed along with Kafka's. */
    private static final String CONTAINERS = "quorate.io/upgraded-containers";

    /** {@code image=release} for the present and the former image, as of the latest installation. */
    private static final String RELEASES = "quorate.io/image-releases";

    /** {@code image=4.2.0} or {@code image=4.2}, newest first, for images whose release a run has found to be unknown or wrong. Optional. */
    private static final String FOUND_RELEASES = "quorate.io/found-releases";

    /** Only the template's image, the former one and those of present pods matter. */
    private static final int MAX_FOUND_RELEASES = 10;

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
        Optional<KafkaVersion> tag = new KafkaImage(image).release();
        Optional<KafkaVersion> installedFor = installedRelease(image);
        boolean isTagPreferred =
                tag.map(KafkaVersion::line).equals(installedFor.map(KafkaVersion::line)) || hasReleasesAsTags(image);
        Optional<KafkaVersion> found = entry(FOUND_RELEASES, image)
                .filter(release -> release.split("\\.", -1).length > 2)
                .map(KafkaVersion::of);
        return Stream.of(found, isTagPreferred ? tag : installedFor, installedFor, tag)
                .flatMap(Optional::stream)
                .filter(release -> agreesWithFoundRelease(image, release))
                .findFirst();
    }

    /** Whether the image is Apache's, or replaces one of the same repository whose tag is its release. Its tag then exposes a wrong image. */
    private boolean hasReleasesAsTags(String image) {
        KafkaImage name = new KafkaImage(image);
        return name.isApache()
                || formerImage()
                        .filter(former -> !former.equals(image))
                        .filter(former -> new KafkaImage(former).repository().equals(name.repository()))
                        .filter(this::hasConfirmedTag)
                        .isPresent();
    }

    /** A history without found releases has every tag as the release, without a comparison with Kafka. */
    private boolean hasConfirmedTag(String image) {
        return annotations.containsKey(FOUND_RELEASES)
                && new KafkaImage(image)
                        .release()
                        .filter(tag -> agreesWithFoundRelease(image, tag))
                        .filter(tag -> installedRelease(image).equals(Optional.of(tag)))
                        .isPresent();
    }

    /** Whether the image has a tag like {@code 1.4.2} that is known not to be its Kafka release. */
    boolean hasOverruledTag(String image) {
        Optional<KafkaVersion> tag = new KafkaImage(image).release();
        return tag.isPresent() && !tag.equals(release(image));
    }

    private boolean agreesWithFoundRelease(String image, KafkaVersion release) {
        return entry(FOUND_RELEASES, image)
                .map(found -> (found + ".").startsWith(release.line() + "."))
                .orElse(true);
    }

    private Optional<KafkaVersion> installedRelease(String image) {
        return entry(RELEASES, image).map(KafkaVersion::of);
    }

    /** Records what a run has found, unless the image is known to have that minor release. */
    void recordFoundRelease(String image, DetectedVersion found) {
        if (found.line().isPresent() && !release(image).map(KafkaVersion::line).equals(found.line())) {
            String release = found.exact()
                    .map(KafkaVersion::toString)
                    .orElse(found.line().get().toString());
            setFoundRelease(image, Optional.of(release));
        }
    }

    /**
     * Whether the template was changed from the former image, and nothing reliable is known of that image. That is so if the change was
     * made without {@link #recordFoundRelease}.
     */
    boolean lacksPreviousRelease(KafkaContainerSpec template, KafkaVersion previous) {
        String currentImage = template.image();
        return installedRelease(currentImage)
                        .filter(release -> !release.equals(previous))
                        .isPresent()
                && formerImage()
                        .filter(former -> agreesWithFoundRelease(former, previous))
                        .filter(former -> release(former).isEmpty()
                                || (hasOverruledTag(currentImage) && !new KafkaImage(former).isApache()))
                        .isPresent();
    }

    /** Records the release of the former image, if the history {@linkplain #lacksPreviousRelease lacks} it. */
    void recordPreviousRelease(KafkaContainerSpec template, KafkaVersion previous) {
        if (lacksPreviousRelease(template, previous)) {
            recordFoundRelease(formerImage().orElseThrow(), DetectedVersion.ofExact(0, previous, ""));
        }
    }

    private void setFoundRelease(String image, Optional<String> release) {
        Stream<String> others =
                list(FOUND_RELEASES).stream().filter(entry -> !entry.isEmpty() && !entry.startsWith(image + "="));
        List<String> entries = Stream.concat(release.map(found -> image + "=" + found).stream(), others)
                .limit(MAX_FOUND_RELEASES)
                .toList();
        annotations.put(FOUND_RELEASES, String.join(",", entries));
    }

    /**
     * Ends the provisional state of the template's image if another run introduced it, a pod runs it, and no run has found it to be wrong.
     * It is then what the given run must be able to return to.
     */
    void confirmImageOfEarlierRun(KafkaContainerSpec template, String runId, Predicate<String> isRunByPod) {
        String image = template.image();
        if (isProvisional(image)
                && !runId.equals(annotations.get(PROVISIONAL_RUN))
                && installedRelease(image).stream().allMatch(release -> agreesWithFoundRelease(image, release))
                && isRunByPod.test(image)) {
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
        // A wrong image may have another release than the one that it was installed for.
        Optional<KafkaVersion> running = isProvisional(currentImage)
                ? installedRelease(currentImage).or(() -> release(currentImage))
                : release(currentImage);
        if (running.equals(Optional.of(version))) {
            if (isProvisional(currentImage)) {
                newImage.get()
                        .filter(image -> !image.equals(currentImage))
                        .ifPresent(image -> correctImage(template, image, version, runId));
            }
            return true;
        }
        // A run installs only its target and the release from before it, so a run that leaves its own image goes back.
        boolean isLeavingOwnImage = isProvisional(currentImage) && runId.equals(annotations.get(PROVISIONAL_RUN));
        Optional<String> former = formerImage()
                .filter(image -> release(image).map(version::equals).orElse(isLeavingOwnImage));
        Optional<String> wanted =
                former.filter(image -> !isProvisional(image)).or(newImage).or(() -> former);
        // The plan of a downgrade is refused if no image is known. So such a call is a rollback, by a lifecycle that
        // wraps this one and does not forward recordPreviousRelease.
        boolean mayBeRollback = !runId.equals(NO_RUN)
                && running.filter(release -> release.isAtLeast(version)).isPresent();
        Optional<String> next = wanted.filter(image -> !image.equals(currentImage))
                .or(() -> formerImage()
                        .filter(image ->
                                mayBeRollback && release(image).isEmpty() && agreesWithFoundRelease(image, version)));
        if (next.isPresent()) {
            replaceImage(template, next.get(), running, version, runId);
            return true;
        }
        if (wanted.isEmpty() || installedRelease(currentImage).isPresent()) {
            return false;
        }
        // A tag such as latest can stand for both releases, so what was found for it no longer holds.
        setFoundRelease(currentImage, Optional.empty());
        return true;
    }

    private void replaceImage(
            KafkaContainerSpec template,
            String next,
            Optional<KafkaVersion> running,
            KafkaVersion version,
            String runId) {
        String currentImage = template.image();
        boolean isFormer = formerImage().equals(Optional.of(next));
        boolean isWayBack = isFormer
                && !isProvisional(next)
                && release(next).map(version::equals).orElse(true);
        template.setImage(next, isFormer ? list(CONTAINERS) : recordContainers(template));
        annotations.put(FORMER_IMAGE, currentImage);
        annotations.putIfAbsent(FOUND_RELEASES, "");
        recordReleases(next, version, running);
        if (!isWayBack) {
            markAsProvisional(next, runId);
        }
    }

    private List<String> recordContainers(KafkaContainerSpec template) {
        List<String> containers = template.containersWithItsImage();
        annotations.put(CONTAINERS, String.join(",", containers));
        return containers;
    }

    /** Replaces the provisional image. The former image stays recorded, because a rollback must not return to the wrong one. */
    private void correctImage(KafkaContainerSpec template, String image, KafkaVersion version, String runId) {
        template.setImage(image, list(CONTAINERS));
        recordReleases(image, version, formerImage().flatMap(this::installedRelease));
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

    Optional<String> formerImage() {
        return Optional.ofNullable(annotations.get(FORMER_IMAGE));
    }

    private Optional<String> entry(String annotation, String image) {
        return list(annotation).stream()
                .filter(entry -> entry.startsWith(image + "="))
                .map(entry -> entry.substring(image.length() + 1))
                .findFirst();
    }

    private List<String> list(String annotation) {
        return List.of(annotations.getOrDefault(annotation, "").split(",", -1));
    }
}
