// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.ending;

import io.quorate.claim.ClaimException;
import io.quorate.error.JournalException;
import io.quorate.error.JournalInUseException;
import io.quorate.error.KafkaOperationException;
import io.quorate.problem.Problem;
import io.quorate.reassignment.internal.journal.PlanRecords;
import io.quorate.reassignment.internal.journal.RecordedRun;
import io.quorate.reassignment.internal.run.CallErrors;
import io.quorate.reassignment.internal.run.Cordons;
import io.quorate.reassignment.internal.run.RunContext;
import io.quorate.reassignment.internal.run.ThrottleKeeper;
import io.quorate.reassignment.journal.JournalRecord;
import io.quorate.reassignment.progress.ReassignmentPhase;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Restores the throttles and the {@link Cordons} of a run that has ended, and records the end in the journal. The cordons of
 * {@code emptied} brokers are left in place, because those brokers are about to leave the cluster. {@code ReassignmentRun} calls it.
 *
 * @param copying the partitions whose copies may still be running. If there are any, the throttle stays set
 */
public record Cleanup(
        RunContext context, Supplier<Set<Integer>> online, Set<Integer> emptied, Set<TopicPartition> copying) {
    private static final int MAX_ATTEMPTS = 20;

    /** {@code refused} means that another attempt cannot help. */
    private record Attempt(List<String> pending, boolean refused) {}

    /** Returns a sentence for each thing that could not be cleaned up. Without an {@code end} the same plan can resume the run. */
    public List<String> run(Optional<JournalRecord.Ended.Outcome> end) {
        context.reporter().enter(ReassignmentPhase.CLEANING_UP);
        boolean keepsThrottle = !copying.isEmpty() && throttlesReplicas(RecordedRun.of(context.journal()));
        List<String> pending = new ArrayList<>(retry("throttles may still be set", () -> {
            if (keepsThrottle) {
                return new Attempt(List.of(describeKeptThrottle(copying)), true);
            }
            var status = context.throttle().release(online);
            return new Attempt(
                    ThrottleKeeper.describeUnrestored(status),
                    context.throttle().wasRefused());
        }));
        List<String> cordons = retry("brokers may still be cordoned", () -> {
            IntPredicate staysInCluster = broker -> !emptied.contains(broker);
            if (RecordedRun.of(context.journal()).cordonsOwed().stream()
                    .noneMatch(image -> staysInCluster.test(image.nodeId()))) {
                return new Attempt(List.of(), false);
            }
            var failures = Cordons.restore(
                    context.gateway(),
                    context.journal(),
                    staysInCluster,
                    online.get(),
                    context.reporter()::warnUnconfirmed);
            return new Attempt(
                    failures.stream().map(Cordons.StillCordoned::description).toList(),
                    failures.stream().map(Cordons.StillCordoned::error).anyMatch(CallErrors::isFatal));
        });
        pending.addAll(cordons);
        // Last: FINISHED drops the previous values of cordons, which a run that resumes this one would need.
        end.ifPresent(outcome -> pending.addAll(retry("the end of the run is not recorded in the journal", () -> {
            if (keepsThrottle) {
                // After an Ended record the copies would count as another client's, and their throttle would refuse new
                // plans.
                PlanRecords.markIncomplete(context.journal(), context.now());
                return new Attempt(List.of(), false);
            }
            context.journal()
                    .append(
                            cordons.isEmpty()
                                    ? List.of(new JournalRecord.Ended(outcome, context.now()))
                                    : endWithCordonsPending());
            return new Attempt(List.of(), false);
        })));
        return pending;
    }

    static boolean throttlesReplicas(RecordedRun run) {
        return run.throttlesOwed().stream().anyMatch(image -> image.resource().type() == ConfigResource.Type.TOPIC);
    }

    static String describeKeptThrottle(Collection<TopicPartition> copying) {
        return "the throttle of the run stays set, because replicas of " + Leftovers.names(copying)
                + " may still be being copied. Once those copies have ended, call resume(), or remove it with ThrottleJanitor";
    }

    /**
     * Ends the run as CANCELLED, whatever its outcome, because FINISHED would make the journal forget the cordons that are still to be
     * restored. Those of emptied brokers are recorded as restored although they are not, so that no later cleanup lifts them.
     */
    private List<JournalRecord> endWithCordonsPending() {
        List<JournalRecord> records = new ArrayList<>();
        records.add(new JournalRecord.Ended(JournalRecord.Ended.Outcome.CANCELLED, context.now()));
        emptied.forEach(broker -> records.add(new JournalRecord.CordonRestored(broker)));
        return records;
    }

    private List<String> retry(String consequence, Supplier<Attempt> step) {
        return context.control()
                .retry(
                        MAX_ATTEMPTS,
                        () -> attempt(consequence, step),
                        last -> last.pending().isEmpty() || last.refused())
                .pending();
    }

    private static Attempt attempt(String consequence, Supplier<Attempt> step) {
        try {
            return step.get();
        } catch (JournalInUseException | ClaimException e) {
            throw e;
        } catch (RuntimeException e) {
            // A journal session that has failed accepts no more writes.
            boolean refused = CallErrors.isFatal(e)
                    || e instanceof JournalException
                    || (e instanceof KafkaOperationException known
                            && known.problems().stream()
                                    .allMatch(problem -> problem.kind() == Problem.Kind.UNSUPPORTED));
            return new Attempt(List.of("cleanup failed, " + consequence + ": " + e.getMessage()), refused);
        }
    }
}
