// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import io.quorate.internal.client.ClientFeature;
import io.quorate.problem.Subject;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The resource types that have dynamic configs. A backup of a cluster's metadata groups the configs by these types.
 */
public enum ConfigScope {
    /** Topics, by name. */
    TOPIC("TOPIC", "topicConfigs", "topic"),
    /** Brokers, by node id; {@link #EVERY_BROKER} denotes the cluster-wide defaults. */
    BROKER("BROKER", "brokerConfigs", "broker"),
    /**
     * Groups, by group id. Needs Kafka 3.8 or later and kafka-clients 4.0 or later. Configs can also be set for a group that does not
     * exist; listing such configs needs Kafka 4.1 or later (KIP-1142).
     */
    GROUP("GROUP", "groupConfigs", "group"),
    /** Client metrics subscriptions (KIP-714), by name. Needs Kafka 3.7 or later. */
    CLIENT_METRICS("CLIENT_METRICS", "clientMetricsConfigs", "client metrics subscription");

    /** The broker name that denotes the cluster-wide defaults. In any other scope, it is an ordinary name. */
    public static final String EVERY_BROKER = "<default>";

    /** The name of the {@code ConfigResource.Type}. It is text because old versions of kafka-clients lack some of the constants. */
    private final String type;

    private final String section;
    private final String noun;

    ConfigScope(String type, String section, String noun) {
        this.type = type;
        this.section = section;
        this.noun = noun;
    }

    /**
     * Returns the Kafka config resource for a name in this scope.
     *
     * @param name the resource name in the backup
     * @return the resource that configs are read from and written to
     * @throws IllegalStateException if this scope is {@link #GROUP} and kafka-clients is older than 4.0
     */
    public ConfigResource resource(String name) {
        if (this == GROUP && !ClientFeature.GROUP_CONFIGS.isAvailable()) {
            throw new IllegalStateException(
                    ClientFeature.GROUP_CONFIGS.gap(subject(name).text()).describe());
        }
        boolean isEveryBroker = this == BROKER && name.equals(EVERY_BROKER);
        return new ConfigResource(ConfigResource.Type.valueOf(type), isEveryBroker ? "" : name);
    }

    /**
     * Returns a human-readable label for the configs of a resource.
     *
     * @param name the resource name in the backup
     * @return the label, for example {@code configs of broker 1}
     */
    public Subject subject(String name) {
        Subject owner = owner(name);
        return owner instanceof Subject.Cluster
                ? new Subject.Other("cluster-wide defaults")
                : new Subject.Part("configs", owner);
    }

    /**
     * {@return the resource that has the configs, or the cluster for the defaults of all brokers}
     *
     * @param name the name of the resource
     */
    public Subject owner(String name) {
        return switch (this) {
            case TOPIC -> new Subject.Topic(name);
            case GROUP -> new Subject.Group(name);
            case BROKER -> name.equals(EVERY_BROKER) ? new Subject.Cluster() : brokerOrOther(name);
            case CLIENT_METRICS -> new Subject.Other(noun + " " + name);
        };
    }

    /** A backup file can have any name in the place of a node id. */
    private Subject brokerOrOther(String name) {
        return name.matches("0|[1-9]\\d{0,8}")
                ? new Subject.Broker(Integer.parseInt(name))
                : new Subject.Other(noun + " " + name);
    }

    /** The name of the section in the document. */
    String section() {
        return section;
    }
}
