// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import java.util.function.IntFunction;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;

/**
 * Creates Quorate's own topics, those for claims and for the canary of an upgrade, with as many replicas as the usable brokers allow. A
 * cordoned broker is listed like any other, but the controller places no replica on it.
 */
public final class UsableReplicas {
    private UsableReplicas() {}

    /**
     * Calls {@code creation} with the wanted replication factor, and with the next lower one for as long as it throws that there are too few
     * brokers. Returns the result of the call that succeeded.
     */
    public static <T> T createWithUpTo(int wanted, IntFunction<T> creation) {
        for (int replicas = wanted; ; replicas--) {
            try {
                return creation.apply(replicas);
            } catch (InvalidReplicationFactorException e) {
                if (replicas <= 1) {
                    throw e;
                }
            }
        }
    }
}
