// SPDX-License-Identifier: Apache-2.0
/** The one reader of YAML, for policies, manifests and application settings. */
@NullMarked
package io.quorate.internal.yaml;

import org.jspecify.annotations.NullMarked;
