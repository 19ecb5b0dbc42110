// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.gap;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Changes the value or the gaps of an {@link Observed}. What could not be read stays unavailable, with its own gap. */
public final class Observations {
    private Observations() {}

    /** Like {@link Observed#map}, to a value of another type. */
    public static <A, B> Observed<B> map(Observed<A> section, Function<A, B> translate) {
        return flatMap(section, content -> Observed.of(translate.apply(content), section.gaps()));
    }

    /** Derives an observation from the value. The function decides which of the section's gaps the result has. */
    public static <A, B> Observed<B> flatMap(Observed<A> section, Function<A, Observed<B>> derive) {
        return section.value()
                .map(derive)
                .orElseGet(() -> Observed.unavailable(section.gaps().getFirst()));
    }

    public static <T> Observed<T> withoutGaps(Observed<T> section, Predicate<Gap> irrelevant) {
        return withOnlyGaps(
                section, section.gaps().stream().filter(irrelevant.negate()).toList());
    }

    /** Replaces the gaps of a section that has a value. */
    public static <T> Observed<T> withOnlyGaps(Observed<T> section, List<Gap> gaps) {
        return flatMap(section, value -> Observed.of(value, gaps));
    }

    /**
     * Adds the gaps about hidden resources to a listing. A listing that has such a gap and no entry becomes unavailable, so that it is not
     * taken for an empty cluster. A listing that is already unavailable is returned as it is.
     */
    public static <T> Observed<Map<String, T>> listingWithGaps(Observed<Map<String, T>> listing, List<Gap> hiddenGaps) {
        if (hiddenGaps.isEmpty() || listing.value().isEmpty()) {
            return listing;
        }
        return listing.value().get().isEmpty()
                ? Observed.unavailable(hiddenGaps.getFirst())
                : Observed.of(
                        listing.value().get(),
                        Stream.concat(hiddenGaps.stream(), listing.gaps().stream())
                                .toList());
    }

    /** Adds the gap, if there is one, which makes the result partial. A result that is unavailable is returned as it is. */
    public static <T> Observed<T> withGap(Observed<T> observed, Optional<Gap> gap) {
        return withOnlyGaps(
                observed, Stream.concat(gap.stream(), observed.gaps().stream()).toList());
    }
}
