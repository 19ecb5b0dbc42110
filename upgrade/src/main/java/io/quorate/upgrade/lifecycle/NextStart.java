// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import io.quorate.internal.config.BrokerKeys;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a node would start with if it were restarted now: its static configuration, its release and its storage. These differ from what
 * the running process has if someone has edited the node's file or pod template since it started. Immutable.
 *
 * @see BrokerLifecycle#nextStart
 */
public final class NextStart {

    private final SortedMap<String, String> settings;
    private final SortedMap<String, String> unreadable;
    private final Optional<KafkaVersion> release;

    /** Whether each directory is persistent. A directory sorts before those inside it. */
    private final SortedMap<String, Boolean> directories;

    private NextStart(Builder builder) {
        this.settings = Collections.unmodifiableSortedMap(new TreeMap<>(builder.settings));
        this.unreadable = Collections.unmodifiableSortedMap(new TreeMap<>(builder.unreadable));
        this.release = builder.release;
        this.directories = new TreeMap<>(builder.directories);
    }

    /** {@return a builder, initially of a node that sets no key, has an unknown release and keeps all its directories} */
    public static Builder builder() {
        return new Builder();
    }

    /** {@return the values of the requested keys} A key that is neither here nor {@link #unreadable()} is not set. */
    public SortedMap<String, String> settings() {
        return settings;
    }

    /** {@return the requested keys whose values could not be determined, each with the reason} */
    public SortedMap<String, String> unreadable() {
        return unreadable;
    }

    /** {@return the release, or empty if it is unknown} */
    public Optional<KafkaVersion> release() {
        return release;
    }

    /**
     * Returns whether a restart discards the content of a directory. The innermost declared directory that contains it decides.
     *
     * @param directory an absolute path on the node
     * @return {@code false} if the directory is persistent, or if no declared directory contains it
     */
    public boolean isEphemeral(String directory) {
        String path = normalized(directory);
        return directories.entrySet().stream()
                .filter(declared -> path.startsWith(declared.getKey()))
                .reduce((outer, inner) -> inner)
                .filter(innermost -> !innermost.getValue())
                .isPresent();
    }

    private static String normalized(String directory) {
        return (directory.strip() + "/").replaceAll("/(\\.?/)+", "/");
    }

    @Override
    public String toString() {
        return "NextStart[settings=" + Secrets.hide(settings) + ", unreadable=" + unreadable + ", release=" + release
                + ", persistent=" + directories + "]";
    }

    /** Builds a {@link NextStart}. For the same key or directory, a later call replaces an earlier one. Not thread-safe. */
    public static final class Builder {

        private final Map<String, String> settings = new TreeMap<>();
        private final Map<String, String> unreadable = new TreeMap<>();
        private final Map<String, Boolean> directories = new TreeMap<>();
        private Optional<KafkaVersion> release = Optional.empty();

        private Builder() {}

        /**
         * Sets the value of a key. A value that refers to a config provider or a variable counts as unreadable.
         *
         * @param key the Kafka config key
         * @param value the value as Kafka will read it
         * @return this builder
         */
        public Builder setting(String key, String value) {
            if (BrokerKeys.hasVariable(value)) {
                return unreadable(Set.of(key), "the value refers to a config provider or a variable");
            }
            unreadable.remove(key);
            settings.put(key, value.strip());
            return this;
        }

        /**
         * Declares that the values of keys are unknown. They are then neither compared nor taken as removed.
         *
         * @param keys the Kafka config keys
         * @param reason a clause for the plan, for example {@code the file is in a Secret}
         * @return this builder
         */
        public Builder unreadable(Set<String> keys, String reason) {
            Objects.requireNonNull(reason, "reason");
            settings.keySet().removeAll(keys);
            keys.forEach(key -> unreadable.put(key, reason));
            return this;
        }

        /**
         * Sets the release that is installed for the next start.
         *
         * @param value the release
         * @return this builder
         */
        public Builder release(KafkaVersion value) {
            this.release = Optional.of(value);
            return this;
        }

        /**
         * Declares that a restart discards the content of a directory, such as the root of a container.
         *
         * @param directory an absolute path on the node
         * @return this builder
         */
        public Builder ephemeral(String directory) {
            directories.put(normalized(directory), false);
            return this;
        }

        /**
         * Declares that a directory inside an ephemeral one survives a restart, such as the mount of a persistent volume.
         *
         * @param directory an absolute path on the node
         * @return this builder
         */
        public Builder persistent(String directory) {
            directories.put(normalized(directory), true);
            return this;
        }

        /** {@return the description of the next start} */
        public NextStart build() {
            return new NextStart(this);
        }
    }
}
