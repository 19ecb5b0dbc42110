// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

import io.quorate.Quorate;
import io.quorate.QuorateConnector;
import io.quorate.backup.plan.OffsetRestore;
import io.quorate.health.HealthPolicy;
import io.quorate.internal.context.FeatureContext;
import io.quorate.records.Records;
import io.quorate.topic.Risk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;

/** All that a user's program has: a client, names and a working directory. */
final class User implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    final Map<String, Object> config;
    final Names names;
    final Path directory;
    final HealthPolicy.Builder health =
            HealthPolicy.builder().toleratedVoters(0).usable(0, 0);
    Admin admin;
    boolean acknowledgesVisibility;
    Risk[] accepted = {};
    OffsetRestore offsets = OffsetRestore.EXACT;
    /** For operations that involve hosts or a second cluster; not set in a child process. */
    Environment environment;

    User(Map<String, Object> config, Names names, Path directory) {
        this.config = config;
        this.names = names;
        this.directory = directory;
        admin = Admin.create(config);
    }

    Quorate quorate() {
        QuorateConnector connector = Quorate.connector().callTimeout(TIMEOUT);
        return (acknowledgesVisibility ? connector.assumeAllTopicsVisible() : connector).using(admin);
    }

    /** What {@code Quorate.records()} returns, with the client that a condition may have replaced. */
    Records records() {
        return new Records(FeatureContext.withDefaults(admin).withCallTimeout(TIMEOUT), config, () -> false);
    }

    @Override
    public void close() {
        admin.close(Duration.ofSeconds(1));
    }
}
