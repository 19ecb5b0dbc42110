// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

/** The {@link StartUpPolicy} that tries once. */
record FailFast() implements StartUpPolicy {}
