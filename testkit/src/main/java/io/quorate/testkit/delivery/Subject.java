// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

/** One application under test in a {@link CheckRun}: its settings, its running traffic, and the evidence about it. */
record Subject(DeliveryCheck check, ItemTraffic traffic, Evidence evidence, SkippedItems skipped) {
    Subject(DeliveryCheck check, ItemTraffic traffic, Evidence evidence) {
        this(check, traffic, evidence, new SkippedItems(traffic.ledger()));
    }

    Ledger ledger() {
        return traffic.ledger();
    }

    boolean isProcess() {
        return check.process().isPresent();
    }

    TestApplication process() {
        return check.process().orElseThrow();
    }

    boolean uses(String topic) {
        return ledger().inputWritesTo(topic) || check.outputTopicNames().contains(topic);
    }

    /**
     * The tail of the application's log, to append to a message, with a leading line break; empty if the check does not run the process.
     */
    String log() {
        return check.process()
                .map(process -> "\nThe end of its log:\n" + process.logTail())
                .orElse("");
    }
}
