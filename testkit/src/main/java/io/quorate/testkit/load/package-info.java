/**
 * A workload that verifies a cluster's delivery guarantees. Producers write numbered, checksummed records, and a consumer group reads them
 * back. The report shows which acknowledged records were lost, duplicated, reordered or damaged. It also shows how long each partition went
 * without an acknowledgement.
 *
 * <p>Internally, the clients record events as primitives ({@code LoadHistory}), and a side-effect-free {@code Judge} turns that history
 * into the counts of a {@link io.quorate.testkit.load.WorkloadReport}. The workload uses only Kafka's public clients, so it works with any
 * cluster that they support.
 */
@NullMarked
package io.quorate.testkit.load;

import org.jspecify.annotations.NullMarked;
