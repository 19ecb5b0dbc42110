// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.internal.Texts;
import io.quorate.testkit.load.WorkloadException;
import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The first phase of a {@link CheckRun}: starts the processes and the traffic, waits until items go through every application, and decides
 * whether the items of an asynchronous input may overlap.
 */
final class StartUp {
    private static final Duration FAILING_INPUT = Duration.ofSeconds(10);
    private static final Duration POOL_TRIAL = Duration.ofSeconds(3);

    /** More than the threads of a pool differ by scheduling alone. */
    private static final Duration OVERTAKING = Duration.ofMillis(250);

    private final Time time = Time.system();
    private final CheckRun run;
    private final Duration timeout;

    StartUp(CheckRun run, Duration timeout) {
        this.run = run;
        this.timeout = timeout;
    }

    void start(List<DeliveryCheck> checks) throws InterruptedException {
        for (DeliveryCheck check : checks) {
            if (check.process().isPresent() && !isReady(check)) {
                // The input topic is missing or the output is unreadable, so start the application before the traffic:
                // it may create its topic or its table.
                run.supervisor().launch(check);
                run.await(timeout, () -> isReady(check));
            }
            run.subjects().add(new Subject(check, check.startTraffic(), new Evidence()));
        }
        for (Subject subject : run.subjects()) {
            if (subject.isProcess() && subject.check().inputTopicName().isPresent()) {
                // As at a first deployment, there are records before the group has an offset.
                run.await(FAILING_INPUT, () -> subject.ledger().count(Outcome.ACKNOWLEDGED) > 0);
            }
            run.supervisor().launch(subject.check());
        }
        awaitFirstOutput();
        for (Subject subject : run.subjects()) {
            if (subject.check().isAsync()) {
                chooseOverlap(subject);
            }
        }
        run.supervisor().enableRestartOnExit();
    }

    private boolean isReady(DeliveryCheck check) throws InterruptedException {
        Set<String> topics = run.footprint().topicNames();
        return check.inputTopicName().map(topics::contains).orElse(true) && check.canReadOutput();
    }

    private void awaitFirstOutput() throws InterruptedException {
        long began = time.nanos();
        run.await(timeout, () -> {
            boolean inputIsOverdue = time.nanos() - began > FAILING_INPUT.toNanos();
            for (Subject subject : run.subjects()) {
                Throwable error = subject.traffic().sender().lastError();
                // Fail early if every input call has failed. A process gets the whole timeout, as it may still be
                // starting.
                if (inputIsOverdue
                        && !subject.isProcess()
                        && error != null
                        && subject.ledger().count(Outcome.ACKNOWLEDGED) == 0) {
                    throw new WorkloadException(
                            "The input accepted no item in " + Texts.seconds(FAILING_INPUT) + ": " + error, error);
                }
            }
            return run.firstStalled(began).isEmpty();
        });
        Optional<Subject> silent = run.firstStalled(began);
        if (silent.isPresent()) {
            throw new WorkloadException(describeMissingOutput(silent.get(), began), null);
        }
        run.subjects().stream()
                .filter(subject -> !subject.isProcess())
                .forEach(subject -> subject.ledger().excuseStartUp());
        // Called as a check: it throws if the items pass through no topic of the test cluster.
        run.awaitWrittenPartitions();
    }

    /**
     * Decides whether several items of a key may be in flight at once. Overlapping calls have an order only if they share a queue or a
     * connection, so the record metadata or a trial burst has to show that first.
     */
    private void chooseOverlap(Subject subject) throws InterruptedException {
        Sender sender = subject.traffic().sender();
        if (sender.yieldsRecordMetadata()) {
            readTimestampTypes(subject);
            sender.overlapRecords(subject.evidence().appendTimeTopics);
            if (sender.isPooled()) {
                // Judge the order of a pool's sends only now, before the faults. During a fault, even a pool that only
                // adapts a blocking call releases its sends in any order.
                run.sleep(POOL_TRIAL);
                run.awaitOutput();
                subject.ledger().expectOrderBeyond(OVERTAKING);
            }
        } else if (!subject.isProcess() || !keepsOrderInTrial(sender)) {
            subject.evidence()
                    .limits
                    .add("several items of a key in flight (the input is not known to keep them in order)");
        }
    }

    /** Without record metadata, only the output can show the order. Each key sends one burst. */
    private boolean keepsOrderInTrial(Sender sender) throws InterruptedException {
        sender.beginTrial();
        run.awaitOutput();
        // The items that are put in from now on are behind the bursts.
        run.awaitOutput();
        return sender.endTrial();
    }

    private void readTimestampTypes(Subject subject) throws InterruptedException {
        Evidence evidence = subject.evidence();
        for (String topic : run.footprint().topicNames()) {
            if (subject.ledger().inputWritesTo(topic)) {
                Optional<String> type = run.footprint().timestampType(topic);
                if (type.equals(Optional.of("LogAppendTime"))) {
                    evidence.appendTimeTopics.add(topic);
                } else if (type.isEmpty() && subject.traffic().sender().isPooled()) {
                    evidence.limits.add("the order of sends in flight, if " + topic
                            + " has LogAppendTime (its configs cannot be read; grant DescribeConfigs)");
                }
            }
        }
    }

    private String describeMissingOutput(Subject subject, long since) throws InterruptedException {
        Ledger ledger = subject.ledger();
        Set<String> topics = Footprint.topics(run.writtenSinceStart());
        List<Long> foreign = subject.traffic().unexpectedIds();
        return "Before any fault, the input accepted " + Texts.count(ledger.count(Outcome.ACKNOWLEDGED), "item")
                + ", but none of " + Texts.list(ledger.stalledKeys(since)) + " reached the output within "
                + Texts.seconds(timeout) + "."
                + subject.traffic().diagnosis()
                + (foreign.isEmpty() ? "" : " The output has other ids than Item.id(): " + Texts.list(foreign) + ".")
                + (topics.isEmpty()
                        ? " No topic was written: does the input throw if its call fails?"
                        : " Topics written: " + Texts.list(topics) + ".")
                + " Check that the application is running and passes every item on; if it is slow, raise timeout."
                + subject.log();
    }
}
