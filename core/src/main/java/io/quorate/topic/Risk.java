// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

/**
 * What may be lost if a difference is removed. The risk decides which mode removes it, and whether consent is needed.
 */
public enum Risk {
    /** Nothing to remove: the value is as declared, and only inherited. */
    NONE("has no risk"),
    /** Has no likely victim: clients go on working, and the topic keeps the records that its settings promised to keep. */
    SAFE("costs at most disk space"),
    /** Keys go to other partitions than before: their order across the change is lost. */
    ORDERING("maps keys to different partitions"),
    /**
     * Records may be lost that the topic's settings promised to keep. Also the consent to more partitions for a topic that depends on
     * its keys: that deletes nothing, but separates a key's new records from its old ones for good.
     */
    DATA_LOSS("may delete records that are currently retained"),
    /** Fewer failures can be survived than today. */
    DURABILITY("leaves acknowledged records on fewer replicas"),
    /** Writes may be refused that are accepted today. */
    AVAILABILITY("may stop writes"),
    /** Records that are accepted today may be refused, or reach consumers with other timestamps or in a codec that they lack. */
    PRODUCER_BREAK("may break producers or consumers"),
    /** Replicas must be copied between brokers: {@link Mode#REASSIGN} does it, at a rate that you choose. */
    HEAVY("copies replicas between brokers"),
    /** Somebody set a value that no policy declares: perhaps on purpose. */
    UNKNOWN_OWNER("removes a value that no policy declares"),
    /** The topic is not the one that was recorded. */
    IDENTITY("affects a different topic of the same name"),
    /** Kafka has no way to do it while the topic exists, or none that is safe while the topic is as it is. */
    IMPOSSIBLE("cannot be applied to the topic in its current state");

    private final String cost;

    Risk(String cost) {
        this.cost = cost;
    }

    /**
     * Returns the cost in words.
     *
     * @return a phrase that follows "it"
     */
    public String cost() {
        return cost;
    }

    /**
     * Tells whether somebody can consent to this risk.
     *
     * @return {@code true} for those that a change of a topic can have; for {@link #HEAVY} ones, {@link Mode#REASSIGN} is the consent
     */
    public boolean canBeConsentedTo() {
        return switch (this) {
            case ORDERING, DATA_LOSS, DURABILITY, AVAILABILITY, PRODUCER_BREAK, UNKNOWN_OWNER -> true;
            case NONE, SAFE, HEAVY, IDENTITY, IMPOSSIBLE -> false;
        };
    }
}
