// SPDX-License-Identifier: Apache-2.0
package io.quorate.problem;

/** A finding without details of its own. */
record TextFinding(Finding.Level level, String message, String remedy) implements Finding {}
