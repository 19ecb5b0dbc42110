// SPDX-License-Identifier: Apache-2.0
/** Upgrades and restarts clusters. Start at {@link io.quorate.upgrade.Upgrades}. */
module io.quorate.upgrade {
    requires transitive io.quorate.core;
    requires com.fasterxml.jackson.core;
    requires com.j2html;
    requires org.slf4j;

    // Optional jars.
    requires static io.quorate.testkit;
    requires static kubernetes.client.api;
    requires static kubernetes.model.apps;
    requires static kubernetes.model.core;

    exports io.quorate.upgrade;
    exports io.quorate.upgrade.execute;
    exports io.quorate.upgrade.journal;
    exports io.quorate.upgrade.json;
    exports io.quorate.upgrade.lifecycle;
    exports io.quorate.upgrade.lifecycle.kubernetes;
    exports io.quorate.upgrade.migration.plan;
    exports io.quorate.upgrade.migration.state;
    exports io.quorate.upgrade.observe;
    exports io.quorate.upgrade.plan;
    exports io.quorate.upgrade.progress;
    exports io.quorate.upgrade.report;
    exports io.quorate.upgrade.state;
    exports io.quorate.upgrade.testcluster;
    exports io.quorate.upgrade.version;
}
