// SPDX-License-Identifier: Apache-2.0
/**
 * Options and helpers with which the commands connect to an existing cluster, and save what they could only partly read from it.
 */
@NullMarked
package io.quorate.examples.connection;

import org.jspecify.annotations.NullMarked;
