/** Commands that export a cluster's topics and ACLs as policies, and compare or reconcile a cluster with such policies. */
@NullMarked
package io.quorate.examples.topics;

import org.jspecify.annotations.NullMarked;
