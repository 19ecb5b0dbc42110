// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

/**
 * A unit of test input, such as an order, that a {@link DeliveryCheck} submits to an application.
 *
 * @param id identifies the item in the output. No two checks in a JVM use the same id. On a cluster that the test
 *     {@linkplain io.quorate.testkit.cluster.TestCluster#isOwn() owns}, ids start at 100,001. On any other, they have nine or ten digits
 *     and start at a number that is taken from the clock, so that a build does not repeat the ids of the builds before it
 * @param key the ordering key, such as {@code key-3}. The check submits the items of a key one at a time, and waits for each call to
 *     finish. With {@link DeliveryCheck#inputAsync}, however, several items of a key may be in flight at once
 */
public record Item(int id, String key) {}
