// SPDX-License-Identifier: Apache-2.0
/** Explains failures to connect: runs one shared diagnosis for the clients of a connection, and adds its finding to their errors. */
@NullMarked
package io.quorate.internal.connection;

import org.jspecify.annotations.NullMarked;
