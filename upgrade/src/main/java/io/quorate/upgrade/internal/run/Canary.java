// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import java.util.List;

/** Writes and reads records of its own, to see that both still work. */
public interface Canary extends AutoCloseable {
    /** Makes its topic, if it is not there; returns what kept it from that for now. */
    List<String> createTopic();

    /** Opens what it writes and reads with, once its topic is there. */
    void prepare();

    /** Writes, and reads all that it wrote; sentences about what was lost, doubled or not possible. */
    List<String> check();

    @Override
    void close();

    /** Does nothing. */
    Canary NONE = new Canary() {
        @Override
        public List<String> createTopic() {
            return List.of();
        }

        @Override
        public void prepare() {}

        @Override
        public List<String> check() {
            return List.of();
        }

        @Override
        public void close() {}
    };
}
