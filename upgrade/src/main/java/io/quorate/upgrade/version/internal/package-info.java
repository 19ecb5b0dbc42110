// SPDX-License-Identifier: Apache-2.0
/** Detects the release of a node, finds the path to another, and knows how settings changed between releases. Not API. */
@NullMarked
package io.quorate.upgrade.version.internal;

import org.jspecify.annotations.NullMarked;
