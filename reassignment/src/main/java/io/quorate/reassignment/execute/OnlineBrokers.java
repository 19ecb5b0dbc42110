// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.observe.ClusterObservationException;
import io.quorate.reassignment.internal.admission.BrokerWatch;
import io.quorate.reassignment.internal.run.CallErrors;
import io.quorate.reassignment.internal.run.RunContext;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads which brokers are online for {@link ReassignmentRun}, outside the polls of its moves, and tells the run's watch of brokers. */
record OnlineBrokers(RunContext context, BrokerWatch watch) {
    private static final Logger LOGGER = LoggerFactory.getLogger(ReassignmentRun.class);

    Set<Integer> read() {
        watch.recordPoll(context.gateway().observe(Set.of(), name -> false).onlineBrokers(), context.nanos());
        return watch.online();
    }

    /** For the cleanup, which must go on if the brokers cannot be listed. */
    Set<Integer> readOrLastKnown() {
        try {
            return read();
        } catch (ClusterObservationException | KafkaException e) {
            if (!CallErrors.isRetriable(e)) {
                throw e;
            }
            LOGGER.debug("Could not determine which brokers are online", e);
            return watch.online();
        }
    }
}
