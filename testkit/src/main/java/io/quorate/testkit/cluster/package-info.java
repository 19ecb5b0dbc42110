/** Kafka clusters for tests: real brokers of any release, run as local processes that can be stopped, killed, restarted and added. */
@NullMarked
package io.quorate.testkit.cluster;

import org.jspecify.annotations.NullMarked;
