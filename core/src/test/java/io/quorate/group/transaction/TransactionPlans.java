// SPDX-License-Identifier: Apache-2.0
package io.quorate.group.transaction;

import io.quorate.internal.admin.PlanOrigin;
import java.util.List;

/** Plans aborts without a cluster, for tests of their texts and tickets. */
public final class TransactionPlans {
    private TransactionPlans() {}

    public static TransactionPlan of(List<OpenTransaction> chosen) {
        return TransactionPlan.despiteUnknown(chosen, PlanOrigin.UNKNOWN);
    }
}
