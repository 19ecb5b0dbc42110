// SPDX-License-Identifier: Apache-2.0
/** Reads CSV files as editors and spreadsheets save them. Not API. */
@NullMarked
package io.quorate.reassignment.internal.csv;

import org.jspecify.annotations.NullMarked;
