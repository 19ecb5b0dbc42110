// SPDX-License-Identifier: Apache-2.0
/** The checks, settings and steps of a migration, which its plan and its run share. Not part of the API. */
@NullMarked
package io.quorate.upgrade.migration.plan.internal;

import org.jspecify.annotations.NullMarked;
