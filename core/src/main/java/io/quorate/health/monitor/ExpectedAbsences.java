// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import java.util.Set;

/**
 * The own topics that an application may work without the monitor seeing. {@link OwnTopics} reports their absence as {@code UNKNOWN}.
 *
 * @param mayBeHidden see {@link HealthMonitorBuilder#topicsThatMayBeHidden}
 * @param mayComeLater see {@link HealthMonitorBuilder#topicsThatMayComeLater}
 */
record ExpectedAbsences(Set<String> mayBeHidden, Set<String> mayComeLater) {
    static final ExpectedAbsences NONE = new ExpectedAbsences(Set.of(), Set.of());
}
