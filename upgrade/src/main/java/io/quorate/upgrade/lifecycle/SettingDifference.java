// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

/**
 * How a setting came to differ from a saved copy of the node's configuration.
 *
 * @see BrokerLifecycle#compareAccessSettings
 */
public enum SettingDifference {
    /** It has not changed since the lifecycle last wrote the configuration, so its value may be that of a run. */
    BEFORE_LAST_WRITE,
    /** Somebody has changed it since the lifecycle last wrote the configuration. */
    AFTER_LAST_WRITE,
    /** The lifecycle does not know what it last wrote. */
    UNKNOWN
}
