// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.FieldsV1;
import io.fabric8.kubernetes.api.model.Pod;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.ProcessState;
import io.quorate.upgrade.lifecycle.StopMode;
import io.quorate.upgrade.lifecycle.StopRequest;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** What the status of a pod says about the Kafka process in it. */
record KafkaPod(Pod pod, String container) {
    /** What Kubernetes uses if the pod names none. */
    private static final long DEFAULT_GRACE_SECONDS = 30;

    /**
     * The grace period for deleting the pod. It is at least a second: zero would remove the pod by force, without waiting for its process
     * to end.
     */
    Duration grace() {
        long own = Objects.requireNonNullElse(pod.getSpec().getTerminationGracePeriodSeconds(), DEFAULT_GRACE_SECONDS);
        long granted = Objects.requireNonNullElse(pod.getMetadata().getDeletionGracePeriodSeconds(), 0L);
        return Duration.ofSeconds(Math.max(1, Math.max(own, granted)));
    }

    Duration graceFor(StopRequest request) {
        return request.mode() == StopMode.KILL
                ? Duration.ofSeconds(1)
                : Collections.max(List.of(grace(), request.timeout()));
    }

    String uid() {
        return pod.getMetadata().getUid();
    }

    Optional<KafkaContainerSpec> template() {
        return KafkaContainerSpec.of(pod.getSpec(), container);
    }

    /**
     * Adds to {@code next} the variables that admission webhooks put into this pod's {@code env}. A pod of the template's current revision
     * gives its whole {@code env}. {@code envFrom} is not copied, because an injected Secret would hide real edits.
     */
    void addInjectedVariables(KafkaContainerSpec next, Optional<String> templateRevision) {
        String podRevision = pod.getMetadata().getLabels().get("controller-revision-hash");
        KafkaContainerSpec present = template().orElse(next);
        if (templateRevision.isPresent() && templateRevision.get().equals(podRevision)) {
            next.setEnvironment(present.environment());
        } else if (isManaged("f:name")) {
            // The API server records the fields of a new pod before webhooks run, so what they add has no manager.
            // The test of f:name shows that the container is recorded at all, or every variable would look injected.
            Stream<EnvVar> added =
                    present.environment().stream().filter(one -> !isManaged("f:env", managedFieldsKey(one.getName())));
            next.setEnvironment(
                    Stream.concat(added, next.environment().stream()).toList());
        }
    }

    /** Whether {@code managedFields} lists a field of the Kafka container. */
    private boolean isManaged(String... field) {
        Stream<?> found = pod.getMetadata().getManagedFields().stream()
                .flatMap(entry -> Stream.ofNullable(entry.getFieldsV1()).map(FieldsV1::getAdditionalProperties));
        for (String step : Stream.concat(
                        Stream.of("f:spec", "f:containers", managedFieldsKey(container)), Stream.of(field))
                .toList()) {
            found = found.map(fields -> fields instanceof Map<?, ?> map ? map.get(step) : null);
        }
        return found.anyMatch(Objects::nonNull);
    }

    private static String managedFieldsKey(String name) {
        return "k:{\"name\":\"" + name + "\"}";
    }

    boolean isDeleted() {
        return pod.getMetadata().getDeletionTimestamp() != null;
    }

    boolean isRunning() {
        return kafkaContainerStatus()
                .map(ContainerStatus::getState)
                .map(ContainerState::getRunning)
                .isPresent();
    }

    /** Whether the StatefulSet controller counts the pod as running and ready. That takes all its containers, not only Kafka's. */
    boolean isReady() {
        return !isDeleted()
                && Stream.ofNullable(pod.getStatus())
                        .filter(status -> "Running".equals(status.getPhase()))
                        .flatMap(status -> status.getConditions().stream())
                        .anyMatch(condition ->
                                "Ready".equals(condition.getType()) && "True".equals(condition.getStatus()));
    }

    /** Kafka or an init container has exited, and the kubelet has not started it again yet. */
    boolean hasCrashed() {
        return decisiveContainerStatus()
                .filter(status -> status.getState().getRunning() == null)
                .flatMap(KafkaPod::lastExitCode)
                .isPresent();
    }

    /** The container whose log explains the state of the pod. */
    String containerToRead() {
        return runningInitContainer()
                .or(() -> decisiveContainerStatus().map(ContainerStatus::getName))
                .orElse(container);
    }

    NodeStatus status(int nodeId, Optional<KafkaVersion> version) {
        return new NodeStatus(
                nodeId,
                isRunning() ? ProcessState.RUNNING : ProcessState.STOPPED,
                Optional.of(uid()),
                version,
                decisiveContainerStatus()
                        .flatMap(KafkaPod::lastExitCode)
                        .map(OptionalInt::of)
                        .orElseGet(OptionalInt::empty),
                isRunning() ? Optional.empty() : Optional.of(whyNotRunning()));
    }

    /** The init container that has not finished yet. A sidecar is an init container too, but Kafka does not wait for its end. */
    private Optional<String> runningInitContainer() {
        return Stream.ofNullable(pod.getStatus())
                .flatMap(status -> status.getInitContainerStatuses().stream())
                .filter(status -> status.getState() != null && status.getState().getRunning() != null)
                .map(ContainerStatus::getName)
                .filter(name -> pod.getSpec().getInitContainers().stream()
                        .anyMatch(init -> name.equals(init.getName()) && !"Always".equals(init.getRestartPolicy())))
                .findFirst()
                .filter(name -> !isRunning());
    }

    private String whyNotRunning() {
        return runningInitContainer()
                .map(name -> "its init container " + name + " has not finished, and its log may say why: kubectl -n "
                        + pod.getMetadata().getNamespace() + " logs "
                        + pod.getMetadata().getName() + " -c " + name)
                .orElseGet(this::reasonGivenByKubernetes);
    }

    private String reasonGivenByKubernetes() {
        return decisiveContainerStatus()
                .map(ContainerStatus::getState)
                .map(ContainerState::getWaiting)
                .map(waiting -> waiting.getReason() + (waiting.getMessage() == null ? "" : ": " + waiting.getMessage()))
                .or(() -> Stream.ofNullable(pod.getStatus())
                        .flatMap(status -> status.getConditions().stream())
                        .filter(condition -> "Unschedulable".equals(condition.getReason()))
                        .map(condition -> "Unschedulable: " + condition.getMessage())
                        .findFirst())
                .orElse("its container is not running");
    }

    /** Kafka's container, or the init container that keeps it from starting. */
    private Optional<ContainerStatus> decisiveContainerStatus() {
        return kafkaContainerStatus()
                .filter(status -> isRunning() || lastExitCode(status).isPresent())
                .or(() -> Stream.ofNullable(pod.getStatus())
                        .flatMap(status -> status.getInitContainerStatuses().stream())
                        .filter(status -> status.getState().getRunning() == null
                                && !lastExitCode(status).equals(Optional.of(0)))
                        .findFirst())
                .or(this::kafkaContainerStatus);
    }

    private Optional<ContainerStatus> kafkaContainerStatus() {
        return Stream.ofNullable(pod.getStatus())
                .flatMap(status -> status.getContainerStatuses().stream())
                .filter(status -> container.equals(status.getName()))
                .findFirst();
    }

    private static Optional<Integer> lastExitCode(ContainerStatus status) {
        return Optional.ofNullable(status.getState())
                .map(ContainerState::getTerminated)
                .or(() -> Optional.ofNullable(status.getLastState()).map(ContainerState::getTerminated))
                .map(ContainerStateTerminated::getExitCode);
    }
}
