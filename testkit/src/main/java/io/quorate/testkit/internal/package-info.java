/** What the packages of the testkit and its lifecycle for upgrades share. Internal: it changes without notice. */
@NullMarked
package io.quorate.testkit.internal;

import org.jspecify.annotations.NullMarked;
