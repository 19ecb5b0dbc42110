// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import java.util.Locale;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * An ACL that a {@link Call} needs. Kafka's authorization errors do not say which ACL is missing, so each call declares its ACLs, and
 * {@link AdminErrors} names them in the message.
 *
 * @param name the name of the resource; empty for the cluster
 */
record RequiredAcl(AclOperation operation, ResourceType type, String name) {
    static RequiredAcl cluster(AclOperation operation) {
        return new RequiredAcl(operation, ResourceType.CLUSTER, "");
    }

    static RequiredAcl topic(AclOperation operation, String name) {
        return new RequiredAcl(operation, ResourceType.TOPIC, name);
    }

    static RequiredAcl group(AclOperation operation, String name) {
        return new RequiredAcl(operation, ResourceType.GROUP, name);
    }

    static RequiredAcl transaction(AclOperation operation, String name) {
        return new RequiredAcl(operation, ResourceType.TRANSACTIONAL_ID, name);
    }

    /** Returns the text for messages, such as "READ on topic orders". */
    String describe() {
        return operation + " on "
                + (type == ResourceType.CLUSTER
                        ? "the cluster"
                        : type.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + name);
    }
}
