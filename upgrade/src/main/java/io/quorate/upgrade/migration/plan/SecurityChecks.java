// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan;

import io.quorate.upgrade.plan.PreflightCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The security settings that controllers need: without them they copy encoded passwords as they are, or authorize nothing. */
final class SecurityChecks {
    private static final String AUTHORIZER = "authorizer.class.name";
    static final String ENCODER = "password.encoder.secret";

    private final Map<Integer, NodeSettings> brokers;
    private final MigrationRequest request;

    SecurityChecks(Map<Integer, NodeSettings> brokers, MigrationRequest request) {
        this.brokers = brokers;
        this.request = request;
    }

    /** Receives the findings. */
    interface Report {
        void failed(PreflightCheck check, List<String> saw, String remedy);
    }

    void check(Report report) {
        List<String> missing = new ArrayList<>();
        if (isInFiles(ENCODER) && !given(ENCODER)) {
            missing.add(ENCODER + ": brokers have it, and without it controllers take encoded passwords for passwords");
        }
        if (brokers.values().stream().anyMatch(one -> one.value(AUTHORIZER).isPresent()) && !given(AUTHORIZER)) {
            missing.add(AUTHORIZER + " with super.users: brokers check ACLs, for example with "
                    + MigrationSettings.NEW_AUTHORIZER);
        }
        Set<String> zookeeper = new TreeSet<>();
        brokers.values().forEach(one -> one.inFile().stream()
                .filter(key -> key.startsWith("zookeeper.ssl.")
                        || key.equals("zookeeper.set.acl")
                        || key.equals("zookeeper.clientCnxnSocket"))
                .filter(key -> !given(key))
                .forEach(zookeeper::add));
        zookeeper.forEach(key -> missing.add(key + ": brokers have it to reach ZooKeeper"));
        if (!missing.isEmpty()) {
            report.failed(
                    PreflightCheck.CONFIGS,
                    missing,
                    "Give it to the controllers with MigrationRequest.Builder.controllerSetting.");
        }
    }

    private boolean isInFiles(String key) {
        return brokers.values().stream().anyMatch(one -> one.inFile().contains(key));
    }

    private boolean given(String key) {
        return request.controllerSettings().containsKey(key);
    }
}
