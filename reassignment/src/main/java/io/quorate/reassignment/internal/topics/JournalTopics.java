// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.topics;

import io.quorate.reassignment.durability.DurabilityPolicy;

/** Lets {@code DurabilityRun} call the package-private {@code TopicJournal.createTopicsFor}, which users do not need. */
public final class JournalTopics {
    /** Until {@code TopicJournal} is initialized, no journal has topics. */
    private static volatile Creator<Object> creator = (_, _, _) -> {};

    /** Creates the topics of a journal of type {@code J}. */
    @FunctionalInterface
    public interface Creator<J> {
        void createFor(J journal, String clusterId, DurabilityPolicy policy);
    }

    private JournalTopics() {}

    /** Called once, when the class of the journal is initialized. */
    public static <J> void register(Class<J> type, Creator<J> ofType) {
        creator = (journal, clusterId, policy) -> {
            if (type.isInstance(journal)) {
                ofType.createFor(type.cast(journal), clusterId, policy);
            }
        };
    }

    /** Creates the missing topics of a {@code TopicJournal} as the policy asks. Does nothing for any other journal. */
    public static void createFor(Object journal, String clusterId, DurabilityPolicy policy) {
        creator.createFor(journal, clusterId, policy);
    }
}
