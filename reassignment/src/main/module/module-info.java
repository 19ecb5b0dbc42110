// SPDX-License-Identifier: Apache-2.0
/** Moves replicas and leaders. Start at {@link io.quorate.reassignment.Reassignments}. */
module io.quorate.reassignment {
    requires transitive io.quorate.core;
    requires com.fasterxml.jackson.core;
    requires com.j2html;
    requires io.github.resilience4j.core;
    requires org.slf4j;

    provides io.quorate.topic.apply.TopicReassigner with
            io.quorate.reassignment.TopicReplicas;

    exports io.quorate.reassignment;
    exports io.quorate.reassignment.durability;
    exports io.quorate.reassignment.execute;
    exports io.quorate.reassignment.journal;
    exports io.quorate.reassignment.json;
    exports io.quorate.reassignment.observe;
    exports io.quorate.reassignment.plan;
    exports io.quorate.reassignment.progress;
    exports io.quorate.reassignment.report;
    exports io.quorate.reassignment.throttle;
}
