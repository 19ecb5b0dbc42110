// SPDX-License-Identifier: Apache-2.0
package io.quorate.policy;

import io.quorate.result.Consent;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.Iterator;

/** The empty set of consents, for a call of a {@code PolicyReconciler} that accepts no risk. To accept some, pass any set of {@link Consent}. */
public final class PolicyConsents extends AbstractSet<Consent> {
    private PolicyConsents() {}

    /** {@return a set that accepts no risks} */
    public static PolicyConsents none() {
        return new PolicyConsents();
    }

    @Override
    public Iterator<Consent> iterator() {
        return Collections.emptyIterator();
    }

    @Override
    public int size() {
        return 0;
    }
}
