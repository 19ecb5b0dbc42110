// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

/**
 * The rules that {@link ManifestLint} checks in deployment files, such as Compose files and Kubernetes manifests.
 */
public enum LintRule {
    /** Pods do not get unique, numeric node ids. */
    K01("Pods do not get unique, numeric node ids"),
    /** A variable is not defined where it is used. */
    K02("A variable is not defined where it is used"),
    /** The cluster id is missing, is copied from an example, or differs between nodes. */
    K03("The cluster id is missing, a sample, or differs between nodes"),
    /** Required settings are missing, for example because environment variables replace the container image's whole configuration. */
    K04("Required settings are missing, for example because variables replace the image's defaults"),
    /** The voter list does not match the controllers. */
    K05("The voter list does not match the controllers"),
    /** The container image cannot format storage for a dynamic quorum. */
    K06("The image cannot format storage for a dynamic quorum"),
    /** Both static voters and controller bootstrap servers are set. */
    K07("Both static voters and controller bootstrap servers are set"),
    /** There are too few controllers, their number is even, or they are all in one zone. */
    K08("Too few controllers, an even number, or all in one zone"),
    /** An advertised address is wrong. */
    K09("An advertised address is wrong"),
    /** Listeners contradict each other. */
    K10("Listeners contradict each other"),
    /** {@code min.insync.replicas} is not below the replication factor, so writes need every replica to be in sync. */
    K11("min.insync.replicas requires every replica"),
    /** The default replication factor or {@code min.insync.replicas} is too low. */
    K12("The replication factor or min.insync.replicas is too low"),
    /** Internal topics have one replica. */
    K13("Internal topics have one replica"),
    /** Internal topics need more brokers than there are. */
    K14("Internal topics need more brokers than there are"),
    /** Automatic topic creation is enabled, so a mistyped name creates a topic. */
    K15("Topics are created automatically"),
    /** Unclean leader election is enabled, which can lose acknowledged records. */
    K16("Unclean leader election can lose acknowledged records"),
    /** Records are not on persistent storage. */
    K17("Records are not on persistent storage"),
    /** Pods have no persistent volume of their own. */
    K18("Pods have no persistent volume of their own"),
    /** A Kubernetes probe harms the broker, for example by killing it during log recovery. */
    K19("A probe harms the broker that it checks"),
    /** Pods cannot discover each other at startup. */
    K20("Pods cannot find each other at startup"),
    /** The container image discards its configuration because Kubernetes sets environment variables for Services (service links). */
    K21("Service link variables break the image's configuration"),
    /** Nothing stops two Kafka nodes from being evicted at once when machines are drained. */
    K22("Nothing stops two nodes from being drained at once, or disruption budgets overlap"),
    /** Several Kafka nodes may be scheduled on one machine. */
    K23("Several nodes may be scheduled on one machine"),
    /** Only some brokers have a rack, or all brokers have the same rack. */
    K24("Racks are set on only some brokers, or are all the same"),
    /** The settings do not match the container image. */
    K25("The settings do not match the image"),
    /** Brokers are killed before they have shut down. */
    K26("Brokers are killed before they have shut down"),
    /** A secret or an unencrypted listener is exposed, or a controller listener bypasses the brokers' login. */
    K27("A secret or an unprotected listener is exposed"),
    /** Compose services conflict or are misconfigured. */
    K28("Compose services conflict or are misconfigured"),
    /** A configured property is unknown to Kafka, or your value has no effect because Strimzi sets that property itself. */
    K29("A property does not exist"),
    /** The memory limit is too low, or a pod has no memory request. */
    K30("Memory is too low, or not requested"),
    /** Two nodes have the same id. */
    K31("Two nodes have the same id"),
    /** A replication factor exceeds the number of brokers. */
    K32("There are fewer brokers than replicas"),
    /** ZooKeeper servers do not form an ensemble. */
    K33("ZooKeeper servers do not form an ensemble"),
    /** A value has the wrong type or format, or is outside the range that Kafka accepts; or the encoding of a file changes a setting. */
    K34("A value has the wrong type or format");

    private final String title;

    LintRule(String title) {
        this.title = title;
    }

    /** {@return the title of the rule, as a sentence without a final period} */
    public String title() {
        return title;
    }
}
