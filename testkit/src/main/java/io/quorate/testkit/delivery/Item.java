// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

/**
 * A unit of test input, such as an order, that a {@link DeliveryCheck} submits to an application.
 *
 * @param id identifies the item in the output. Ids start at 100,001, and no two checks in a JVM use the same id
 * @param key the ordering key, such as {@code key-3}. The check submits the items of a key one at a time, and waits for each call to
 *     finish. With {@link DeliveryCheck#inputAsync}, however, several items of a key may be in flight at once
 */
public record Item(int id, String key) {}
