// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.planning.RefusalCause;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Repeats;
import java.util.ArrayList;
import java.util.List;

/**
 * Thrown when an upgrade, its finalization or its rollback is refused. Normally, nothing was changed.
 *
 * <p>In one case, the cluster is changed before the refusal. To resume an upgrade or restart whose config change sets secrets, such as
 * passwords, the caller must supply those secrets again. If a secret is missing, Quorate first starts the nodes that it had stopped, and
 * then throws this exception. A node whose update was interrupted or has failed stays down. {@link #reasons()} says which nodes were
 * started and which stay down.
 */
public final class UpgradeRefusedException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    /** One or more whole sentences for each reason. */
    private final ArrayList<String> reasons;

    UpgradeRefusedException(String what, List<String> reasons) {
        this(what, "nothing", reasons);
    }

    UpgradeRefusedException(String what, String changed, List<String> reasons) {
        super(
                Reasons.from(
                        "Cannot " + what + " (" + changed + " was changed): "
                                + String.join(" ", Repeats.similar(reasons)),
                        RefusalCause.decisiveReasons(reasons)),
                (Throwable) null); // BRIDGE
        this.reasons = new ArrayList<>(reasons);
    }

    /** {@return the reasons for the refusal} Each reason consists of one or more sentences. */
    public List<String> reasons() {
        return List.copyOf(reasons);
    }
}
