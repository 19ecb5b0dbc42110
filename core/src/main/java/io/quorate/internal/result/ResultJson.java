// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.result;

import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.result.OperationResult;

/** Begins the JSON of a result that has keys of its own. */
public final class ResultJson {
    private ResultJson() {}

    public static JsonObject begin(OperationResult result) {
        return JsonParts.beginResult(
                result.isSuccess(), result.describe(), result.changed(), result.problems(), result.unverified());
    }
}
