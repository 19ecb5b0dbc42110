// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SharedRoundsTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final SharedRounds<Integer, Integer> rounds = new SharedRounds<>();
    private final List<Duration> limitsOfRounds = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> hasBegun = new CompletableFuture<>();
    private final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();

    /** Answers each key with the number of the round. */
    private Map<Integer, Integer> read(Set<Integer> keys, Duration limit) {
        limitsOfRounds.add(limit);
        int round = limitsOfRounds.size();
        hasBegun.complete(true);
        mayEnd.join();
        return keys.stream().collect(Collectors.toMap(key -> key, _ -> round));
    }

    @Test
    void callersThatArriveDuringARoundShareTheNextOne() {
        var first = rounds.join(List.of(0), LONG, this::read);
        hasBegun.join();

        var later = IntStream.range(0, 200)
                .mapToObj(caller -> rounds.join(List.of(caller % 2), Duration.ofSeconds(caller % 5), this::read))
                .toList();
        assertThat(limitsOfRounds).hasSize(1);
        mayEnd.complete(true);

        assertThat(first.join()).isEqualTo(Map.of(0, 1));
        assertThat(later).map(CompletableFuture::join).containsOnly(Map.of(0, 2, 1, 2));
        assertThat(limitsOfRounds).containsExactly(LONG, Duration.ofSeconds(4));
    }

    @Test
    void aRoundThatOutlastsTheWaitGivesNoValues() {
        assertThat(rounds.read(List.of(0), LONG, this::read, Duration.ZERO)).isEmpty();
        mayEnd.complete(true);
    }

    @Test
    void aFailedRoundDoesNotFailTheNext() {
        mayEnd.complete(true);

        assertThatThrownBy(() -> rounds.read(
                        List.of(0),
                        LONG,
                        (_, _) -> {
                            throw new IllegalArgumentException();
                        },
                        LONG))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(rounds.read(List.of(0), LONG, this::read, LONG)).containsOnlyKeys(0);
    }
}
