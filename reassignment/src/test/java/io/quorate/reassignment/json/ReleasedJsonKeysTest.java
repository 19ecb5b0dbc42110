// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.json;

import io.quorate.architecture.ReleasedJsonKeys;
import io.quorate.error.OperationInterruptedException;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.States;
import io.quorate.reassignment.plan.TargetReplicas;
import java.util.List;
import org.apache.kafka.common.errors.TopicAuthorizationException;

class ReleasedJsonKeysTest extends ReleasedJsonKeys {
    @Override
    protected List<Object> samples() {
        ReassignmentPlan plan = ReassignmentPlanner.plan(
                States.withTopic(States.cluster(1, 2, 3), "orders", List.of(List.of(1, 2))),
                ReassignmentRequest.of(ReassignmentGoal.explicitTarget(TargetReplicas.of("orders", 0, List.of(1, 3)))));
        return List.of(
                new OperationInterruptedException("x"),
                Reason.of(TopicAuthorizationException.class, new Subject.Topic("x"), "x"),
                plan.request(),
                plan.before(),
                plan.after(),
                plan.bound());
    }
}
