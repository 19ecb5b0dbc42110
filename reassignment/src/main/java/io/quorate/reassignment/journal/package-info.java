/**
 * Stores the state that a run needs after a crash and cannot read from the cluster: the original replicas and throttle, and the next step.
 */
@NullMarked
package io.quorate.reassignment.journal;

import org.jspecify.annotations.NullMarked;
