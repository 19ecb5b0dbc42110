// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

/** Helps tests to read a result that must be a success. */
public final class Results {
    private Results() {}

    /** Returns the text of a result, and throws if it is no success. */
    public static String textOfSuccess(OperationResult result) {
        result.requireSuccess();
        return result.describe();
    }
}
