// SPDX-License-Identifier: Apache-2.0
/**
 * Judges what a change of broker defaults does to the topics that inherit them: {@link InheritedChange} finds the risks, and
 * {@link RecordLoss} decides from {@link LogFacts} whether existing records would be deleted. This package uses the risks of
 * {@code io.quorate.topic}, which uses {@code internal.config}. It is separate from {@code internal.config} to avoid a cycle.
 */
@NullMarked
package io.quorate.internal.config.change;

import org.jspecify.annotations.NullMarked;
