// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.quorate.upgrade.version.KafkaVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Replaces the image of a StatefulSet, and records the former image in its annotations for a revert or a rollback. */
final class ImageHistory {
    private static final String FORMER_IMAGE = "quorate.io/former-image";

    /** The containers that were changed along with Kafka's. */
    private static final String CONTAINERS = "quorate.io/upgraded-containers";

    /** {@code image=release} for the present and the former image, since not every tag is a Kafka release. */
    private static final String RELEASES = "quorate.io/image-releases";

    private final Map<String, String> annotations;

    /** Reads and changes the given map. */
    ImageHistory(Map<String, String> annotations) {
        this.annotations = annotations;
    }

    Optional<KafkaVersion> release(String image) {
        return new KafkaImage(image).release().or(() -> list(RELEASES).stream()
                .filter(entry -> entry.startsWith(image + "="))
                .map(entry -> KafkaVersion.of(entry.substring(image.length() + 1)))
                .findFirst());
    }

    /** Makes the template run a release. A new image is asked for only if neither the present nor the former one is that release. */
    void install(KafkaContainerSpec template, KafkaVersion version, Supplier<String> newImage) {
        String currentImage = template.image();
        Optional<KafkaVersion> running = release(currentImage);
        if (running.equals(Optional.of(version))) {
            return;
        }
        boolean isDowngrade =
                running.filter(release -> release.isAtLeast(version)).isPresent();
        // Return to the former image if it has the wanted release or, when its release is unknown, for a downgrade.
        Optional<String> former = Optional.ofNullable(annotations.get(FORMER_IMAGE))
                .filter(image -> release(image).map(version::equals).orElse(isDowngrade));
        String next = former.orElseGet(newImage);
        if (next.equals(currentImage)) {
            return;
        }
        List<String> containers = former.isPresent() ? list(CONTAINERS) : template.containersWithItsImage();
        template.setImage(next, containers);
        annotations.put(FORMER_IMAGE, currentImage);
        annotations.put(CONTAINERS, String.join(",", containers));
        annotations.put(
                RELEASES,
                next + "=" + version
                        + running.map(release -> "," + currentImage + "=" + release)
                                .orElse(""));
    }

    private List<String> list(String annotation) {
        return List.of(annotations.getOrDefault(annotation, "").split(",", -1));
    }
}
