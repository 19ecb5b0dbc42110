// SPDX-License-Identifier: Apache-2.0
/**
 * Recognizes the bugs of Kafka that a change of configs or a restart can trigger, and plans their workarounds. {@code docs/kafka-versions.md}
 * lists them.
 *
 * <p>That page has the bugs for which a user may have to act. Quorate avoids these by itself:
 *
 * <ul>
 *   <li>KAFKA-19851, 4.0.0 to 4.2.0: a topic with a removed key accepts no config change. An upgrade checks for such keys first.
 *   <li>KAFKA-15665, up to 4.2: a reassignment waits for an offline replica that stays. A repair that could neither complete nor be
 *       cancelled is refused.
 *   <li>KAFKA-16120, before 3.6.2: replicas that are removed during the migration to KRaft stay on disk. Quorate migrates on 3.9 only.
 *   <li>Fixed by pull request 12503, 2.6 to 3.3.1 with ZooKeeper: after an append to an empty throttle list, brokers ignore the throttle
 *       and cannot start. Quorate sets the whole list, and a restart checks for malformed ones.
 *   <li>KAFKA-14424, no fix known: a cancelled reassignment can leave too few replicas in sync. Such a move is not cancelled.
 *   <li>KAFKA-14808, with ZooKeeper: a changed target deletes a new replica that leads, even if no other is in sync. Quorate cancels first,
 *       and advises a target that keeps the leader.
 *   <li>KAFKA-19975, 4.3: a reassignment whose target is changed back never ends. Quorate cancels instead.
 *   <li>KAFKA-15608, no fix known: followers of an empty partition cannot rejoin the ISR after a move between log dirs. Quorate elects its
 *       leader again.
 *   <li>KAFKA-16757, 3.7.0: raising {@code metadata.version} fences the brokers. An upgrade to 3.7.0 fails its check of known issues.
 *   <li>KAFKA-20488, 3.9: no leaders are elected after the controller returns to ZooKeeper. The rollback raises the controller epoch first.
 * </ul>
 *
 * <p>Some bugs of that page have further rules. Brokers do not report their patch release, so a warning says "may" and names the fixed
 * ones.
 *
 * <ul>
 *   <li>KAFKA-9254: config plans and restores need consent if the broker already has a dynamic log config and a compacted or unlimited
 *       topic. A durability plan leaves the default alone then.
 *   <li>KAFKA-20890 also affects the thread counts of tiered storage from 4.0. Consent is needed if the broker would keep fewer records,
 *       before 4.1 also for a restart. Health reports ignored defaults, and a restart stops at the first such broker.
 *   <li>KAFKA-19497: a restore into a cluster with topics needs the consent too. A durability plan lists it as unverified, because Kafka
 *       shows neither deleted topics nor snapshots.
 *   <li>KAFKA-16709: a run elects leaders before it copies between log dirs.
 *   <li>KAFKA-17190: a rolling restart waits for a {@code -future} copy.
 *   <li>The loss of SCRAM users is in {@code ScramDelta.apply}, and affects a node with no surviving user in its snapshot.
 * </ul>
 */
@NullMarked
package io.quorate.internal.bugs;

import org.jspecify.annotations.NullMarked;
