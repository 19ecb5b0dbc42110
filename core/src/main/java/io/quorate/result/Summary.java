// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

/** A result without details of its own. */
record Summary(boolean isSuccess, String describe) implements OperationResult {}
