/** Human-readable upgrade reports, as text or self-contained HTML. */
@NullMarked
package io.quorate.upgrade.report;

import org.jspecify.annotations.NullMarked;
