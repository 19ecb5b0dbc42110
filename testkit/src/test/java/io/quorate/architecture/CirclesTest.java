// SPDX-License-Identifier: Apache-2.0
package io.quorate.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CirclesTest {
    @Test
    @Tag("sweep")
    void aCircleThroughAnInlinedConstantFails(@TempDir Path directory) throws IOException {
        Path low = Files.writeString(
                directory.resolve("Low.java"),
                "package io.quorate.low; public class Low { String name() { return io.quorate.high.High.NAME; } }");
        Path high = Files.writeString(
                directory.resolve("High.java"),
                "package io.quorate.high; public class High extends io.quorate.low.Low { public static final String NAME = \"a\"; }");
        assertThat(ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(
                                System.out,
                                System.err,
                                "-proc:none",
                                "-d",
                                directory.toString(),
                                low.toString(),
                                high.toString()))
                .isZero();

        assertThatThrownBy(
                        () -> Circles.packagesFormOnlyTheAllowedCircles(new ClassFileImporter().importPath(directory)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("io.quorate.low.Low uses io.quorate.high.High");
    }

    @Test
    void onlyTheUsesWithinACircleAreReported() {
        List<ClassUse> circle =
                List.of(new ClassUse("a.One", "b.One"), new ClassUse("b.Two", "c.One"), new ClassUse("c.Two", "a.Two"));
        ClassUse into = new ClassUse("above.One", "a.One");
        ClassUse outOf = new ClassUse("c.One", "below.One");

        assertThat(Circles.inCircles(List.of(into, circle.get(0), circle.get(1), circle.get(2), outOf)))
                .isEqualTo(circle);
        assertThat(Circles.inCircles(List.of(into, circle.get(0), circle.get(1), outOf)))
                .isEmpty();
    }

    @Test
    void anAllowanceCoversNeitherOtherClassesNorOtherUsers() {
        assertThat(Circles.isAllowed(new ClassUse("io.quorate.result.Consent", "io.quorate.topic.Risk")))
                .isTrue();
        assertThat(Circles.isAllowed(new ClassUse("io.quorate.result.Consent", "io.quorate.topic.RiskTable")))
                .isFalse();
        assertThat(Circles.isAllowed(new ClassUse("io.quorate.cluster.Topic", "io.quorate.topic.Risk")))
                .isFalse();
    }
}
