// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.cluster.ClusterState;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicReport;
import io.quorate.topic.apply.ReconcileResult;
import io.quorate.topic.apply.StartUpPolicy;
import io.quorate.topic.apply.StepResult;
import io.quorate.topic.apply.TopicReconciler;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;

/** Compares declared topics with the cluster, and changes what the properties allow. */
final class TopicCheck {
    /** Half of the default call timeout of {@link TopicReconciler}. */
    private static final int MAX_REQUEST_TIMEOUT_MS = 5_000;

    private final Admin admin;
    private final QuorateProperties.StartUp settings;
    private final TopicConsent[] consents;

    TopicCheck(Admin admin, QuorateProperties.StartUp settings) {
        this.admin = admin;
        this.settings = settings;
        this.consents = settings.consents().entrySet().stream()
                .flatMap(entry -> entry.getValue().stream().map(risk -> new TopicConsent(entry.getKey(), risk)))
                .toArray(TopicConsent[]::new);
    }

    /** What was declared, what was found in the end, and what was done for it. */
    record Found(TopicPolicies policies, TopicReport report, List<StepResult> steps) {}

    /**
     * Looks once if everything is as declared. The admin client itself waits for a cluster that does not answer yet. Only what is to
     * be created or changed is tried again.
     */
    Found check(TopicPolicies declared, Mode mode) {
        TopicReport report = TopicReconciler.builder(admin)
                .callTimeout(settings.timeout())
                .build()
                .observe(declared);
        Set<String> open = ReplicaChoice.open(report);
        TopicPolicies policies = declared;
        if (!open.isEmpty()) {
            policies = ReplicaChoice.decide(declared, open, ReplicaChoice.replicas(nodes()));
            report = policies.validate(report.state());
        }
        if (report.isAsDeclared() || mode == Mode.VALIDATE) {
            return new Found(policies, report, List.of());
        }
        ReconcileResult result = TopicReconciler.using(admin)
                .start(policies, mode, StartUpPolicy.waitUpTo(settings.timeout()), consents)
                .result()
                .orElseThrow();
        return new Found(policies, result.after(), result.results());
    }

    private ClusterState nodes() {
        return ClusterObserver.builder(admin)
                .callTimeout(settings.timeout())
                .sections(EnumSet.of(Section.QUORUM))
                .build()
                .observe();
    }

    /** With Kafka's request timeout of 30 s, one frozen broker uses up the whole call. A value that the user has set stays. */
    static Map<String, Object> adminConfigs(Map<String, Object> configured, Duration timeout) {
        Map<String, Object> configs = new HashMap<>(configured);
        configs.putIfAbsent(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, (int)
                Math.min(MAX_REQUEST_TIMEOUT_MS, timeout.toMillis() / 2));
        return configs;
    }
}
