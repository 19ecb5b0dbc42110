// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

/**
 * One unit of a delivery check's traffic, such as an order.
 *
 * @param id identifies the item in the output. Ids start at 100,001, and no two checks in a JVM share one
 * @param key the ordering key, such as {@code key-3}. The next item of a key is submitted after the input call of the previous one has
 *     finished, except with {@link DeliveryCheck#inputAsync}
 */
public record Item(int id, String key) {}
