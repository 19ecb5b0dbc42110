// SPDX-License-Identifier: Apache-2.0
/** Checks that an application delivers every item while brokers fail. Start at {@link io.quorate.testkit.delivery.DeliveryCheck}. */
@NullMarked
package io.quorate.testkit.delivery;

import org.jspecify.annotations.NullMarked;
