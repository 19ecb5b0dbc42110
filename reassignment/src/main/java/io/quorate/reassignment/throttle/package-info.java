/** Limits how fast replicas are copied, and finds leftover throttles. */
@CheckReturnValue
@NullMarked
package io.quorate.reassignment.throttle;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
