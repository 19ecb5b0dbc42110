/** Fault injection for test clusters: faults that are undone on close, random fault schedules, and rolling restarts. */
@NullMarked
package io.quorate.testkit.fault;

import org.jspecify.annotations.NullMarked;
