/** The cluster policy, which combines the declared topics, ACLs, quotas and users in one value. */
@NullMarked
package io.quorate.policy;

import org.jspecify.annotations.NullMarked;
