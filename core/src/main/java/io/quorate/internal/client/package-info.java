// SPDX-License-Identifier: Apache-2.0
/** The differences between releases of kafka-clients, and the recognition of Azure Event Hubs. */
@NullMarked
package io.quorate.internal.client;

import org.jspecify.annotations.NullMarked;
