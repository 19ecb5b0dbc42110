// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.quorate.problem.Problem;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.internal.WriteRefusedException;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes StatefulSets for {@link KubernetesLifecycle}. Each change checks and records the run's fence in an annotation. It uses
 * optimistic locking, and is repeated if the API server reports a conflict.
 */
final class StatefulSets {
    private static final Pattern FENCE = Pattern.compile("(.+)/([0-9]{1,18})");
    private static final Set<Integer> REJECTIONS = Set.of(400, 401, 403, 404, 409, 422);
    private static final int CONFLICT = 409;
    private static final int ATTEMPTS = 10;

    private final KubernetesClient client;
    private final String container;

    StatefulSets(KubernetesClient client, String container) {
        this.client = client;
        this.container = container;
    }

    @Nullable
    StatefulSet find(NodeSet set) {
        return client.apps()
                .statefulSets()
                .inNamespace(set.namespace())
                .withName(set.name())
                .get();
    }

    KafkaContainerSpec template(NodeSet set, int nodeId) {
        return template(get(set, nodeId), set, nodeId);
    }

    /** The container of the pod that would replace the present one. */
    KafkaContainerSpec nextPod(NodeSet set, int nodeId, Optional<KafkaPod> present) {
        StatefulSet found = get(set, nodeId);
        KafkaContainerSpec next = template(found, set, nodeId);
        // The status names the template's revision only once the controller has observed the latest generation.
        Optional<String> revision = Optional.ofNullable(found.getStatus())
                .filter(status -> Objects.equals(
                        status.getObservedGeneration(), found.getMetadata().getGeneration()))
                .map(status -> status.getUpdateRevision());
        present.ifPresent(pod -> pod.addInjectedVariables(next, revision));
        return next;
    }

    List<String> claimTemplates(NodeSet set, int nodeId) {
        return get(set, nodeId).getSpec().getVolumeClaimTemplates().stream()
                .map(claim -> claim.getMetadata().getName())
                .toList();
    }

    private StatefulSet get(NodeSet set, int nodeId) {
        @Nullable StatefulSet found = find(set);
        if (found == null) {
            // Strimzi uses a resource of its own in place of StatefulSets.
            pod(set, nodeId).ifPresent(pod -> requireNoOwner(pod, "pod " + set.pod(nodeId), nodeId));
            throw refusal(
                    nodeId,
                    Problem.Kind.NOT_FOUND,
                    set.describe() + " does not exist. Check its name. If an operator such as"
                            + " Strimzi manages the pods, upgrade through its resource.");
        }
        return found;
    }

    Optional<Pod> pod(NodeSet set, int nodeId) {
        return Optional.ofNullable(client.pods()
                .inNamespace(set.namespace())
                .withName(set.pod(nodeId))
                .get());
    }

    Optional<KafkaVersion> release(NodeSet set, String image) {
        return history(set).release(image);
    }

    /** Returns a copy, which is empty if the StatefulSet does not exist. */
    ImageHistory history(NodeSet set) {
        return new ImageHistory(new HashMap<>(
                Optional.ofNullable(find(set)).map(StatefulSets::annotations).orElse(Map.of())));
    }

    /** Until the StatefulSet controller has seen the latest template, it would recreate a pod from an older one. */
    boolean hasObservedLatestGeneration(NodeSet set, int nodeId) {
        StatefulSet found = get(set, nodeId);
        return Optional.ofNullable(found.getStatus())
                .map(status -> status.getObservedGeneration())
                .map(observed -> observed >= found.getMetadata().getGeneration())
                .orElse(true);
    }

    private KafkaContainerSpec template(StatefulSet found, NodeSet set, int nodeId) {
        return KafkaContainerSpec.of(found.getSpec().getTemplate().getSpec(), container)
                .orElseThrow(() -> new LifecycleException(
                        nodeId,
                        set.describe() + " has no container " + container
                                + ". Set the Kafka container with KubernetesLifecycleBuilder.container(name).",
                        null));
    }

