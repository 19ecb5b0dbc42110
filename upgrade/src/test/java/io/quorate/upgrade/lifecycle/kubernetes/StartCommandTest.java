// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartCommandTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | until nc -z zookeeper 2181; do sleep 1; done
            false | while ! nc -vz zookeeper 2181; do echo waiting; sleep 1; done
            true  | until nc -z zookeeper 2181; do cp /a /b; done
            true  | until nc -z zookeeper 2181 >/a; do sleep 1; done
            true  | until /wait.sh; do sleep 1; done
            """)
    void aLoopThatOnlyWaitsForAPortWritesNoSettings(boolean mayWriteFiles, String loop) {
        StartCommand command = new StartCommand("sh -c " + loop + "; exec /etc/confluent/docker/run");

        assertThat(command.mayWriteFiles()).isEqualTo(mayWriteFiles);
    }
}
