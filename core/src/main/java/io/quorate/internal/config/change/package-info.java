// SPDX-License-Identifier: Apache-2.0
/**
 * Judges what a change of broker defaults does to the topics that inherit them. It uses the risks of {@code io.quorate.topic}, which uses the
 * parent package, so it cannot be part of that.
 */
@NullMarked
package io.quorate.internal.config.change;

import org.jspecify.annotations.NullMarked;
