// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.journal;

import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.TargetReplicas;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * Derives an id from the content of a reassignment plan. The
 * same plan always has the same id, so a restarted process can find the saved progress of the reassignment.
 */
public final class PlanId {
    /** Hex digits of the hash. With 128 bits, collisions are negligible. */
    private static final int LENGTH = 32;

    private PlanId() {}

    /**
     * Returns the id of a plan.
     *
     * @param plan the plan
     * @return 32 hexadecimal digits that depend on the cluster id, the topic ids, the original and target replicas of each move, and the
     *     target log dirs. If the plan has no moves, the id depends on the cluster id and on the goal that you requested
     */
    public static String of(ReassignmentPlan plan) {
        Map<String, Uuid> topicIds = new HashMap<>();
        for (ReplicaMap.Topic topic : plan.before().topics()) {
            topicIds.put(topic.name(), topic.id());
        }
        MessageDigest digest = sha256();
        add(digest, "cluster", plan.clusterId());
        for (PartitionMove move : plan.moves()) {
            String topic = move.partition().topic();
            add(digest, topic, String.valueOf(topicIds.get(topic)));
            int index = move.partition().partition();
            add(digest, index + ":" + move.from(), index + ":" + move.to());
        }
        for (LogDirMove move : plan.logDirMoves()) {
            add(digest, move.topic() + "-" + move.partition(), move.broker() + ":" + move.logDir());
        }
        if (plan.moves().isEmpty() && plan.logDirMoves().isEmpty()) {
            // Such a run may have adopted copies, or been cancelled. A plan for another goal must not resume it.
            ReassignmentGoal goal = plan.request().goal();
            add(
                    digest,
                    "goal",
                    goal instanceof ReassignmentGoal.ExplicitTarget target
                            ? target.placements().stream()
                                    .map(PlanId::storedText)
                                    .collect(Collectors.joining(", ", "[", "]"))
                            : String.valueOf(plan.facts().get("goal")));
        }
        return HexFormat.of().formatHex(digest.digest()).substring(0, LENGTH);
    }

    /** Journals are found by the id, so this text must stay as it is if the record or its components are renamed. */
    private static String storedText(TargetReplicas target) {
        return "TargetReplicas[topic=" + target.topic() + ", partition=" + target.partition() + ", replicas="
                + target.replicas() + ", logDirs=" + target.logDirs() + "]";
    }

    private static void add(MessageDigest digest, String name, String value) {
        digest.update((name + "\0" + value + "\0").getBytes(StandardCharsets.UTF_8));
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }
}