    void recordOwner(NodeSet set, int nodeId, Fence fence) {
        edit(set, nodeId, fence, (template, annotations) -> {});
    }

    /** Changes the template and the annotations. */
    interface Edit {
        void apply(KafkaContainerSpec template, Map<String, String> annotations);
    }

    void edit(NodeSet set, int nodeId, Fence fence, Edit change) {
        retryingConflicts(() -> {
            StatefulSet before = get(set, nodeId);
            requireFence(before, nodeId, fence);
            StatefulSet after = edited(before, set, nodeId, change);
            after.getMetadata().getAnnotations().put(KubernetesLifecycle.OWNER, fence.toString());
            if (!after.equals(before)) {
                client.resource(after).lockResourceVersion().update();
            }
        });
    }

    /** Refuses what {@link #edit} would refuse, and writes nothing. */
    void dryRun(NodeSet set, int nodeId, Edit change) {
        edited(get(set, nodeId), set, nodeId, change);
    }

    private StatefulSet edited(StatefulSet before, NodeSet set, int nodeId, Edit change) {
        requireNoOwner(before, set.describe(), nodeId);
        String strategy = Optional.ofNullable(before.getSpec().getUpdateStrategy())
                .map(any -> any.getType())
                .orElse("RollingUpdate");
        if (!"OnDelete".equals(strategy)) {
            throw refusal(
                    nodeId,
                    set.describe() + " has updateStrategy " + strategy
                            + ", so Kubernetes would restart its pods by itself. Set it to OnDelete.");
        }
        StatefulSet after = new StatefulSetBuilder(before).build();
        Map<String, String> annotations = new HashMap<>(annotations(before));
        change.apply(template(after, set, nodeId), annotations);
        after.getMetadata().setAnnotations(annotations);
        return after;
    }

    static void retryingConflicts(Runnable update) {
        for (int attempt = 1; ; attempt++) {
            try {
                update.run();
                return;
            } catch (KubernetesClientException e) {
                if (e.getCode() != CONFLICT || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** Marks a failed write that was never sent, or that the API server rejected. After a server error, a write may still be applied. */
    static void markIfRejected(LifecycleException failure) {
        boolean isRejected = failure.getCause() == null
                || (failure.getCause() instanceof KubernetesClientException answer
                        && REJECTIONS.contains(answer.getCode()));
        if (isRejected) {
            WriteRefusedException.mark(failure);
        }
    }

    /** Refuses a change that this lifecycle cannot make in such a set-up. */
    static LifecycleException refusal(int nodeId, String why) {
        return refusal(nodeId, Problem.Kind.UNSUPPORTED, why);
    }

    static LifecycleException refusal(int nodeId, Problem.Kind kind, String why) {
        return new LifecycleException(nodeId, kind, "Refused to change node " + nodeId + ": " + why, null);
    }

    private static void requireNoOwner(HasMetadata object, String name, int nodeId) {
        if (!object.getMetadata().getOwnerReferences().isEmpty()) {
            var owner = object.getMetadata().getOwnerReferences().getFirst();
            throw refusal(
                    nodeId,
                    name + " belongs to " + owner.getKind() + " " + owner.getName()
                            + ", whose operator would undo every change. Upgrade through the operator.");
        }
    }

    /** Refuses the caller if the StatefulSet records a higher fencing token, or the same token of another run. */
    private static void requireFence(StatefulSet found, int nodeId, Fence fence) {
        Matcher owner = FENCE.matcher(annotations(found).getOrDefault(KubernetesLifecycle.OWNER, ""));
        if (owner.matches()) {
            Fence recorded = new Fence(owner.group(1), Math.max(1, Long.parseLong(owner.group(2))));
            if (recorded.token() > fence.token() || (recorded.token() == fence.token() && !recorded.equals(fence))) {
                throw new FencedException(nodeId, fence, recorded);
            }
        }
    }

    private static Map<String, String> annotations(StatefulSet set) {
        return Optional.ofNullable(set.getMetadata().getAnnotations()).orElse(Map.of());
    }
}
