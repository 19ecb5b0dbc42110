// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Target;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class PublicApiTest {
    @ParameterizedTest
    @MethodSource
    void whatBreaksProgramsIsSeen(Class<?> before, Class<?> after, String lost) {
        assertThat(ReleasedApi.broken(before.getName(), PublicApi.factsOf(before), PublicApi.factsOf(after)))
                .singleElement()
                .asString()
                .contains(lost);
    }

    static Stream<Arguments> whatBreaksProgramsIsSeen() {
        return Stream.of(
                arguments(Plain.class, Empty.class, "was: String name(java.util.List<String>)"),
                arguments(Plain.class, OtherArgument.class, "now: String name(java.util.List<Integer>)"),
                arguments(Plain.class, OtherResult.class, "now: Object name(java.util.List<String>)"),
                arguments(Plain.class, Checked.class, "throws java.io.IOException"),
                arguments(Open.class, OpenWithMore.class, "now: asks for: first(); second()"),
                arguments(Open.class, Closed.class, "was: asks for: first()"),
                arguments(Mark.class, MarkThatAsks.class, "now: asks for: value()"),
                arguments(MarkOnMore.class, MarkOnTypes.class, "was: on METHOD"),
                arguments(Constant.class, OtherConstant.class, "was: static int SIZE = 1"),
                arguments(WiderValueWithBoth.class, WiderValue.class, "was: new(int)"),
                arguments(Value.class, WiderValueWithBoth.class, "now: components: (int size, int more)"),
                arguments(WiderValue.class, SwappedValue.class, "now: components: (int more, int size)"));
    }

    @ParameterizedTest
    @MethodSource
    void whatAddsIsFine(Class<?> before, Class<?> after) {
        assertThat(ReleasedApi.broken(before.getName(), PublicApi.factsOf(before), PublicApi.factsOf(after)))
                .isEmpty();
    }

    static Stream<Arguments> whatAddsIsFine() {
        return Stream.of(
                arguments(Empty.class, Plain.class),
                arguments(Plain.class, MovedUp.class),
                arguments(Open.class, OpenWithDefault.class),
                arguments(OpenWithMore.class, OpenWithDefault.class),
                arguments(Closed.class, ClosedWithMore.class),
                arguments(Mark.class, MarkWithMore.class),
                arguments(WiderValue.class, WiderValueWithBoth.class));
    }

    @Test
    void onlyACatalogueMayGainAConstant() {
        assertThat(ReleasedApi.broken("io.quorate.health.HealthStatus", enumFacts(Two.class), enumFacts(Three.class)))
                .singleElement()
                .asString()
                .contains("now: constants: DONE, FAILED, PARTIAL");
        assertThat(ReleasedApi.broken("io.quorate.access.AccessRole", enumFacts(Two.class), enumFacts(Three.class)))
                .isEmpty();
    }

    @Test
    void aCatalogueMayNotLoseAConstant() {
        assertThat(ReleasedApi.broken("io.quorate.access.AccessRole", enumFacts(Three.class), enumFacts(Two.class)))
                .singleElement()
                .asString()
                .contains("was: static E PARTIAL");
    }

    /** Gives the enums one name, so that they compare as two versions of one type. */
    private static Set<String> enumFacts(Class<?> type) {
        return PublicApi.factsOf(type).stream()
                .map(fact -> fact.replace(type.getName(), "E"))
                .collect(toSet());
    }

    public enum Two {
        DONE,
        FAILED
    }

    public enum Three {
        DONE,
        FAILED,
        PARTIAL
    }

    public record SwappedValue(int more, int size) {}

    public static final class Empty {
        private Empty() {}
    }

    public static final class Plain {
        private Plain() {}

        public String name(List<String> parts) {
            return String.join("", parts);
        }
    }

    public static final class OtherArgument {
        private OtherArgument() {}

        public String name(List<Integer> parts) {
            return parts.toString();
        }
    }

    public static final class OtherResult {
        private OtherResult() {}

        public Object name(List<String> parts) {
            return parts;
        }
    }

    public static final class Checked {
        private Checked() {}

        public String name(List<String> parts) throws IOException {
            if (parts.isEmpty()) {
                throw new IOException("no parts");
            }
            return parts.get(0);
        }
    }

    static class Above {
        public String name(List<String> parts) {
            return parts.toString();
        }
    }

    public static final class MovedUp extends Above {
        private MovedUp() {}
    }

    public interface Open {
        void first();
    }

    public interface OpenWithMore {
        void first();

        void second();
    }

    public interface OpenWithDefault {
        void first();

        default void second() {}
    }

    public sealed interface Closed {
        void first();
    }

    record OnlyOne() implements Closed {
        @Override
        public void first() {}
    }

    public sealed interface ClosedWithMore {
        void first();

        void second();
    }

    record OnlyOther() implements ClosedWithMore {
        @Override
        public void first() {}

        @Override
        public void second() {}
    }

    public @interface Mark {}

    public @interface MarkWithMore {
        String value() default "";
    }

    public @interface MarkThatAsks {
        String value();
    }

    @Target({ElementType.TYPE, ElementType.METHOD})
    public @interface MarkOnMore {}

    @Target(ElementType.TYPE)
    public @interface MarkOnTypes {}

    public static final class Constant {
        public static final int SIZE = 1;

        private Constant() {}
    }

    public static final class OtherConstant {
        public static final int SIZE = 2;

        private OtherConstant() {}
    }

    public record Value(int size) {}

    public record WiderValue(int size, int more) {}

    public record WiderValueWithBoth(int size, int more) {
        public WiderValueWithBoth(int size) {
            this(size, 0);
        }
    }
}
