// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.internal;

import java.util.Map;
import java.util.Optional;

/**
 * A change of one limit, as {@link QuotaEffect} judges it for a policy or a restore.
 *
 * @param entity the name by entity type; empty for the default
 * @param from the current limit; empty if there is none
 * @param to the new limit; empty to remove it
 */
public record QuotaChange(
        Map<String, Optional<String>> entity, String key, Optional<Double> from, Optional<Double> to) {}
