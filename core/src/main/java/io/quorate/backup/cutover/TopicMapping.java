// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

/** Maps topic names on MirrorMaker's source cluster to the names on its target cluster. */
public sealed interface TopicMapping permits SameTopicNames, PrefixedTopicNames {
    /**
     * Returns the name that a topic has on the target cluster.
     *
     * @param sourceTopic the topic's name on the source cluster
     * @return the name of the mirrored topic. If you pass a prefix of topic names, the result is the corresponding prefix on the target
     */
    String targetName(String sourceTopic);

    /** {@return the mapping of MirrorMaker's {@code IdentityReplicationPolicy}, which leaves names unchanged} */
    static TopicMapping sameNames() {
        return new SameTopicNames();
    }

    /**
     * Returns the mapping of MirrorMaker's {@code DefaultReplicationPolicy}, with a dot as the separator.
     *
     * @param alias the source cluster's alias in MirrorMaker
     * @return a mapping that turns {@code orders} into {@code source.orders} for the alias {@code source}
     */
    static TopicMapping prefixedWith(String alias) {
        return new PrefixedTopicNames(alias + ".");
    }

    /**
     * Returns the mapping of MirrorMaker's {@code DefaultReplicationPolicy} with another {@code replication.policy.separator}.
     *
     * @param alias the source cluster's alias in MirrorMaker
     * @param separator what stands between the alias and the name of a topic
     * @return a mapping that turns {@code orders} into {@code source_orders} for the alias {@code source} and the separator {@code _}
     */
    static TopicMapping prefixedWith(String alias, String separator) {
        return new PrefixedTopicNames(alias + separator);
    }
}
