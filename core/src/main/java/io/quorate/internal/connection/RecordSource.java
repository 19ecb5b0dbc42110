// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets {@code RecordWindows} open its own consumer with the settings of a {@code Records} instance, whose public API does not reveal them.
 *
 * @param requireOpen throws if the connection behind that instance has been closed
 */
public record RecordSource(ClientSettings settings, Runnable requireOpen) {
    private static volatile @Nullable Function<Object, RecordSource> extractor;

    /**
     * Stores the function that extracts the source. {@code Records} calls this from its static initializer, because naming that class here
     * would create a cycle of packages.
     */
    public static <T> void register(Class<T> type, Function<T, RecordSource> source) {
        extractor = source.compose(type::cast);
    }

    /** Returns the source of the argument, which must be a {@code Records} instance. */
    public static RecordSource of(Object records) {
        return Objects.requireNonNull(extractor).apply(records);
    }
}
