// SPDX-License-Identifier: Apache-2.0
package io.quorate.conditions;

/** A set-up step or a check, done with Kafka's own clients. */
interface Action<T> {
    void run(T subject) throws Exception;
}
