// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.quorate.problem.Problem;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.internal.StopPostponedException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Tells {@link KubernetesLifecycle} whether Kubernetes would create a node's pod now. With {@code podManagementPolicy: OrderedReady}, the
 * default, it creates a pod only while all pods with a lower ordinal are ready.
 */
record PodOrder(KubernetesClient client, NodeSet set, int nodeId, String container) {

    /**
     * Returns only if the pod with that uid can be deleted at once without leaving a running broker down. Otherwise it waits, because a
     * readiness probe can pass long after its broker has rejoined the cluster, and then throws. The cause is a
     * {@link StopPostponedException} if the obstacle is gone. A pod in which Kafka does not run is never held back.
     *
     * @param await waits for a condition, and returns whether it was met in time
     */
    void requireReplaceable(String uid, Predicate<BooleanSupplier> await) {
        if (obstacleToDeletion(uid).isEmpty()) {
            return;
        }
        Optional<String> obstacle =
                await.test(() -> obstacleToDeletion(uid).isEmpty()) ? Optional.empty() : obstacleToDeletion(uid);
        if (obstacle.isPresent()) {
            throw StatefulSets.refusal(nodeId, Problem.Kind.UNSAFE, "its pod was left running. " + obstacle.get());
        }
        throw new LifecycleException(
                nodeId,
                "Pod " + set.pod(nodeId)
                        + " was not deleted, because it had to wait for a lower pod, and the stop may no"
                        + " longer be safe. Check the cluster, then repeat the call.",
                new StopPostponedException());
    }

    private Optional<String> obstacleToDeletion(String uid) {
        return obstacleToCreation()
                .filter(_ -> pod(set.pod(nodeId))
                        .filter(pod -> pod.uid().equals(uid) && pod.isRunning() && !pod.isDeleted())
                        .isPresent());
    }

    /** Why the node has no pod, with the remedy. Empty if it has one, or if no lower pod holds it back. */
    Optional<String> explainMissingPod() {
        return pod(set.pod(nodeId)).isPresent() ? Optional.empty() : obstacleToCreation();
    }

    private Optional<String> obstacleToCreation() {
        @Nullable StatefulSet found = new StatefulSets(client, container).find(set);
        // The API server fills in the default policy.
        if (found == null || !"OrderedReady".equals(found.getSpec().getPodManagementPolicy())) {
            return Optional.empty();
        }
        return IntStream.range(0, set.index(nodeId))
                .mapToObj(index -> set.name() + "-" + (set.firstOrdinal() + index))
                .filter(lower -> pod(lower).filter(KafkaPod::isReady).isEmpty())
                .findFirst()
                .map(lower -> "Kubernetes does not create pod " + set.pod(nodeId) + " while pod " + lower
                        + " is not ready, because " + set.describe() + " has podManagementPolicy OrderedReady. Repair "
                        + lower + ", then repeat the call. If it cannot become ready first, delete the StatefulSet with"
                        + " --cascade=orphan, which keeps its pods, and create it again with its present template and"
                        + " annotations, and with podManagementPolicy Parallel.");
    }

    private Optional<KafkaPod> pod(String name) {
        @Nullable
        Pod pod = client.pods().inNamespace(set.namespace()).withName(name).get();
        return Optional.ofNullable(pod).map(found -> new KafkaPod(found, container));
    }
}
