/** Reads a cluster's ACLs, quotas and SCRAM users, compares them with a policy, and applies the changes that you allow. */
@CheckReturnValue
@NullMarked
package io.quorate.access.apply;

import com.google.errorprone.annotations.CheckReturnValue;
import org.jspecify.annotations.NullMarked;
