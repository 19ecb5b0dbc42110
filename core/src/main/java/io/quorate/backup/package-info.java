// SPDX-License-Identifier: Apache-2.0
/**
 * Backups of cluster metadata (topics, configs, committed offsets, ACLs and quotas, but no records), as one document that can be kept under
 * version control.
 */
@NullMarked
package io.quorate.backup;

import org.jspecify.annotations.NullMarked;
