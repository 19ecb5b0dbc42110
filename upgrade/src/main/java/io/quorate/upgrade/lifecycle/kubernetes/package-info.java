/**
 * Stops, updates and starts brokers in Kubernetes. Needs {@code io.fabric8:kubernetes-client} on the class path; it is not a transitive
 * dependency of Quorate.
 */
@NullMarked
package io.quorate.upgrade.lifecycle.kubernetes;

import org.jspecify.annotations.NullMarked;
