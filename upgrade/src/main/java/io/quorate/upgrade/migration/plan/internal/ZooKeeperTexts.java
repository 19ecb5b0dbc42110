// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan.internal;

import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the JSON that Kafka stores in ZooKeeper during a migration. */
public final class ZooKeeperTexts {
    private static final Pattern CONTROLLER = Pattern.compile("\"brokerid\"\\s*:\\s*(\\d+)");
    private static final Pattern OFFSET = Pattern.compile("\"kraft_metadata_offset\"\\s*:\\s*(-?\\d+)");

    private ZooKeeperTexts() {}

    /**
     * Returns the active controller.
     *
     * @param controller the text of {@code /controller}, or an empty string if the znode does not exist
     * @return the node id of the ZooKeeper broker or KRaft controller that is the active controller; empty if the text names none
     */
    public static OptionalInt controller(String controller) {
        Matcher found = CONTROLLER.matcher(controller);
        return found.find() ? OptionalInt.of(Integer.parseInt(found.group(1))) : OptionalInt.empty();
    }

    /**
     * Returns the metadata log offset up to which ZooKeeper is in sync. The active controller writes this offset after every change,
     * including changes that do not affect ZooKeeper (see {@code KRaftMigrationDriver} in Kafka 3.9.2).
     *
     * @param migration the text of {@code /migration}, or an empty string if the znode does not exist
     * @return the offset; empty if the metadata has not been copied to KRaft yet
     */
    public static OptionalLong copiedUpTo(String migration) {
        Matcher found = OFFSET.matcher(migration);
        long offset = found.find() ? Long.parseLong(found.group(1)) : -1;
        return offset < 0 ? OptionalLong.empty() : OptionalLong.of(offset);
    }
}
