// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.internal.Texts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a run has tested on one application, and what it has not. The faults fill it in, and {@link DeliveryReport} and {@link Causes} read
 * it. An injected fault counts as tested only once its effect has been observed.
 */
final class Evidence {
    static final String CRASH = "a crash of the process (use application, with RESTART_APPLICATION)";
    static final String FAILED_SEND = "a failed send (use application, or select FAILED_SENDS)";
    static final String LOST_COMMIT = "a lost commit (use application or restartWith, with LOST_COMMIT)";
    static final String BROKER_LOSS = "the loss of a broker (use three nodes, with KILL_LEADER)";

    /**
     * The untested scenarios that make the run inconclusive. Starts with the four that every run needs. A fault removes its entry once it
     * has tested the scenario, or has found that there is nothing to test.
     */
    final Set<String> gaps = new LinkedHashSet<>(List.of(CRASH, FAILED_SEND, LOST_COMMIT, BROKER_LOSS));

    /** The untested scenarios that may not apply to the application. The report lists them, but the run stays conclusive. */
    final Set<String> limits = new LinkedHashSet<>();

    /** The observed effects of faults, which the report lists as exercised. */
    final Set<String> observedEffects = new LinkedHashSet<>();
    /** The names of the dependencies that were stopped, which are also the names of their faults. */
    final Set<String> dependencies = new HashSet<>();

    /** The faults during which a broker counted a rejected write. */
    final Set<String> rejections = new HashSet<>();

    /** Topics that were first written during an outage, such as retry and dead-letter topics. */
    final Set<String> detours = new TreeSet<>();

    /** The topics that {@code FAILED_SENDS} has reported on. */
    final Set<String> sendsTried = new HashSet<>();

    /** The topics with {@code LogAppendTime} that an asynchronous input writes. */
    final Set<String> appendTimeTopics = new TreeSet<>();

    /** The written topics with one replica that {@link Coverage} blames on the application. */
    final Set<String> unreplicated = new TreeSet<>();

    int kills;
    int exits;

    /** How long the output was read after the last input. */
    Duration waited = Duration.ZERO;

    Optional<ApplicationLog> log = Optional.empty();

    List<String> exercised() {
        List<String> all = new ArrayList<>();
        if (kills > 0) {
            all.add("the process died of SIGKILL " + Texts.count(kills, "time"));
        }
        if (exits > 0) {
            all.add("the process exited by itself " + Texts.count(exits, "time") + " and was restarted");
        }
        all.addAll(observedEffects);
        return all;
    }
}
