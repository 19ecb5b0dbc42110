// SPDX-License-Identifier: Apache-2.0
/** JSON serialization of upgrade plans, so that they can be stored, compared, approved and executed later. */
@NullMarked
package io.quorate.upgrade.json;

import org.jspecify.annotations.NullMarked;
