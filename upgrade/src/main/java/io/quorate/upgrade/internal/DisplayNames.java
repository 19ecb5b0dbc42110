// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal;

import java.util.Locale;

/**
 * Translates the enum constants of eras, rolls, phases and node stages into the words that plans, progress and messages show. The constants
 * cannot simply be renamed, because plans and journals store their names.
 */
public final class DisplayNames {
    private DisplayNames() {}

    public static String of(Enum<?> constant) {
        return of(constant.name());
    }

    public static String of(String constant) {
        return switch (constant) {
            case "KRAFT" -> "KRaft";
            case "ZOOKEEPER" -> "ZooKeeper";
            case "BINARIES" -> "upgrade";
            case "PROTOCOL" -> "upgrade the inter-broker protocol";
            case "MESSAGE_FORMAT" -> "upgrade the message format";
            case "BACK" -> "roll back";
            case "MIGRATION_MODE" -> "restart in migration mode";
            case "KRAFT_MODE" -> "restart in KRaft mode";
            case "WITHOUT_ZOOKEEPER" -> "restart without ZooKeeper";
            case "BACK_TO_MIGRATION_MODE" -> "roll back to migration mode";
            case "BACK_TO_ZOOKEEPER_MODE" -> "roll back to ZooKeeper mode";
            case "SWAPPING" -> "applying release and settings";
            case "AT_GATE" -> "waiting";
            default -> constant.toLowerCase(Locale.ROOT).replace('_', ' ');
        };
    }
}
