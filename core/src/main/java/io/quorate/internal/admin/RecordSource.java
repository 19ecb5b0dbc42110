// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What another package needs to open its own consumer for a {@code Records}, whose API does not reveal its settings. */
public record RecordSource(ClientSettings settings, Runnable requireOpen) {
    private static volatile @Nullable Function<Object, RecordSource> access;

    /** Called when {@code Records} is initialized. Naming that class here would make a cycle of packages. */
    public static <T> void register(Class<T> type, Function<T, RecordSource> source) {
        access = source.compose(type::cast);
    }

    public static RecordSource of(Object records) {
        return Objects.requireNonNull(access).apply(records);
    }
}
