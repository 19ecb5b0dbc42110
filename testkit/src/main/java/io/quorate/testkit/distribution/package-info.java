/** Resolves the jars of any Kafka release from Maven, an unpacked download or a directory, and caches the results. */
@NullMarked
package io.quorate.testkit.distribution;

import org.jspecify.annotations.NullMarked;
