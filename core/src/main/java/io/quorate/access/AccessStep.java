// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.access.internal.QuotaChange;
import io.quorate.backup.QuotaBackup;
import io.quorate.internal.acl.AclText;
import io.quorate.internal.text.Text;
import io.quorate.problem.Subject;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AclBinding;

/**
 * One planned ACL or quota change. Quorate reads the ACLs and quotas again before it applies the change. If a quota then has neither its
 * original value nor the new value, Quorate refuses to change that quota. If the ACLs have changed since planning so that an ACL change is
 * no longer safe, Quorate refuses that change.
 */
public sealed interface AccessStep {
    /** {@return a human-readable description of the change} */
    String describe();

    /** {@return the ACL or the quota that the step changes} */
    default Subject subject() {
        return switch (this) {
            case CreateAcl created -> new Subject.Acl(AclText.of(created.acl()));
            case RemoveAcl removed -> new Subject.Acl(AclText.of(removed.acl()));
            case ChangeLimit limit -> new Subject.Quota(new QuotaBackup(limit.entity(), Map.of()).describeEntity());
        };
    }

    /**
     * Creates an ACL.
     *
     * @param acl the ACL
     */
    record CreateAcl(AclBinding acl) implements AccessStep {
        @Override
        public String describe() {
            return Text.printable("create ACL " + AclText.of(acl));
        }
    }

    /**
     * Deletes an ACL.
     *
     * @param acl the ACL
     */
    record RemoveAcl(AclBinding acl) implements AccessStep {
        @Override
        public String describe() {
            return Text.printable("remove ACL " + AclText.of(acl));
        }
    }

    /**
     * Sets or removes a quota value.
     *
     * @param entity the quota entity, as a map from entity type (such as {@code user}) to entity name; an empty {@code Optional} denotes
     *     the default entity
     * @param key the quota key, for example {@code producer_byte_rate}
     * @param from the value at planning time; empty if it was not set
     * @param to the new value; empty to remove it
     */
    record ChangeLimit(Map<String, Optional<String>> entity, String key, Optional<Double> from, Optional<Double> to)
            implements AccessStep {
        /** Copies the entity. */
        public ChangeLimit {
            entity = Map.copyOf(entity);
        }

        QuotaChange toQuotaChange() {
            return new QuotaChange(entity, key, from, to);
        }

        @Override
        public String describe() {
            String subject = subject().text();
            return Text.printable(to.map(limit -> "set " + subject + ": " + key + " "
                            + from.map(before -> before + " -> ").orElse("= ") + limit)
                    .orElseGet(() -> "remove " + key + " from the " + subject));
        }
    }
}
