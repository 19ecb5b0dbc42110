/**
 * Declared ACLs, quotas and SCRAM users, and a cluster's drift from them. This package contains only values and planning logic;
 * {@code io.quorate.access.apply} reads and changes clusters.
 */
@NullMarked
package io.quorate.access;

import org.jspecify.annotations.NullMarked;
