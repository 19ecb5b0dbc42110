// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.quorate.internal.acl.AclText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * A typical use of Kafka, and the ACLs that it requires. A role is granted for a resource name, which you pass to {@link #acls}. Implied
 * operations are not granted separately: {@code READ}, {@code WRITE}, {@code ALTER} and {@code DELETE} imply {@code DESCRIBE}, and
 * {@code ALTER_CONFIGS} implies {@code DESCRIBE_CONFIGS}.
 *
 * <p>The operations are those that brokers require since Kafka 2.8. Older brokers also require {@code IDEMPOTENT_WRITE} on the cluster for
 * producers. Grant that operation separately.
 *
 * <p>Later releases may add roles, but no release adds ACLs to an existing role.
 */
public enum AccessRole {
    /** Reads records of topics. Consumers and share consumers also need {@link #GROUPS}. */
    READ_TOPICS("read") {
        @Override
        void add(Needs needs, String name) {
            needs.allow(ResourceType.TOPIC, name, READ);
        }
    },
    /** Writes records to topics. */
    WRITE_TOPICS("write") {
        @Override
        void add(Needs needs, String name) {
            needs.allow(ResourceType.TOPIC, name, WRITE);
        }
    },
    /** Joins groups of any type and commits their offsets. */
    GROUPS("groups") {
        @Override
        void add(Needs needs, String name) {
            needs.allow(ResourceType.GROUP, name, READ);
        }
    },
    /** Produces transactionally with the given transactional ids. */
    TRANSACTIONS("transactions") {
        @Override
        void add(Needs needs, String name) {
            needs.allow(ResourceType.TRANSACTIONAL_ID, name, WRITE);
        }
    },
    /** Creates, changes and deletes topics, without reading or writing their records. */
    MANAGE_TOPICS("manage") {
        @Override
        void add(Needs needs, String name) {
            needs.allow(ResourceType.TOPIC, name, CREATE, ALTER, ALTER_CONFIGS, DELETE);
        }
    },
    /** Resets and deletes groups. A reset also needs {@link #READ_TOPICS}. */
    MANAGE_GROUPS("manageGroups") {
        @Override
        void add(Needs needs, String name) {
            needs.allow(ResourceType.GROUP, name, READ, DELETE);
        }
    },
    /**
     * Runs a Kafka Streams application with either group protocol. The resource name is the {@code application.id}. The role covers the
     * application's group, its internal topics and its transactions. The application also needs {@link #READ_TOPICS} on its input topics
     * and {@link #WRITE_TOPICS} on its output topics.
     */
    STREAMS("streams") {
        @Override
        void add(Needs needs, String name) {
            needs.allow(ResourceType.GROUP, name, READ);
            needs.allow(ResourceType.TOPIC, name + "-*", CREATE, READ, WRITE, DELETE, DESCRIBE_CONFIGS);
            needs.allow(ResourceType.TRANSACTIONAL_ID, name + "-*", WRITE);
        }
    },
    /**
     * Runs Kafka Connect workers. The resource name is their {@code group.id}. The role covers the worker group, sink connector groups and
     * source connector transactions. The workers also need {@link #READ_TOPICS} and {@link #WRITE_TOPICS} on the config, offset and status
     * topics.
     */
    CONNECT("connect") {
        @Override
        void add(Needs needs, String name) {
            needs.allow(ResourceType.GROUP, name, READ);
            needs.allow(ResourceType.GROUP, "connect-*", READ);
            needs.allow(ResourceType.TRANSACTIONAL_ID, "connect-cluster-" + name, WRITE);
            needs.allow(ResourceType.TRANSACTIONAL_ID, name + "-*", WRITE);
        }
    },
    /** Describes the cluster, topics, their configs, and groups; see also {@link #INSPECT}. Accepts only the name {@code *}. */
    MONITOR("monitor") {
        @Override
        void add(Needs needs, String name) {
            needs.allow(ResourceType.CLUSTER, Resource.CLUSTER_NAME, DESCRIBE, DESCRIBE_CONFIGS);
            needs.allow(ResourceType.TOPIC, "*", DESCRIBE, DESCRIBE_CONFIGS);
            needs.allow(ResourceType.GROUP, "*", DESCRIBE);
        }
    },
    /** Changes the cluster: ACLs, quotas, users, broker configs; see also {@link #REASSIGN}. Accepts only the name {@code *}. */
    OPERATE("operate") {
        @Override
        void add(Needs needs, String name) {
            needs.allow(ResourceType.CLUSTER, Resource.CLUSTER_NAME, CREATE, ALTER, ALTER_CONFIGS);
        }
    },
    /**
     * Describes all resources, but does not read records. The role includes {@link #MONITOR}, and adds group configs and transactional ids.
     * It is enough for a complete backup. Kafka reports the producers of an open transaction only to a principal that also has
     * {@link #READ_TOPICS}. Accepts only the name {@code *}.
     */
    INSPECT("inspect") {
        @Override
        void add(Needs needs, String name) {
            MONITOR.add(needs, name);
            needs.allow(ResourceType.GROUP, "*", DESCRIBE_CONFIGS);
            needs.allow(ResourceType.TRANSACTIONAL_ID, "*", DESCRIBE);
        }
    },
    /**
     * Reassigns partitions and sets the replication throttle configs of brokers and topics. Kafka has no ACLs that allow only reassigning
     * and throttling, so this role also allows changing ACLs and any topic config. Accepts only the name {@code *}.
     */
    REASSIGN("reassign") {
        @Override
        void add(Needs needs, String name) {
            needs.allow(ResourceType.CLUSTER, Resource.CLUSTER_NAME, ALTER, ALTER_CONFIGS);
            needs.allow(ResourceType.TOPIC, "*", DESCRIBE, ALTER_CONFIGS);
        }
    };

    private final String word;

    AccessRole(String word) {
        this.word = word;
    }

    /** {@return the role's name in policy files, for example {@code read}} */
    public String word() {
        return word;
    }

    /** {@return whether the role applies to the whole cluster, and so accepts only the name {@code *}} */
    public boolean isClusterWide() {
        return this == MONITOR || this == OPERATE || this == INSPECT || this == REASSIGN;
    }

    /**
     * Returns the ACLs that a principal needs for this role.
     *
     * @param principal the principal, for example {@code User:shop}
     * @param host the client host; {@code *} for any
     * @param name the resource: a literal name, a prefix followed by {@code *}, or {@code *} for all
     * @return the ACLs
     * @throws IllegalArgumentException if the name is not valid for this role
     */
    public List<AclBinding> acls(String principal, String host, String name) {
        boolean isId = this == STREAMS || this == CONNECT;
        if ((isId && name.endsWith("*")) || (isClusterWide() && !name.equals("*"))) {
            throw new IllegalArgumentException(word
                    + (isId
                            ? " needs one id, not '" + name + "'"
                            : " applies to the entire cluster and takes no names"));
        }
        Needs needs = new Needs(principal, host, new ArrayList<>());
        add(needs, name);
        return List.copyOf(needs.acls);
    }

    abstract void add(Needs needs, String name);

    /** Collects the ALLOW ACLs that a role needs for one principal and host. */
    record Needs(String principal, String host, List<AclBinding> acls) {
        void allow(ResourceType type, String name, AclOperation... operations) {
            Arrays.stream(operations)
                    .map(operation -> new AclBinding(
                            AclText.pattern(type, name),
                            new AccessControlEntry(principal, host, operation, AclPermissionType.ALLOW)))
                    .forEach(acls::add);
        }
    }
}
