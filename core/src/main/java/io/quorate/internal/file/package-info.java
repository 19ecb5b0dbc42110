// SPDX-License-Identifier: Apache-2.0
/** Reads and writes files: text, CSV, properties, environment variables, atomic replacements, and the locked files of journals. */
@NullMarked
package io.quorate.internal.file;

import org.jspecify.annotations.NullMarked;
