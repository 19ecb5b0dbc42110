// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.quorate.internal.file.InlineCsiVolumes;
import io.quorate.upgrade.lifecycle.NextStart;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Where the directories of a pod's Kafka container are stored.
 *
 * @param claims the names of the volume claim templates, which replace volumes of the same name
 */
record PodStorage(KafkaContainerSpec template, String pod, List<String> claims) {
    /** Most known images declare a volume here. With containerd, it hides one that is mounted above it. */
    private static final String VOLUME_OF_IMAGE = "/var/lib/kafka/data";

    /**
     * Declares each mounted directory as persistent or ephemeral in {@code start}. A directory is persistent if the next pod has it at the
     * same place of the same volume.
     */
    void addPersistenceOfDirectories(PodStorage next, NextStart.Builder start) {
        List<String> directories = new ArrayList<>(List.of("/", VOLUME_OF_IMAGE));
        Stream.of(this, next)
                .flatMap(one -> one.template.mounts().stream())
                .map(VolumeMount::getMountPath)
                .forEach(directories::add);
        for (String directory : directories) {
            Optional<Place> place = place(directory);
            if (place.isPresent() && place.equals(next.place(directory))) {
                start.persistent(directory);
            } else {
                start.ephemeral(directory);
            }
        }
    }

    private record Place(Object volume, String path) {}

    /**
     * Where a directory is stored. Empty if it does not outlive the pod: it is on no mount, on an ephemeral volume, or in the image's own
     * volume, which hides a mount above it.
     */
    private Optional<Place> place(String directory) {
        boolean mayBeHidden = new KafkaImage(template.image()).declaresDataVolume()
                && KafkaContainerSpec.contains(VOLUME_OF_IMAGE, directory);
        return template.mountOf(directory)
                .filter(mount -> !mayBeHidden || KafkaContainerSpec.contains(VOLUME_OF_IMAGE, mount.getMountPath()))
                .filter(mount -> !hasSubPathOfPodUid(mount))
                .flatMap(mount -> volumeIdentity(mount)
                        .map(volume -> new Place(volume, KafkaContainerSpec.pathInVolume(mount, directory))));
    }

    /** Each new pod then gets a new, empty directory of the volume. */
    private boolean hasSubPathOfPodUid(VolumeMount mount) {
        return mount.getSubPathExpr() != null
                && template.environment().stream()
                        .filter(variable -> mount.getSubPathExpr().contains("$(" + variable.getName() + ")"))
                        .flatMap(variable -> Stream.ofNullable(variable.getValueFrom()))
                        .flatMap(source -> Stream.ofNullable(source.getFieldRef()))
                        .anyMatch(field -> "metadata.uid".equals(field.getFieldPath()));
    }

    /** Empty for a volume that is deleted with its pod. */
    private Optional<Object> volumeIdentity(VolumeMount mount) {
        Volume volume = template.volume(mount).orElse(null);
        // A claim template gives each pod a claim named TEMPLATE-POD, which is what the pod's own spec refers to.
        if (volume == null || claims.contains(mount.getName())) {
            return Optional.of(mount.getName() + "-" + pod);
        }
        if (volume.getPersistentVolumeClaim() != null) {
            return Optional.of(volume.getPersistentVolumeClaim().getClaimName());
        }
        if (volume.getHostPath() != null) {
            return Optional.of(volume.getHostPath().getPath());
        }
        return endsWithPod(volume)
                ? Optional.empty()
                : Optional.of(new VolumeBuilder(volume).withName("").build());
    }

    /** A {@code gitRepo} is an {@code emptyDir} with a clone in it. Volumes that are always read-only, such as a Secret, hold no records. */
    private static boolean endsWithPod(Volume volume) {
        return volume.getEmptyDir() != null
                || volume.getEphemeral() != null
                || volume.getGitRepo() != null
                || (volume.getCsi() != null
                        && InlineCsiVolumes.endsWithPod(volume.getCsi().getDriver()));
    }
}
