// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.container;

import io.quorate.testkit.distribution.KafkaRelease;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Which image the containers of a cluster are made from. */
public record ContainerImage(String name, boolean official) {
    static final String PROPERTY = "quorate.testkit.image";

    private static final String OFFICIAL = "apache/kafka";

    /** Takes the image from the builder, else from the system property, else the official one. The release is the default tag. */
    public static ContainerImage of(@Nullable String chosen, KafkaRelease release) {
        String name = chosen != null ? chosen : System.getProperty(PROPERTY, OFFICIAL);
        return new ContainerImage(hasTag(name) ? name : name + ":" + release, name.equals(OFFICIAL));
    }

    private static boolean hasTag(String name) {
        String last = name.substring(name.lastIndexOf('/') + 1);
        return last.contains(":") || last.contains("@");
    }

    /** Returns a problem if the release has no official image. An image with another name or with an explicit tag is not checked. */
    public Optional<String> problem(KafkaRelease release) {
        return official && !release.isAtLeast(3, 7)
                ? Optional.of("There is no official image of Kafka " + release
                        + ": use 3.7.0 or later, or choose another image with image(...)")
                : Optional.empty();
    }

    @Override
    public String toString() {
        return name;
    }
}
