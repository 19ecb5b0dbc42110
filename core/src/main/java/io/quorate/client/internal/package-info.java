// SPDX-License-Identifier: Apache-2.0
/** Reads the configuration files of applications as Spring Boot does, with documents, profiles and placeholders, for the client audit. */
@NullMarked
package io.quorate.client.internal;

import org.jspecify.annotations.NullMarked;
