// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import com.google.errorprone.annotations.CheckReturnValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Messages about the restrictions and risks that a host's setup imposes on a restart. Each gives a problem and its remedy. Immutable. */
public final class HostLimits {
    /** A host without limits. */
    public static final HostLimits NONE = of(List.of(), List.of(), Map.of());

    private final Optional<String> refusal;
    private final List<String> obstacles;
    private final List<String> warnings;
    private final Map<String, String> fixedSettings;
    private final Optional<String> worldReadableFile;
    private final Set<String> exposedSecretKeys;

    private HostLimits(
            Optional<String> refusal,
            List<String> obstacles,
            List<String> warnings,
            Map<String, String> fixedSettings,
            Optional<String> worldReadableFile,
            Set<String> exposedSecretKeys) {
        this.refusal = refusal;
        this.obstacles = List.copyOf(obstacles);
        this.warnings = List.copyOf(warnings);
        this.fixedSettings = Map.copyOf(fixedSettings);
        this.worldReadableFile = worldReadableFile;
        this.exposedSecretKeys = Set.copyOf(exposedSecretKeys);
    }

    /**
     * Returns the limits of a host.
     *
     * @param obstacles the reasons why the node cannot be restarted safely
     * @param warnings the problems that may occur during a restart
     * @param fixedSettings for each config key that cannot be changed, the reason why a change would not take effect; the key {@code *}
     *     stands for every setting
     * @return the limits
     */
    public static HostLimits of(List<String> obstacles, List<String> warnings, Map<String, String> fixedSettings) {
        return new HostLimits(Optional.empty(), obstacles, warnings, fixedSettings, Optional.empty(), Set.of());
    }

    /**
     * Returns the limits of a host that the lifecycle cannot use at all. Never return them for a host that merely does not respond, because
     * they also refuse the resumption and the rollback of a run.
     *
     * @param reason what is wrong with the host, and the remedy
     * @return the limits
     */
    public static HostLimits refused(String reason) {
        return new HostLimits(Optional.of(reason), List.of(), List.of(), Map.of(), Optional.empty(), Set.of());
    }

    /**
     * Returns these limits for a host that writes no new secret to the node's properties file, because every user can read that file.
     *
     * @param path the path of the file on the host
     * @param exposedSecretKeys the keys for which the file already has a secret; the host accepts the same value again
     * @return the new limits
     */
    @CheckReturnValue
    public HostLimits withWorldReadableFile(String path, Set<String> exposedSecretKeys) {
        return new HostLimits(refusal, obstacles, warnings, fixedSettings, Optional.of(path), exposedSecretKeys);
    }

    /** {@return the path of the node's properties file, if the host writes no new secret to it because every user can read it} */
    public Optional<String> worldReadableFile() {
        return worldReadableFile;
    }

    /** {@return the keys for which the {@link #worldReadableFile} already has a secret} */
    public Set<String> exposedSecretKeys() {
        return exposedSecretKeys;
    }

    /** {@return why the host cannot be used at all} It blocks every plan and run on the cluster, and cannot be overridden. */
    public Optional<String> refusal() {
        return refusal;
    }

    /** {@return the reasons why the node cannot be restarted safely; any reason blocks a plan that restarts the node} */
    public List<String> obstacles() {
        return obstacles;
    }

    /** {@return the problems that may occur during a restart} */
    public List<String> warnings() {
        return warnings;
    }

    /**
     * Returns why a change to a setting would not take effect.
     *
     * @param key the setting
     * @return the reason, or empty if the setting can be changed
     */
    public Optional<String> settingObstacle(String key) {
        return Optional.ofNullable(fixedSettings.getOrDefault(key, fixedSettings.get("*")));
    }
}
