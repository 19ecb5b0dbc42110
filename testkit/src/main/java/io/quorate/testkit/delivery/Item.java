// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

/**
 * A unit of test input, such as an order, that a {@link DeliveryCheck} submits to an application.
 *
 * @param id identifies the item in the output. Ids start at 100,001, and no two checks in a JVM use the same id
 * @param key the ordering key, such as {@code key-3}. The check waits until the call that submits an item has finished before it submits
 *     the next item with the same key. With {@link DeliveryCheck#inputAsync}, several items of a key may be in flight
 */
public record Item(int id, String key) {}
