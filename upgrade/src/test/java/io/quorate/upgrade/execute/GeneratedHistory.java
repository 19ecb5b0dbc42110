// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.upgrade.execute.HistoryJudge.Invariant;
import java.util.Optional;

/** A history that {@link HistoriesTest} plays. Its seed decides everything that happens in it. */
interface GeneratedHistory {
    void play();

    long seed();

    /** The first invariant that was broken, at which the history has ended. */
    Optional<Invariant> brokenInvariant();

    /** The events, one in each line. */
    String describe();
}
