/** Compares a cluster with its declared policy, and reconciles the differences. */
@CheckReturnValue
@NullMarked
package io.quorate.policy.apply;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
