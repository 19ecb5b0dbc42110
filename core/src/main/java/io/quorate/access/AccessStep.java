// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AclBinding;

/** One planned change of access. It is refused if what it was planned from has changed. */
public sealed interface AccessStep {
    /** {@return what is changed, for people} */
    String describe();

    /**
     * An ACL is created.
     *
     * @param acl the ACL
     */
    record CreateAcl(AclBinding acl) implements AccessStep {
        @Override
        public String describe() {
            return "create ACL " + AclText.of(acl);
        }
    }

    /**
     * An ACL is removed.
     *
     * @param acl the ACL
     */
    record RemoveAcl(AclBinding acl) implements AccessStep {
        @Override
        public String describe() {
            return "remove ACL " + AclText.of(acl);
        }
    }

    /**
     * A limit is set or removed.
     *
     * @param entity the name by entity type; empty for the default of the type
     * @param key for example {@code producer_byte_rate}
     * @param from what it was when it was planned; empty for none
     * @param to what it will be; empty for none
     */
    record ChangeLimit(Map<String, Optional<String>> entity, String key, Optional<Double> from, Optional<Double> to)
            implements AccessStep {
        /** Copies the entity. */
        public ChangeLimit {
            entity = Map.copyOf(entity);
        }

        @Override
        public String describe() {
            String subject = new io.quorate.backup.QuotaBackup(entity, Map.of()).subject();
            return to.map(limit -> "set " + subject + ": " + key + " "
                            + from.map(before -> before + " -> ").orElse("= ") + limit)
                    .orElseGet(() -> "remove " + key + " from the " + subject);
        }
    }
}
