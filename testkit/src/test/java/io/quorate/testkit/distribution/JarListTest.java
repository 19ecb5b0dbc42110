// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.internal.QuorateCache;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JarListTest {
    @Test
    void aListOfJarsIsForgottenAsSoonAsOneOfThemIsGone(@TempDir Path directory) throws Exception {
        Path one = Files.createFile(directory.resolve("one.jar"));
        Path two = Files.createFile(directory.resolve("two.jar"));
        JarList list = JarList.of(QuorateCache.in(directory), KafkaRelease.of("4.3.1"));
        assertThat(list.read()).isEmpty();

        list.write(List.of(one, two));
        assertThat(list.read()).contains(List.of(one, two));

        Files.delete(two);
        assertThat(list.read()).isEmpty();
    }
}
