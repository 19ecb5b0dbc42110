// SPDX-License-Identifier: Apache-2.0
/**
 * Commands that back up and restore a cluster's metadata and committed offsets.
 */
@NullMarked
package io.quorate.examples.backup;

import org.jspecify.annotations.NullMarked;
