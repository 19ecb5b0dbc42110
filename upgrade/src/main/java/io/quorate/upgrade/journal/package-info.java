// SPDX-License-Identifier: Apache-2.0
/** The write-ahead journal that lets an upgrade resume after a crash. Each step is recorded outside the cluster before it begins. */
@NullMarked
package io.quorate.upgrade.journal;

import org.jspecify.annotations.NullMarked;
