// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import java.time.Duration;

/**
 * A fault that a {@link FaultSchedule} can inject into a test cluster. Network faults need the cluster builder's {@code links()} option,
 * which puts a proxy in front of every listener.
 */
public enum FaultKind {
    /** Kills the node with SIGKILL, then restarts it. */
    KILL {
        @Override
        Fault begin(Faults faults, Target target) {
            return faults.kill(target);
        }
    },
    /** Stops the node with SIGTERM, then restarts it. */
    STOP {
        @Override
        Fault begin(Faults faults, Target target) {
            return faults.stop(target);
        }
    },
    /** Freezes the node with SIGSTOP, then resumes it with SIGCONT. */
    PAUSE {
        @Override
        Fault begin(Faults faults, Target target) {
            return faults.pause(target);
        }
    },
    /** Isolates the node from all other nodes and all clients. Requires a cluster built with {@code links()}. */
    CUT {
        @Override
        Fault begin(Faults faults, Target target) {
            return faults.links(target).cut();
        }
    },
    /** Isolates the node from the other brokers only. Requires a cluster built with {@code links()}. */
    CUT_FROM_BROKERS {
        @Override
        Fault begin(Faults faults, Target target) {
            return faults.links(target).with(Peers.BROKERS).cut();
        }
    },
    /** Isolates the node from the controllers only. Requires a cluster built with {@code links()}. */
    CUT_FROM_CONTROLLERS {
        @Override
        Fault begin(Faults faults, Target target) {
            return faults.links(target).with(Peers.CONTROLLERS).cut();
        }
    },
    /** Isolates the node from clients only. Requires a cluster built with {@code links()}. */
    CUT_FROM_CLIENTS {
        @Override
        Fault begin(Faults faults, Target target) {
            return faults.links(target).with(Peers.CLIENTS).cut();
        }
    },
    /** Adds 100 ms of latency in each direction on all the node's connections. Requires a cluster built with {@code links()}. */
    SLOW {
        @Override
        Fault begin(Faults faults, Target target) {
            return faults.links(target).slow(LATENCY);
        }
    };

    private static final Duration LATENCY = Duration.ofMillis(100);

    abstract Fault begin(Faults faults, Target target);

    boolean needsLinks() {
        return compareTo(CUT) >= 0;
    }
}
